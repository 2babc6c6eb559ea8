import { type Acl, changeTagBytes, expectationSizes, utf8Bytes } from '@meerkat/protocol';
import type { Edit } from '../plan/edit.ts';
import type { Write } from '../tree/live-tree.ts';

/** Writes that belong into one transaction. */
export interface Part {
  readonly writes: readonly Write[];
  /** The number of edits that they complete, and the last of them. */
  readonly editCount: number;
  readonly lastEdit?: Edit | undefined;
  /** The edit of a huge value whose first half ends this part. The next part has the value. */
  readonly halfEdit?: Edit | undefined;
}

/** A part with the room that it needs in a multi. */
export interface SizedPart extends Part {
  readonly bytes: number;
}

/** Joins consecutive parts to multis up to these limits. A larger part stays alone. */
export function joinParts(
  parts: readonly SizedPart[],
  bytesMax: number,
  writesMax: number,
): Part[] {
  const joined: ({ -readonly [Key in keyof Part]: Part[Key] } & { writes: Write[] })[] = [];
  let lastBytes = 0;
  for (const { writes, editCount, lastEdit, halfEdit, bytes } of parts) {
    const last = joined.at(-1);
    const fits =
      last && lastBytes + bytes <= bytesMax && last.writes.length + writes.length <= writesMax;
    lastBytes = fits ? lastBytes + bytes : bytes;
    if (!fits) {
      joined.push({ writes: [...writes], editCount, lastEdit, halfEdit });
      continue;
    }
    for (const write of writes) last.writes.push(write);
    last.editCount += editCount;
    last.lastEdit = lastEdit ?? last.lastEdit;
    last.halfEdit = halfEdit;
  }
  return joined;
}

/** Returns the size of writes in a multi, with room for their expectations and for a raise. */
export function writesBytes(writes: readonly Write[], chroot = ''): number {
  let bytes = 0;
  for (const write of writes) {
    bytes += operationBytes + utf8Bytes(chroot) + utf8Bytes(write.path);
    if ('data' in write) bytes += 4 + raiseBytes + (write.data?.length ?? 0);
    if (write.tag) bytes += changeTagBytes(write.tag);
    if ('acl' in write) bytes += aclBytes(write.acl);
    if (write.op === 'create' && write.ttlMs !== null) bytes += 8;
  }
  return bytes;
}

/** Returns the size of a request that has this write alone. */
export function plainBytes(write: Write, chroot: string): number {
  const multiOnly = operationBytes - plainOperationBytes + ('data' in write ? raiseBytes : 0);
  return requestHeaderBytes + writesBytes([write], chroot) - multiOnly;
}

/** The header of a request, the end of its list, and the marker of its expectations. */
export const multiBytes: number = 17 + expectationSizes.markerBytes;

function aclBytes(acl: readonly Acl[]): number {
  let bytes = knownAclBytes.get(acl);
  if (bytes === undefined) {
    bytes = acl.reduce((sum, { id }) => sum + 12 + utf8Bytes(id.scheme) + utf8Bytes(id.id), 4);
    knownAclBytes.set(acl, bytes);
  }
  return bytes;
}

/** Most znodes share one ACL. */
const knownAclBytes = new WeakMap<readonly Acl[], number>();

/** The MultiHeader, the length of the path, the version or flags, and the expectation. */
const operationBytes = 17 + expectationSizes.entryBytes;
const plainOperationBytes = 8;
const requestHeaderBytes = 8;
const raiseBytes = 8;
