import { themePreference } from './preferences.ts';
import { Store } from './store.ts';

/** The colours in use. The style sheets read them from `data-theme` of the root element. */
export const theme = new Store<'light' | 'dark'>('light');

/** Keeps {@link theme} in line with the preference and the system. */
export function followTheme(): void {
  const darkSystem = matchMedia('(prefers-color-scheme: dark)');
  const apply = () => {
    const ofSystem = darkSystem.matches ? 'dark' : 'light';
    const chosen = themePreference.value === 'auto' ? ofSystem : themePreference.value;
    document.documentElement.dataset.theme = chosen;
    theme.set(chosen);
  };
  darkSystem.addEventListener('change', apply);
  themePreference.subscribe(apply);
  apply();
}
