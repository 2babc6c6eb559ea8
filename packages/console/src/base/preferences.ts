import { Store } from './store.ts';

/** The colours. `auto` follows the system. */
export const themePreference = preference('theme', ['auto', 'light', 'dark']);

/** The language. `auto` follows the browser. */
export const languagePreference = preference('language', ['auto', 'en', 'zh']);

/** Whether single keys are shortcuts. WCAG 2.1.4 requires that they can be switched off. */
export const shortcutsPreference = preference('shortcuts', ['on', 'off']);

/** A choice that the browser remembers. The first value is the default. */
function preference<const T extends string>(name: string, values: readonly [T, ...T[]]): Store<T> {
  const key = `meerkat.${name}`;
  const store = new Store(values[0]);
  try {
    const saved = localStorage.getItem(key);
    store.set(values.find((value) => value === saved) ?? values[0]);
    store.subscribe(() => localStorage.setItem(key, store.value));
  } catch {
    // The browser blocks storage. The choice lasts until the page is closed.
  }
  return store;
}
