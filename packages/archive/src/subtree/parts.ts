import { utf8 } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import type { Edit } from './edit.ts';
import type { Write } from './live-tree.ts';

/** Writes that belong into one transaction. */
export interface Part {
  readonly writes: readonly Write[];
  /** The last edit of the plan that they complete. */
  readonly lastEdit?: Edit | undefined;
}

/**
 * Joins consecutive parts to multis of up to 90 % of `requestBytesMax`. A larger part stays alone.
 *
 * @throws ArchiveError when a part exceeds `requestBytesMax`
 */
export function joinParts(parts: readonly Part[], requestBytesMax: number): Part[] {
  const joined: { writes: Write[]; lastEdit: Edit | undefined; bytes: number }[] = [];
  for (const { writes, lastEdit } of parts) {
    const bytes = writesBytes(writes);
    if (bytes + multiBytes > requestBytesMax) {
      throw new ArchiveError(
        `Cannot write ${writes[0]?.path}: it needs a request of ${bytes + multiBytes} bytes, and the limit is ${requestBytesMax}. ` +
          "Pass the servers' jute.maxbuffer as --max-buffer, and raise it if it is too low.",
      );
    }
    const last = joined.at(-1);
    if (last === undefined || last.bytes + bytes > 0.9 * requestBytesMax) {
      joined.push({ writes: [...writes], lastEdit, bytes });
    } else {
      last.writes.push(...writes);
      last.lastEdit = lastEdit ?? last.lastEdit;
      last.bytes += bytes;
    }
  }
  return joined;
}

/** Returns the size of writes in a multi. */
export function writesBytes(writes: readonly Write[]): number {
  let bytes = 0;
  for (const write of writes) {
    bytes += operationBytes + utf8(write.path).length;
    if ('data' in write) bytes += 4 + (write.data?.length ?? 0);
    if ('acl' in write)
      bytes += write.acl.reduce((sum, { id }) => sum + 12 + utf8(id.scheme + id.id).length, 4);
    if ('raiseTo' in write) bytes += 8;
    if (write.op === 'create' && write.ttlMs !== null) bytes += 8;
  }
  return bytes;
}

/** The header of the request, and the end of the list. */
const multiBytes = 17;
/** The MultiHeader, the length of the path, and the version or flags. */
const operationBytes = 17;
