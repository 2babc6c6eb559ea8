import { type Network, type Random, Replica } from '@meerkat/engine';
import { sha1 } from '../base/sha1.ts';
import type { ModelHistory } from '../checkers/model-history.ts';
import { compareReplica } from '../checkers/state-comparison.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { ManualClock } from '../world/manual-clock.ts';
import { SimulatedDisk } from '../world/simulated-disk.ts';
import { demand } from '../world/violation.ts';

/**
 * Checks that the state can be recovered after a power failure at any moment. After each snapshot
 * of a member, a separate server recovers from a copy of the member's durable files. Its state must
 * match the model at the last transaction in them.
 */
export class RecoveryChecker {
  readonly #history: ModelHistory;
  /** By member: when its tree changed last. */
  readonly #appliedMs = new Map<EnsembleMember, number>();
  /** By member: a state recovered up to a transaction that is not committed yet. */
  readonly #waiting = new Map<EnsembleMember, Replica>();

  constructor(history: ModelHistory) {
    this.#history = history;
  }

  /** A transaction has reached a member's tree. */
  onApplied(member: EnsembleMember, nowMs: number): void {
    this.#appliedMs.set(member, nowMs);
  }

  /**
   * Checks a completed snapshot. Skips it if the tree did not change while it was written.
   *
   * @param sinceMs when it was begun
   * @throws Violation when the copy cannot be recovered, or to another state
   */
  onSnapshotWritten(member: EnsembleMember, sinceMs: number): void {
    if ((this.#appliedMs.get(member) ?? 0) <= sinceMs) return;
    // One that a leader has sent may hold more than its name says: the leader sends the rest before
    // the member serves.
    if (!member.isServing || member.isDamaged) return;
    this.#waiting.set(member, recoverCopy(member));
    this.#compare(member);
  }

  /** Runs the deferred comparisons. Call it periodically. */
  check(): void {
    for (const member of this.#waiting.keys()) this.#compare(member);
  }

  #compare(member: EnsembleMember): void {
    const replica = this.#waiting.get(member);
    if (replica === undefined) return;
    const zxid = replica.state.lastProcessedZxid;
    if (zxid > this.#history.last.zxid) return;
    this.#waiting.delete(member);
    // Proposals of a leader that has lost its quorum may never be committed.
    if (zxid % 2 ** 32 !== 0 && this.#history.of(zxid) === undefined) return;
    compareReplica(`a copy of the disk of ${member.id}`, replica, this.#history);
  }
}

/** Starts a standalone server on a copy of a member's durable files. */
function recoverCopy(member: EnsembleMember): Replica {
  const { config } = member;
  const replica = new Replica(
    {
      clock: new ManualClock(),
      network: silentNetwork,
      disk: copyOfNewest(member),
      random: noRandom,
    },
    { ...config, ensemble: null, txnLog: { ...config.txnLog, preAllocSizeKb: 0 } },
    {
      onRecovered: () => {},
      onLogFailed: () => {},
      onSlowSync: () => {},
      onSnapshotWritten: () => {},
      onSnapshotFailed: () => {},
      onClientRefused: () => {},
      onSessionExpired: () => {},
      onSoftQuotaExceeded: () => {},
      onWriteRefused: () => {},
    },
    {
      digestHash: sha1,
      admitSession: () => true,
    },
  );
  try {
    replica.start();
  } catch (error) {
    demand(
      false,
      'a disk that lost nothing can be recovered',
      () => `${member.id}: ${String(error)}`,
    );
  }
  return replica;
}

/**
 * A disk with the input of recovery: the durable parts of the newest snapshot and the logs after
 * it.
 */
function copyOfNewest({ disk, snapshotDirectory, logDirectory }: EnsembleMember): SimulatedDisk {
  const copy = new SimulatedDisk(new ManualClock());
  const snapshots = durableFiles(disk, snapshotDirectory, 'snapshot.');
  const newest = snapshots.at(-1);
  if (newest === undefined) return copy;
  copy.place(newest.path, newest.bytes);
  const logs = durableFiles(disk, logDirectory, 'log.');
  const first = logs.findLastIndex(({ zxid }) => zxid <= newest.zxid);
  for (const { path, bytes } of logs.slice(Math.max(0, first))) copy.place(path, bytes);
  return copy;
}

/** The durable files of a kind, by zxid. */
function durableFiles(disk: SimulatedDisk, directory: string, kind: string): DurableFile[] {
  const files: DurableFile[] = [];
  for (const [name, bytes] of disk.durableFiles(directory)) {
    const zxid = Number.parseInt(name.slice(kind.length), 16);
    if (name.startsWith(kind)) files.push({ path: `${directory}/${name}`, zxid, bytes });
  }
  return files.sort((a, b) => a.zxid - b.zxid);
}

interface DurableFile {
  readonly path: string;
  readonly zxid: number;
  readonly bytes: Uint8Array;
}

/** No client connects. */
const silentNetwork: Network = {
  send: () => true,
  unsentBytes: () => 0,
  close: () => {},
  destroy: () => {},
  setReading: () => {},
};

/** Leaves the simulation's own random numbers as they are. */
const noRandom: Random = { below: () => 0 };
