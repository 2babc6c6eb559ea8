/**
 * The chain: the logs that a server has written, and the zxids at which each begins and ends. Zxids
 * alone show neither a gap before a new epoch nor a missing end.
 *
 * **Before anything in a log is acknowledged, the durable chain names that log and the zxid before
 * it.** The chain never names what the files have not had: a log enters it after its first group is
 * durable, and leaves it before a cut.
 */
import { assert } from '@meerkat/protocol';

export interface Chain {
  /**
   * The zxid before the first log. Earlier logs may end anywhere, as they do before a snapshot from
   * a leader [ZOOKEEPER-2418].
   */
  readonly startZxid: number;
  /** Oldest first. Each continues the one before without a gap. */
  readonly logs: readonly ChainLog[];
  /** Whether the last log may have transactions after its `lastZxid`. */
  readonly isOpen: boolean;
}

export interface ChainLog {
  /** The zxid in the name of the file. */
  readonly firstZxid: number;
  readonly lastZxid: number;
  /** Whether each record is followed by durable padding, so that no crash ends the file in one. */
  readonly isPadded?: true;
}

/** Returns a chain without logs. */
export function chainAt(startZxid: number): Chain {
  return { startZxid, logs: [], isOpen: false };
}

/** Returns the last zxid that the files are known to have had. */
export function chainEnd({ startZxid, logs }: Chain): number {
  return logs.at(-1)?.lastZxid ?? startZxid;
}

/** Returns the zxid at which the last log ends that is not open. */
export function closedEnd(chain: Chain): number {
  return chainEnd(chain.isOpen ? { ...chain, logs: chain.logs.slice(0, -1) } : chain);
}

/** Returns the chain with a new, open log. */
export function withLog(chain: Chain, firstZxid: number, isPadded = false): Chain {
  assert(!chain.isOpen, 'a log ends before the next one begins', firstZxid);
  assert(firstZxid > chainEnd(chain), 'a new log follows the chain', firstZxid);
  const log = { firstZxid, lastZxid: firstZxid, ...(isPadded && { isPadded }) };
  return { ...chain, logs: [...chain.logs, log], isOpen: true };
}

/** Returns the chain whose last log has reached `lastZxid`. */
export function withEnd(chain: Chain, lastZxid: number, isOpen = false): Chain {
  const last = chain.logs.at(-1);
  assert(last !== undefined, 'only a log has an end', lastZxid);
  return { ...chain, logs: [...chain.logs.slice(0, -1), { ...last, lastZxid }], isOpen };
}

/**
 * Returns a closed chain after a cut behind `zxid`, which is in its logs or that of a snapshot. A
 * cut before the start leaves nothing known.
 */
export function withCut(chain: Chain, zxid: number): Chain {
  if (zxid < chain.startZxid) return chainAt(0);
  const logs = chain.logs
    .filter(({ firstZxid }) => firstZxid <= zxid)
    .map((log) => ({ ...log, lastZxid: Math.min(log.lastZxid, zxid) }));
  return { ...chain, logs, isOpen: false };
}

/** Returns the chain without its oldest logs. */
export function withoutOldest(chain: Chain, count: number): Chain {
  const startZxid = chain.logs[count - 1]?.lastZxid ?? chain.startZxid;
  return { ...chain, startZxid, logs: chain.logs.slice(count) };
}
