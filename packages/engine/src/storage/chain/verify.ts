/**
 * Decides whether files match their chain. The start, a DIFF, the watch of files, the archiver and
 * the doctor all ask here.
 */
import type { Chain, ChainLog } from './chain.ts';

/**
 * Returns the logs that have transactions between two zxids, or may have. Files are complete if
 * every reader finds none between one transaction and the next, and none after the last.
 */
export function logsBetween(
  { logs, isOpen }: Chain,
  afterZxid: number,
  beforeZxid: number = Number.POSITIVE_INFINITY,
): ChainLog[] {
  const mayHaveMore = (at: number): boolean => isOpen && at === logs.length - 1;
  return logs.filter(
    ({ firstZxid, lastZxid }, at) =>
      firstZxid < beforeZxid && (lastZxid > afterZxid || mayHaveMore(at)),
  );
}

/**
 * Judges the step of a reader from one transaction or snapshot to the next transaction that it
 * finds, or to the end of the logs (`Infinity`).
 *
 * | result | meaning |
 * |---|---|
 * | `gap` | the files have had a transaction between the two |
 * | `linked` | `nextZxid` begins a log, and the logs before it end at `lastZxid` or earlier |
 * | `unknown` | the step is within one log, or outside of the chain |
 */
export function judgeStep(chain: Chain, lastZxid: number, nextZxid: number): ChainVerdict {
  const isSkipped = (zxid: number): boolean => zxid > lastZxid && zxid < nextZxid;
  const passed = logsBetween(chain, lastZxid, nextZxid);
  const ends = passed.flatMap((log) => [log.firstZxid, log.lastZxid]);
  if (isSkipped(chain.startZxid) || ends.some(isSkipped)) return 'gap';
  const beginsLog = chain.logs.some(({ firstZxid }) => firstZxid === nextZxid);
  return beginsLog && passed.length === 0 && lastZxid >= chain.startZxid ? 'linked' : 'unknown';
}

export type ChainVerdict = 'gap' | 'linked' | 'unknown';

/** Returns the zxid after which every log of the chain has its file. */
export function completeFrom(chain: Chain, hasFile: (log: ChainLog) => boolean): number {
  return chain.logs.findLast((log) => !hasFile(log))?.lastZxid ?? chain.startZxid;
}
