import { hiddenPrefixLength, identify, type ReplicaState } from '@meerkat/engine';
import { type Id, utf8 } from '@meerkat/protocol';

/** Tells whether an answer may show a path to its recipient. */
export type PathFilter = (path: string) => boolean;

/**
 * Returns the filter for the sender of a word. A word has no sign-in, so it sees what a client with
 * its address and certificate could find.
 */
export function senderFilter(
  state: ReplicaState,
  sender: { readonly address: string; readonly port: number; readonly secure: boolean },
  certificateIds: readonly Id[],
): PathFilter {
  const client = { ...sender, authIds: [{ scheme: 'ip', id: sender.address }] };
  const authIds = identify(state, client, certificateIds, null);
  if ('reason' in authIds) return () => false;
  const { requiredSchemes } = state.config.access;
  const isRequired = ({ scheme }: Id): boolean => requiredSchemes.includes(scheme);
  if (requiredSchemes.length > 0 && !authIds.some(isRequired)) return () => false;
  return (path) => {
    const bytes = utf8(path);
    const caller = { authIds, rules: state.rules.inForce.of(authIds) };
    return hiddenPrefixLength(state, caller, bytes, 0, bytes.length) === 0;
  };
}

/**
 * Returns a function that replaces hidden paths by `(hidden 1)`, `(hidden 2)` and so on. A list
 * keeps its length, and the keys of an object stay distinct.
 */
export function pathMasker(maySee: PathFilter): (path: string) => string {
  let count = 0;
  return (path) => (maySee(path) ? path : `(hidden ${++count})`);
}
