/** Writes back what a plain request has written, although a multi needs some bytes more. */
import type { Edit } from '../plan/edit.ts';
import type { LiveTree, Write } from '../tree/live-tree.ts';
import { multiBytes, plainBytes, type SizedPart, writesBytes } from './parts.ts';

type Room = Pick<LiveTree, 'chroot' | 'requestBytesMax'>;

/**
 * Returns the transactions for an edit that is too large for one multi; null if there are none.
 * That is a plain request if it can do all. Otherwise a first transaction sets the numbers without
 * the value, and a setData follows, which has more room than a create.
 *
 * @param added the writes that the raise of a counter may add to a create
 */
export function divideUnit(
  unit: SizedPart,
  edit: Edit,
  added: readonly Write[],
  room: Room,
): SizedPart[] | null {
  const last = unit.writes.at(-1) as Write;
  const setsNumbers = unit.writes.length > 1 || added.length > 0 || 'raiseTo' in last;
  const whole = setsNumbers ? null : alone(unit, last, room);
  if (whole !== null) return [whole];
  if (last.op !== 'create' && last.op !== 'setData') return null;
  const version = last.op === 'create' ? 0 : (last.raiseTo ?? last.version + 1);
  const value = { op: 'setData', path: last.path, data: last.data, version } as const;
  const second = alone(unit, { ...value, isSecondHalf: true }, room);
  // Between the two, an existing znode keeps its value if that has room.
  for (const data of edit.type === 'set' ? [edit.from, null] : [null]) {
    const writes = unit.writes.with(-1, { ...last, data });
    const bytes = writesBytes([...writes, ...added], room.chroot);
    if (second !== null && multiBytes + bytes <= room.requestBytesMax)
      return [{ writes, editCount: 0, halfEdit: edit, bytes }, second];
  }
  return null;
}

/** Returns a unit with one write, in a multi if that has room; null if no request has. */
function alone(unit: SizedPart, write: Write, { chroot, requestBytesMax }: Room): SizedPart | null {
  if (plainBytes(write, chroot) > requestBytesMax) return null;
  const bytes = writesBytes([write], chroot);
  const isPlain = multiBytes + bytes > requestBytesMax;
  return { ...unit, writes: [isPlain ? { ...write, isPlain } : write], bytes };
}
