import { utf8Bytes } from '@meerkat/protocol';
import { apiLimits } from '../base/limits.ts';
import type { AclEntry } from '../schemas/znodes.ts';

/** Divides writes into multis of a moderate size. A larger write gets a multi of its own. */
export function* writeBatches<Write extends SizedWrite>(
  writes: Iterable<Write>,
  requestBytesMax = Number.POSITIVE_INFINITY,
): Generator<Write[]> {
  let batch: Write[] = [];
  let batchBytes = 0;
  for (const write of writes) {
    const bytes = estimatedBytes(write);
    const isFull =
      batch.length === apiLimits.multiOperationsMax ||
      batchBytes + bytes > Math.min(apiLimits.writeBatchBytesMax, requestBytesMax / 2);
    if (isFull && batch.length > 0) {
      yield batch;
      batch = [];
      batchBytes = 0;
    }
    batch.push(write);
    batchBytes += bytes;
  }
  if (batch.length > 0) yield batch;
}

interface SizedWrite {
  readonly path: string;
  readonly data?: Uint8Array | null;
  readonly acl?: readonly AclEntry[];
}

function estimatedBytes({ path, data, acl = [] }: SizedWrite): number {
  const aclBytes = acl.reduce((sum, { id }) => sum + fieldsBytes + utf8Bytes(id), 0);
  return fieldsBytes + utf8Bytes(path) + (data?.length ?? 0) + aclBytes;
}

/** Room for the short fields of an operation or an ACL entry. */
const fieldsBytes = 32;
