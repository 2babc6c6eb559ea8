import { linkTo } from '../base/route.ts';
import { Store } from '../base/store.ts';

/**
 * The key of `admin.localSuperuser`; empty without one. It is no cookie, because a browser sends
 * cookies to every port of a host, and so to the programs of other accounts.
 */
export const localKey = new Store('');

/** Takes the key out of the address, where the sign-in link puts it, or else from the storage. */
export function followLocalKey(): void {
  try {
    localKey.set(localStorage.getItem(name) ?? '');
    localKey.subscribe(() => localStorage.setItem(name, localKey.value));
    addEventListener('storage', () => localKey.set(localStorage.getItem(name) ?? ''));
  } catch {
    // The browser blocks storage. The key lasts until the page is closed.
  }
  const [, key] = /^#key=([\w-]+)$/.exec(location.hash) ?? [];
  if (key === undefined) return;
  history.replaceState(null, '', linkTo('overview'));
  localKey.set(key);
}

const name = 'meerkat.localKey';
