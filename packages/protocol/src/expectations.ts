/**
 * Meerkat's conditions for writes, beyond the version in their records. They follow the record of a
 * multi or a setACL, where ZooKeeper does not look. A write that misses one fails with BADVERSION.
 *
 * ```
 * int marker, then for each operation: long czxid, int version, int aversion, int createCounter
 * ```
 */
import { JuteError } from './jute/jute-error.ts';
import type { JuteReader } from './jute/jute-reader.ts';
import type { JuteWriter } from './jute/jute-writer.ts';

/** The state of the znode of a write; for a create, that of its parent. Absent fields match all. */
export interface Expectation {
  readonly czxid?: number | undefined;
  readonly version?: number | undefined;
  readonly aversion?: number | undefined;
  /** Number of children ever created. */
  readonly createCounter?: number | undefined;
}

/** Size of the marker, and of each expectation. */
export const expectationSizes = { markerBytes: 4, entryBytes: 20 } as const;

/** Writes one entry for each operation of the request, unless none has an expectation. */
export function writeExpectations(
  writer: JuteWriter,
  expectations: readonly (Expectation | undefined)[],
): void {
  if (expectations.every((each) => each === undefined)) return;
  writer.writeInt(marker);
  for (const each of expectations) {
    writer.writeLongFromDouble(each?.czxid ?? any);
    writer.writeInt(each?.version ?? any);
    writer.writeInt(each?.aversion ?? any);
    writer.writeInt(each?.createCounter ?? any);
  }
}

/**
 * Returns the offset of the first expectation; -1 if the request has none.
 *
 * @param recordEnd offset of the end of the request's record
 * @throws JuteError if it has too few of them
 */
export function findExpectations(
  { view, end }: JuteReader,
  recordEnd: number,
  count: number,
): number {
  const first = recordEnd + expectationSizes.markerBytes;
  if (first > end || view.getInt32(recordEnd) !== marker) return -1;
  if (first + count * expectationSizes.entryBytes <= end) return first;
  throw new JuteError(`A request has fewer than ${count} expectations`);
}

/** Whether the expectation at an offset names no zxid. Such a write fails with BADARGUMENTS. */
export function isInvalidExpectation(view: DataView, at: number): boolean {
  return czxidAt(view, at) < any;
}

/** Whether a znode meets the expectation at an offset. */
export function meetsExpectation(view: DataView, at: number, znode: Expectation): boolean {
  return (
    fits(czxidAt(view, at), znode.czxid) &&
    fits(view.getInt32(at + 8), znode.version) &&
    fits(view.getInt32(at + 12), znode.aversion) &&
    fits(view.getInt32(at + 16), znode.createCounter)
  );
}

function czxidAt(view: DataView, at: number): number {
  return view.getInt32(at) * 2 ** 32 + view.getUint32(at + 4);
}

function fits(expected: number, value: number | undefined): boolean {
  return expected === any || expected === value;
}

const any = -1;
/** `MKE1` */
const marker = 0x4d4b4531;
