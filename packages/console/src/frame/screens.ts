import type { Screen } from '../base/route.ts';
import type { PlainText } from '../language/translate.ts';

/** The title of each screen, and the key that opens it after `g`. */
export const screenLabels: Readonly<Record<Screen, { title: PlainText; key: string }>> = {
  overview: { title: 'Overview', key: 'o' },
  tree: { title: 'Tree', key: 't' },
  locks: { title: 'Locks', key: 'l' },
  clients: { title: 'Clients', key: 'c' },
  changes: { title: 'Changes', key: 'h' },
  member: { title: 'Members', key: 'm' },
};
