import { useLayoutEffect } from 'preact/hooks';
import { shortcutsPreference } from './preferences.ts';

const actions = new Map<string, () => void>();
let prefix = '';

/** Binds keys (`e`, `Escape`) and sequences (`g t`) while the component is shown. */
export function useShortcuts(bindings: Readonly<Record<string, () => void>>): void {
  useLayoutEffect(() => {
    const entries = Object.entries(bindings);
    for (const [keys, action] of entries) actions.set(keys, action);
    return () => {
      for (const [keys, action] of entries) if (actions.get(keys) === action) actions.delete(keys);
    };
  });
}

addEventListener('keydown', (event) => {
  if (!isShortcut(event)) return;
  const action = actions.get(prefix + event.key);
  prefix = event.key === 'g' ? 'g ' : '';
  if (action === undefined) return;
  event.preventDefault();
  action();
});

function isShortcut(event: KeyboardEvent): boolean {
  if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return false;
  const isTyping = event.target instanceof Element && event.target.matches('input,textarea,select');
  if (isTyping || document.querySelector('dialog') !== null) return false;
  return event.key === 'Escape' || shortcutsPreference.value === 'on';
}
