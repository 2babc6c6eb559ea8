import { assert } from '@meerkat/protocol';
import { discardAdvice, lossCommand } from '../../storage/index.ts';

/**
 * Detects that this member's own disk holds the history of another ensemble, if it has no id.
 * `foreign-voters.ts` is the other side.
 *
 * A leader that runs an earlier epoch than this member's own either has lost its quorum, which it
 * notices within a time limit, or leads a quorum that never accepted this member's epoch. So if the
 * same earlier epoch runs for longer than that limit, this member's history is foreign. The member
 * keeps its files, because an operator may have restored them on purpose, but it does not vote with
 * them. A member that was just restored needs no time limit: no quorum has accepted its epoch.
 */
export class ForeignDisk {
  readonly #proofMs: number;
  /** The earlier epoch that a leader has shown, and since when; null if none has. */
  #running: { readonly epoch: number; readonly sinceMs: number } | null = null;
  #isProved = false;

  /** @param proofMs time after which a leader without a quorum must have stepped down, ms */
  constructor(proofMs: number) {
    this.#proofMs = proofMs;
  }

  /** Whether the disk is foreign, so that this member must not vote. */
  get isProved(): boolean {
    return this.#isProved;
  }

  /**
   * Records that a leader runs `epoch`, which is earlier than this member's.
   * @returns whether this proves, for the first time, that the disk is foreign
   */
  onEarlierEpochRunning(epoch: number, nowMs: number, isRestored = false): boolean {
    assert(!this.#isProved || this.#running !== null, 'a proof has its earlier epoch');
    if (epoch !== this.#running?.epoch) this.#running = { epoch, sinceMs: nowMs };
    if (this.#isProved || (!isRestored && nowMs - this.#running.sinceMs <= this.#proofMs))
      return false;
    this.#isProved = true;
    return true;
  }

  /** Records that this member has joined an epoch: its history belongs to the ensemble. */
  onJoined(): void {
    this.#running = null;
    this.#isProved = false;
  }
}

/** The log line for a disk that is proved foreign. */
export function foreignDiskText(ownEpoch: number, epoch: number, isRestored: boolean): string {
  if (isRestored) {
    return (
      `this member was restored into epoch ${ownEpoch}, but other members run the earlier epoch ${epoch}, ` +
      'so it does not vote, and serves no clients. To complete the restore, stop all members and run ' +
      'meerkat restore --as on the others. Only if the restore was a mistake, run ' +
      lossCommand('discard', null)
    );
  }
  return (
    `the disk of this member is in epoch ${ownEpoch}, but a quorum runs the earlier epoch ${epoch}: ` +
    'the disk contains the history of another ensemble, or most members have lost their disks. ' +
    `${discardAdvice(null)}. Until then, this member keeps its files, does not vote, and serves no clients`
  );
}
