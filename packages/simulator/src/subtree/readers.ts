/** The readers of the ACLs of `RandomWrites`, in the form of `aclText`. */
import { Perms } from '@meerkat/protocol';
import type { Revision, Timeline } from './timeline.ts';

/** Returns an ACL without the curtain. All entries have READ, except those with WRITE alone. */
export function withRead(acl: string): string {
  return acl.replace(/(?<==)\d+/g, (perms) =>
    Number(perms) === Perms.write ? perms : String(Number(perms) | Perms.read),
  );
}

/** Whether an ACL has a reader that another one lacks. A curtain makes no difference. */
export function isWider(acl: string, other: string): boolean {
  const known = readersOf(other);
  return !known.includes('world:anyone') && readersOf(acl).some((id) => !known.includes(id));
}

/** Returns an ACL without the readers that another one lacks. */
export function withCommonReaders(acl: string, other: string): string {
  return acl
    .split(',')
    .filter((entry) => !isWider(entry, other))
    .join();
}

/** Whether a change gives a value a wider ACL than each one that it has had, at any path. */
export function isExposed(timeline: Timeline, { zxid, after }: Revision): boolean {
  if (after === null) return false;
  return !timeline.paths.some((path) =>
    timeline.states(path, 0, zxid - 1).some((state) => {
      return state?.data === after.data && !isWider(after.acl, state.acl);
    }),
  );
}

function readersOf(acl: string): string[] {
  const entries = acl.split(',').map((entry) => entry.split('='));
  return entries.filter(([, perms]) => Number(perms) !== Perms.write).map(([id = '']) => id);
}
