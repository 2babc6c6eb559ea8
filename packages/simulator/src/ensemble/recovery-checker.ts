import type { ModelHistory } from '../checkers/model-history.ts';
import { compareReplica } from '../checkers/state-comparison.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { RecoveredCopy } from './recovered-copy.ts';
import { checkCleanup, checkMissedEvents } from './recovered-state.ts';

/**
 * Checks that the state can be recovered after a power failure at any moment. After each snapshot
 * of a member, a separate server recovers from a copy of the member's durable files. Its state must
 * match the model at the last transaction in them, and so must its answers to returning clients.
 */
export class RecoveryChecker {
  readonly #history: ModelHistory;
  /** By member: when its tree changed last. */
  readonly #appliedMs = new Map<EnsembleMember, number>();
  /** By member: a state recovered up to a transaction that is not committed yet. */
  readonly #waiting = new Map<EnsembleMember, RecoveredCopy>();
  #copies = 0;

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
    this.#waiting.set(member, new RecoveredCopy(member));
    this.#compare(member);
  }

  /** Runs the deferred comparisons. Call it periodically. */
  check(): void {
    for (const member of this.#waiting.keys()) this.#compare(member);
  }

  #compare(member: EnsembleMember): void {
    const copy = this.#waiting.get(member);
    if (copy === undefined) return;
    const zxid = copy.replica.state.lastProcessedZxid;
    if (zxid > this.#history.last.zxid) return;
    this.#waiting.delete(member);
    // Proposals of a leader that has lost its quorum may never be committed.
    if (zxid % 2 ** 32 !== 0 && this.#history.of(zxid) === undefined) return;
    // An epoch can begin with a configuration whose transaction is lost. No replay gives it to an
    // older snapshot: a member takes it from its configuration file, which the copy does not have.
    const config = this.#history.unloggedConfig(copy.snapshotZxid, zxid);
    if (config !== null && this.#history.allowances.allow('configuration-without-transaction'))
      copy.replica.state.tree.setConfig(config, zxid, 0);
    compareReplica(copy.name, copy.replica, this.#history);
    checkMissedEvents(copy, this.#history, zxid);
    if (this.#copies++ % copiesPerCleanup === 0) checkCleanup(copy, this.#history, zxid);
  }
}

/** Waiting for the cleanup costs more than a recovery. */
const copiesPerCleanup = 8;
