import type { Clock, Replica, TimerListener } from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import type { Log } from '../logging/log.ts';
import type { Inquirer } from '../members/inquirer.ts';
import { roomQuestion } from '../members/inquiry.ts';
import type { MemoryBudget, Room } from './memory-budget.ts';

/**
 * Keeps a `MemoryBudget` current, and warns when memory gets short. A voter also asks the other
 * members for their room. It keeps the last answer of one that is down, so that it can return.
 */
export class MemoryWatch implements TimerListener {
  readonly #budget: MemoryBudget;
  readonly #replica: Pick<Replica, 'member' | 'config'>;
  readonly #inquirer: Pick<Inquirer, 'ask'>;
  readonly #clock: Clock;
  readonly #log: Log;
  /** When each member was last asked; Infinity until it has answered. */
  readonly #askedMs = new Map<number, number>();

  constructor(
    budget: MemoryBudget,
    replica: Pick<Replica, 'member' | 'config'>,
    { inquirer, clock, log }: { inquirer: Pick<Inquirer, 'ask'>; clock: Clock; log: Log },
  ) {
    this.#budget = budget;
    this.#replica = replica;
    this.#inquirer = inquirer;
    this.#clock = clock;
    this.#log = log;
  }

  /** Starts the watch, too. */
  onTimer(): void {
    this.#clock.startTimer(intervalMs, this, 0);
    this.#askOthers();
    this.#budget.update();
    const { usedShare } = this.#budget;
    if (usedShare < shares.warning) return;
    this.#log.warnRateLimited(
      'memory',
      'memory is getting short, and writes that add data will be refused: see meerkat status',
      { percent: Math.floor(100 * usedShare) },
    );
  }

  /** Answers `roomQuestion`. */
  answer(): string {
    return JSON.stringify(this.#budget.rooms.get(this.#replica.config.serverId) ?? null);
  }

  #askOthers(): void {
    const { member, config } = this.#replica;
    if (member === null) return;
    const { members } = member.view.current.config;
    for (const known of [this.#budget.rooms, this.#askedMs]) {
      for (const id of known.keys()) if (!members.has(id)) known.delete(id);
    }
    if (member.role !== 'leading' && member.role !== 'following') return;
    const pauseMs = member.role === 'leading' ? askIntervalMs : followerAskIntervalMs;
    const dueMs = this.#clock.monotonicMs() - pauseMs;
    for (const id of members.keys()) {
      const isDue = id !== config.serverId && (this.#askedMs.get(id) ?? dueMs) <= dueMs;
      if (isDue && member.takesInquiries(id) === true) void this.#ask(id);
    }
  }

  async #ask(id: number): Promise<void> {
    this.#askedMs.set(id, Infinity);
    const result = await this.#inquirer.ask(id, roomQuestion);
    this.#askedMs.set(id, this.#clock.monotonicMs());
    if (result === 'unreachable') return;
    const room = result === 'unsupported' ? null : roomIn(result.answer);
    if (room === null) this.#budget.rooms.delete(id);
    else this.#budget.rooms.set(id, room);
  }
}

const { intervalMs, askIntervalMs, followerAskIntervalMs, shares } = serverLimits.memory;

function roomIn(text: string): Room | null {
  try {
    const room = JSON.parse(text) as Room;
    return [room.dataBytes, room.aclBytes].every(Number.isFinite) ? room : null;
  } catch {
    return null;
  }
}
