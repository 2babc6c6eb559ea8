import { demand } from '@meerkat/world';
import { durableEnd } from '../checkers/durable-end.ts';
import type { ModelHistory } from '../checkers/model-history.ts';
import { cachedByNames } from '../members/disk-listing.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { EnsembleSettings } from '../members/ensemble-settings.ts';

/**
 * Checks that snapshots start after the configured number of transactions, and finish. Reads the
 * file names on the disks, but only after the faults have ended, because a disk fault may fail a
 * snapshot.
 */
export class SnapshotDeadlines {
  readonly #members: readonly EnsembleMember[];
  readonly #history: ModelHistory;
  readonly #settings: EnsembleSettings;
  /** By member: the unfinished or overdue snapshot, and since when. */
  readonly #since = new Map<EnsembleMember, { what: string; logged: number; ms: number }>();
  /** By member: its zxid when its newest snapshot was first seen, in its present role. */
  readonly #seenAt = new Map<EnsembleMember, SeenSnapshot>();

  constructor(
    members: readonly EnsembleMember[],
    history: ModelHistory,
    settings: EnsembleSettings,
  ) {
    this.#members = members;
    this.#history = history;
    this.#settings = settings;
  }

  /** @throws Violation when a snapshot does not end, or is not begun */
  check(nowMs: number): void {
    for (const member of this.#members) {
      const hasLog = member.role !== 'observing' || member.config.ensemble?.observerLogs === true;
      const what = member.isServing && hasLog ? this.#awaited(member) : null;
      if (what === null) {
        this.#since.delete(member);
        continue;
      }
      const before = this.#since.get(member);
      // A snapshot waits for the log, which may be far behind after a synchronisation.
      const durableZxid = durableEnd(member, undefined).zxid;
      const logged = Math.min(durableZxid, zxidOfSnapshot(what.replace('unfinished-', '')));
      const isSame = before?.what === what && before.logged === logged;
      const since = isSame ? before : { what, logged, ms: nowMs };
      this.#since.set(member, since);
      demand(
        nowMs - since.ms <= this.#patienceMs(member, what),
        'a snapshot that is due ends',
        () => {
          return `${member.id} has ${what} since ${nowMs - since.ms} ms`;
        },
      );
    }
  }

  /** Five ticks, and the time that the disk has needed for the slices so far. */
  #patienceMs({ disk, snapshotDirectory }: EnsembleMember, name: string): number {
    const { tickTimeMs, snapshotSliceBytes, snapshotDelayMs, diskLatencyMs } = this.#settings;
    const bytes = Math.max(0, disk.sizeBytes(`${snapshotDirectory}/${name}`));
    const slices = Math.min(bytes / snapshotSliceBytes, this.#history.last.tree.size);
    return 5 * tickTimeMs + slices * (snapshotDelayMs + diskLatencyMs + 1);
  }

  /** The snapshot that a member has begun or has to begin; null when there is none. */
  #awaited(member: EnsembleMember): string | null {
    const { unfinished, newest } = snapshotsOf(member);
    if (unfinished !== undefined) {
      // Snapshots that are due meanwhile are skipped, however many: the count restarts with each.
      this.#seenAt.delete(member);
      return unfinished;
    }
    const at = member.lastProcessedZxid;
    // The transactions that a member applies between two roles do not count for its schedule.
    const { roleSinceMs } = member;
    let seen = this.#seenAt.get(member);
    if (seen?.roleSinceMs !== roleSinceMs || seen.newest !== newest)
      seen = { roleSinceMs, newest, at };
    this.#seenAt.set(member, seen);
    const count = this.#history.indexAt(at) - this.#history.indexAt(seen.at);
    const { snapCount } = member.config.txnLog;
    return count > snapCount ? `no snapshot after ${newest.toString(16)}` : null;
  }
}

interface SeenSnapshot {
  readonly roleSinceMs: number;
  /** The zxid that the snapshot is named after, 0 for none. */
  readonly newest: number;
  /** The last transaction that the member had applied. */
  readonly at: number;
}

/** The name of an unfinished snapshot, and the zxid of the newest finished one. */
const snapshotsOf = cachedByNames(({ disk, snapshotDirectory }) => {
  const names = disk.list(snapshotDirectory);
  const unfinished = names.find((name) => name.startsWith('unfinished-'));
  return { unfinished, newest: Math.max(0, ...names.map(zxidOfSnapshot)) };
});

function zxidOfSnapshot(name: string): number {
  return name.startsWith('snapshot.') ? Number.parseInt(name.slice('snapshot.'.length), 16) : 0;
}
