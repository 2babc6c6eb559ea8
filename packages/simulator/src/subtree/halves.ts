/** A huge value that has no room beside its numbers is written in a second transaction. */
import { textOf } from '@meerkat/world';
import { hugeValueBytes } from './random-writes.ts';
import type { Revision } from './timeline.ts';

/**
 * Returns the changes of a command, with the two halves of such a write as one change. A first half
 * that has no second one is left out, and is among the `unfinished` unless the command has taken
 * that half back.
 *
 * @param own in the order of their zxids
 * @param wanted returns the value that the command is to write at a path
 */
export function joinHalves(
  own: readonly Revision[],
  wanted: (path: string) => readonly (string | undefined)[],
): { joined: Revision[]; unfinished: Revision[] } {
  const firsts = new Map<string, Revision>();
  const joined: Revision[] = [];
  for (const revision of own) {
    const { path, type, before, after } = revision;
    const first = firsts.get(path);
    const keepsOrLacksValue = [textOf(null), before?.data].includes(after?.data);
    const isHuge = () => wanted(path).some((data) => (data?.length ?? 0) >= hugeValueBytes);
    if ((type === 'create' || type === 'set') && keepsOrLacksValue && isHuge())
      firsts.set(path, revision);
    else if (first === undefined || first.after?.version !== before?.version) joined.push(revision);
    else if (type !== 'setAcl' && after?.data === first.before?.data) firsts.delete(path);
    else if (type === 'set') {
      firsts.delete(path);
      joined.push({ ...revision, type: first.type, before: first.before });
    } else joined.push(revision);
  }
  return { joined, unfinished: [...firsts.values()] };
}
