import type { Clock, Replica, TimerListener } from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import type { Log } from '../logging/log.ts';
import type { Inquirer } from '../members/inquirer.ts';
import { roomQuestion } from '../members/inquiry.ts';
import { GarbageCollector } from './garbage-collector.ts';
import { MallocTrimmer } from './malloc-trimmer.ts';
import { type MemoryBudget, type Room, roomAfterRestart } from './memory-budget.ts';
import type { ProcessMemory } from './process-memory.ts';

/**
 * Keeps a `MemoryBudget` current, and warns when memory gets short. A voter also asks the other
 * members for their room. It keeps the last answer of one that is down, so that it can return.
 */
export class MemoryWatch implements TimerListener {
  readonly #budget: MemoryBudget;
  readonly #replica: Pick<Replica, 'member' | 'config' | 'state' | 'intake'>;
  readonly #process: ProcessMemory;
  readonly #collector: GarbageCollector;
  readonly #trimmer: MallocTrimmer;
  readonly #inquirer: Pick<Inquirer, 'ask'>;
  readonly #clock: Clock;
  readonly #log: Log;
  /** The size of the data at the last question to each member. Infinity means no answer yet. */
  readonly #asked = new Map<number, { answeredMs: number; dataBytes: number }>();
  /** When each member has last sent its room. */
  readonly #heardMs = new Map<number, number>();
  #dueMs = 0;

  constructor(
    budget: MemoryBudget,
    replica: Pick<Replica, 'member' | 'config' | 'state' | 'intake'>,
    process: ProcessMemory,
    { inquirer, clock, log }: { inquirer: Pick<Inquirer, 'ask'>; clock: Clock; log: Log },
  ) {
    this.#budget = budget;
    this.#replica = replica;
    this.#process = process;
    this.#collector = new GarbageCollector(process, clock, () => replica.state.tree.trimMemory());
    this.#trimmer = new MallocTrimmer(clock);
    this.#inquirer = inquirer;
    this.#clock = clock;
    this.#log = log;
  }

  /** Starts the watch, too. */
  onTimer(): void {
    this.#clock.startTimer(intervalMs, this, 0);
    this.#process.readLimits();
    this.#trimWatches();
    this.#update();
    if (this.#process.share() >= shares.warning) void this.#trimmer.trimIfDue();
    const { usedShare } = this.#budget;
    if (usedShare < shares.warning) return;
    const { othersBytes = 0 } = this.#process.limits;
    this.#log.warnRateLimited(
      'memory',
      'memory is getting short, and writes that add data will be refused: see meerkat status',
      {
        percent: Math.floor(100 * usedShare),
        ...(othersBytes > 0 && { otherServicesBytes: othersBytes }),
      },
    );
  }

  /** Call it after each turn: a busy server can fill its memory between two timers. */
  onWork(): void {
    if (this.#clock.monotonicMs() >= this.#dueMs) this.#update();
  }

  /** Call it while files are read: the replay of a log leaves garbage, and has no turns. */
  onRead(): void {
    this.#collector.collectIfDue(this.#budget.heldBytes);
  }

  /** Answers `roomQuestion`. */
  answer(): string {
    return JSON.stringify(this.#budget.rooms.get(this.#replica.config.serverId) ?? null);
  }

  #trimWatches(): void {
    const { state, intake } = this.#replica;
    if (this.#process.share() < shares.trimming || intake.connections.hasWatchesOfClosed) return;
    const hasRoomForCopy = this.#process.share(state.watches.usedBytes) < shares.reserve;
    if (hasRoomForCopy && state.watches.trimMemory()) this.#collector.collect();
  }

  #update(): void {
    this.#dueMs = this.#clock.monotonicMs() + busyIntervalMs;
    this.#collector.collectIfDue(this.#budget.heldBytes);
    this.#askOthers();
    this.#budget.update();
  }

  #askOthers(): void {
    const { member, config } = this.#replica;
    if (member === null) return;
    const { members } = member.view.current.config;
    for (const known of [this.#budget.rooms, this.#asked, this.#heardMs]) {
      for (const id of known.keys()) if (!members.has(id)) known.delete(id);
    }
    if (member.role !== 'leading' && member.role !== 'following') return;
    for (const id of members.keys()) {
      const isDue = id !== config.serverId && this.#isDue(id, member.role === 'leading');
      if (isDue && member.takesInquiries(id) === true) void this.#ask(id);
    }
    if (member.role === 'leading') this.#expectRestarts();
  }

  #expectRestarts(): void {
    const { rooms } = this.#budget;
    for (const [id, heardMs] of this.#heardMs) {
      const room = rooms.get(id);
      const isDown = this.#clock.monotonicMs() - heardMs > askIntervalMs + silenceMs;
      if (isDown && room !== undefined) rooms.set(id, roomAfterRestart(room));
    }
  }

  #isDue(id: number, isLeading: boolean): boolean {
    const asked = this.#asked.get(id);
    if (asked === undefined) return true;
    const ageMs = this.#clock.monotonicMs() - asked.answeredMs;
    if (!isLeading) return ageMs >= followerAskIntervalMs;
    // Only the member can tell how much memory a change has really taken or freed.
    const { dataBytes, rooms } = this.#budget;
    const roomBytes = (rooms.get(id)?.dataBytes ?? Infinity) - dataBytes;
    const isOutdated = Math.abs(dataBytes - asked.dataBytes) > Math.abs(roomBytes) / 8;
    return ageMs >= (isOutdated ? busyIntervalMs : askIntervalMs);
  }

  async #ask(id: number): Promise<void> {
    const asked = { answeredMs: Infinity, dataBytes: this.#budget.dataBytes };
    this.#asked.set(id, asked);
    const result = await this.#inquirer.ask(id, roomQuestion);
    asked.answeredMs = this.#clock.monotonicMs();
    if (result === 'unreachable') return;
    this.#heardMs.set(id, asked.answeredMs);
    const room = result === 'unsupported' ? null : roomIn(result.answer);
    if (room === null) this.#budget.rooms.delete(id);
    else this.#budget.rooms.set(id, room);
    this.#budget.update();
  }
}

const { intervalMs, busyIntervalMs, askIntervalMs, followerAskIntervalMs, silenceMs, shares } =
  serverLimits.memory;

function roomIn(text: string): Room | null {
  try {
    const room = JSON.parse(text) as Omit<Room, 'reserve'> & Partial<Room>;
    const { dataBytes, aclBytes } = room;
    // Version 0.5 names no reserve, but has a fifth of its memory left.
    const {
      reserve = {
        dataBytes: Math.max(dataBytes, serverLimits.memory.sizes.process) / 8,
        aclBytes: aclBytes / 8,
      },
    } = room;
    const isValid = [
      dataBytes,
      aclBytes,
      reserve.dataBytes,
      reserve.aclBytes,
      room.memoryBytes ?? 0,
    ].every(Number.isFinite);
    return isValid ? { ...room, reserve } : null;
  } catch {
    return null;
  }
}
