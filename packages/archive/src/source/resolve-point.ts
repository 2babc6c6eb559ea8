import { counterOf, formatZxid, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { linkBetween } from '../base/gaps.ts';
import { includes, type Point, type Stamp } from '../base/point.ts';
import { requireElections } from './elections.ts';
import { type Boundary, describeStamp, findBoundary } from './find-boundary.ts';
import { earlierLineHint, type Source } from './source.ts';

/** A point in the history of a source. */
export interface ResolvedPoint extends Boundary {
  /** The zxid of `lastIn`, or that of a snapshot if `lastIn` is null. */
  readonly zxid: Zxid;
}

/**
 * Finds the state that a point refers to. A time after the last transaction refers to the end.
 *
 * @throws ArchiveError when the point is before the history, in a gap, or a zxid after its end
 */
export async function resolvePoint(source: Source, point: Point): Promise<ResolvedPoint> {
  const snapshots = await source.snapshots();
  const { lastIn, firstOut, tornLogPath } = await findBoundary(source, point);
  const snapshot = snapshots.findLast(
    (file) =>
      file.zxid > (lastIn?.zxid ?? -1) &&
      (firstOut === null || file.zxid < firstOut.zxid) &&
      (file.coveredZxid ?? file.zxid) === file.zxid &&
      includes(point, file),
  );
  const zxid = (snapshot ?? lastIn)?.zxid;
  const missing = (reason: string, hint = '') =>
    new ArchiveError(
      `Cannot find ${describePoint(point)} in ${source.name}: ${reason}. ` +
        `Choose another zxid or time, or another source.${hint}`,
    );
  if (zxid === undefined) {
    const first = firstOut ?? snapshots[0];
    const reason = first ? `it starts at ${describeStamp(first)}` : 'it has no snapshot or log';
    throw missing(reason, earlierLineHint(source));
  }
  const resolved =
    snapshot === undefined
      ? { zxid, lastIn, firstOut, tornLogPath }
      : { zxid, lastIn: null, firstOut, tornLogPath: null };
  if (point.kind === 'zxid' && point.zxid === zxid) return resolved;
  const gap = (end: Stamp) =>
    missing(`it has a gap between ${formatZxid(zxid)} and ${describeStamp(end)}`);
  if (firstOut === null) {
    const later = snapshots.find((file) => file.zxid > zxid && counterOf(file.zxid) !== 0);
    if (later !== undefined) throw gap(later);
    if (point.kind === 'zxid') throw missing(`it ends at ${formatZxid(zxid)}`);
    return resolved;
  }
  const log = (await source.logs()).findLast((file) => file.zxid <= firstOut.zxid);
  const link = linkBetween(zxid, firstOut.zxid, { snapshots, previousZxid: log?.previousZxid });
  if (link === 'gap') throw gap(firstOut);
  // The point may be among the transactions that an election hides.
  if (link === 'election')
    await requireElections(source, [{ lastZxid: zxid, firstZxid: firstOut.zxid }]);
  return resolved;
}

function describePoint(point: Point): string {
  if (point.kind === 'latest') return 'the latest state';
  if (point.kind === 'zxid' && point.zxid < 0) return 'a state before 0x0';
  return point.kind === 'zxid' ? formatZxid(point.zxid) : new Date(point.timeMs).toJSON();
}
