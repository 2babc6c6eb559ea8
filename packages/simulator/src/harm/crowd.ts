import { OpCode } from '@meerkat/protocol';
import { type LoopOptions, pick, type SeededRandom } from '@meerkat/world';
import type { LockHolder } from '../liveness/lock-holder.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/**
 * The size of a crowd, and of the loop that serves it. A poll is a hundred times smaller than
 * libuv's, and a read takes as much longer, so that dozens of readers stand for thousands.
 */
export interface CrowdScale extends LoopOptions {
  readonly readers: number;
  /** The processor time of one of their reads. */
  readonly readMs: number;
  /** The time in which a member can answer each of them once. */
  readonly roundMs: number;
}

const roundMsMax = 3000;

/** Draws a crowd that fills at least three polls. Half of the members have a CPU limit. */
export function drawCrowdScale(random: SeededRandom): CrowdScale {
  const socketsPerPoll = pick(random, [6, 8, 12]);
  const quotaMs = pick(random, [100, 100, 100, 50, 30, 10]);
  const elapsedMs = pick(random, [10, 20, 30, 40]);
  const readers = Math.min(socketsPerPoll * (3 + random.below(8)), roundMsMax / elapsedMs);
  const readMs = (elapsedMs * quotaMs) / 100;
  return { socketsPerPoll, quotaMs, readers, readMs, roundMs: readers * elapsedMs };
}

/** Clients of one member that send the next read as soon as they have the reply to the last. */
export class Crowd {
  readonly #readers: readonly LockHolder[];

  /** @param connect returns a new client of the member */
  constructor(member: EnsembleMember, scale: CrowdScale, connect: () => LockHolder) {
    const { replica, loop } = member;
    this.#readers = Array.from({ length: scale.readers }, connect);
    // No other client lists children.
    if (replica !== null && loop !== null)
      loop.meter = () => scale.readMs * replica.intake.counters.operationCount(OpCode.getChildren);
  }

  /** Wakes all readers at once. */
  start(): void {
    for (const reader of this.#readers) reader.isReading = true;
  }

  stop(): void {
    for (const reader of this.#readers) reader.isReading = false;
  }
}
