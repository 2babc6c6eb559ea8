import type { ModelHistory } from '../checkers/model-history.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { demand } from '../world/violation.ts';

/**
 * Checks that snapshots start after the configured number of transactions, and finish. Reads the
 * file names on the disks, but only after the faults have ended, because a disk fault may fail a
 * snapshot.
 */
export class SnapshotDeadlines {
  readonly #members: readonly EnsembleMember[];
  readonly #history: ModelHistory;
  readonly #snapCount: number;
  readonly #patienceMs: number;
  /** By member: the unfinished or overdue snapshot, and since when. */
  readonly #since = new Map<EnsembleMember, { readonly what: string; readonly ms: number }>();
  /** By member: its zxid when its newest snapshot was first seen, since its last start. */
  readonly #seenAt = new Map<EnsembleMember, SeenSnapshot>();

  constructor(
    members: readonly EnsembleMember[],
    history: ModelHistory,
    snapCount: number,
    tickTimeMs: number,
  ) {
    this.#members = members;
    this.#history = history;
    this.#snapCount = snapCount;
    this.#patienceMs = 5 * tickTimeMs;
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
      const since = before?.what === what ? before : { what, ms: nowMs };
      this.#since.set(member, since);
      demand(nowMs - since.ms <= this.#patienceMs, 'a snapshot that is due ends', () => {
        return `${member.id} has ${what} since ${nowMs - since.ms} ms`;
      });
    }
  }

  /** The snapshot that a member has begun or has to begin; null when there is none. */
  #awaited(member: EnsembleMember): string | null {
    const names = member.disk.list(member.snapshotDirectory);
    const unfinished = names.find((name) => name.startsWith('unfinished-'));
    if (unfinished !== undefined) {
      // Snapshots that are due meanwhile are skipped, however many: the count restarts with each.
      this.#seenAt.delete(member);
      return unfinished;
    }
    const newest = Math.max(0, ...names.map(zxidOfSnapshot));
    const at = member.lastProcessedZxid;
    const { lives } = member;
    let seen = this.#seenAt.get(member);
    if (seen?.life !== lives || seen.newest !== newest) seen = { life: lives, newest, at };
    this.#seenAt.set(member, seen);
    const count = this.#history.indexAt(at) - this.#history.indexAt(seen.at);
    return count > this.#snapCount ? `no snapshot after ${newest.toString(16)}` : null;
  }
}

interface SeenSnapshot {
  readonly life: number;
  /** The zxid that the snapshot is named after, 0 for none. */
  readonly newest: number;
  /** The last transaction that the member had applied. */
  readonly at: number;
}

function zxidOfSnapshot(name: string): number {
  return name.startsWith('snapshot.') ? Number.parseInt(name.slice('snapshot.'.length), 16) : 0;
}
