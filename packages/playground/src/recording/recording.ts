import type { EventOf, Message, RecordedEvent, Transaction } from './events.ts';
import type { MemberState } from './states.ts';
import { emptyState, stateAfter, type WorldState } from './world-state.ts';

/** The events of a world in order. Returns the state at any moment, without running the world. */
export class Recording {
  readonly #events: RecordedEvent[] = [];
  readonly #byKind = new Map<RecordedEvent['kind'], RecordedEvent[]>();
  readonly #transactions = new Map<number, Transaction>();
  readonly #lanes = new Map<number, LaneSpan[]>();
  /** Entry `i` follows the first `i * checkpointEvents` events. */
  readonly #checkpoints: Checkpoint[] = [start];
  /** The latest result. Playback continues from it. */
  #cursor: Checkpoint = start;
  #endMs = 0;

  /** All events. The array grows. */
  get events(): readonly RecordedEvent[] {
    return this.#events;
  }

  /** The time up to which the world has run, ms. */
  get endMs(): number {
    return this.#endMs;
  }

  /** The roles of each member over time, by its id. */
  get lanes(): ReadonlyMap<number, readonly LaneSpan[]> {
    return this.#lanes;
  }

  /** The limit that has ended the world; null while it can continue. */
  get limit(): EventOf<'limit'>['limit'] | null {
    return this.eventsOf('limit')[0]?.limit ?? null;
  }

  /** Adds the next events. */
  append({ events, endMs }: Batch): void {
    for (const event of events) {
      this.#events.push(event);
      listIn(this.#byKind, event.kind).push(event);
      if (event.kind === 'transaction') this.#transactions.set(event.zxid, event);
      if (event.kind === 'memberRemoved') this.#extendLane(event.memberId, event.timeMs, 'removed');
      if (event.kind === 'member') {
        const { id, status, role } = event.member;
        this.#extendLane(id, event.timeMs, status === 'running' ? role : status);
      }
    }
    this.#endMs = endMs;
  }

  /** All events of one kind. */
  eventsOf<Kind extends RecordedEvent['kind']>(kind: Kind): readonly EventOf<Kind>[] {
    return listIn(this.#byKind, kind) as EventOf<Kind>[];
  }

  /** The position after all events up to a time. */
  positionAt(timeMs: number): Position {
    let low = 0;
    let high = this.#events.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#events[middle]?.timeMs ?? 0) <= timeMs) low = middle + 1;
      else high = middle;
    }
    return { timeMs, eventCount: low };
  }

  /** The world at a position, or after all events up to a time in ms. */
  momentAt(at: Position | number): Moment {
    const { timeMs, eventCount } = typeof at === 'number' ? this.positionAt(at) : at;
    const { state, messages } = this.#seek(eventCount);
    const inFlight = messages.filter(({ arrivesMs }) => arrivesMs > timeMs);
    return { ...state, timeMs, eventCount, inFlight };
  }

  /** The last `count` transactions in the history of a member, oldest first. */
  logOf({ durableZxid, appliedZxid }: MemberState, count: number): Transaction[] {
    const log: Transaction[] = [];
    let next = this.#transactions.get(Math.max(durableZxid, appliedZxid));
    while (next !== undefined && log.length < count) {
      log.push(next);
      next = this.#transactions.get(next.previousZxid);
    }
    return log.reverse();
  }

  #seek(target: number): Checkpoint {
    const checkpoints = this.#checkpoints;
    const saved = checkpoints[Math.floor(target / checkpointEvents)] ?? checkpoints.at(-1) ?? start;
    const cursor = this.#cursor;
    const isNear = cursor.eventCount <= target && cursor.eventCount >= saved.eventCount;
    let at = isNear ? cursor : saved;
    for (const event of this.#events.slice(at.eventCount, target)) {
      at = checkpointAfter(at, event);
      if (at.eventCount === checkpoints.length * checkpointEvents) checkpoints.push(at);
    }
    this.#cursor = at;
    return at;
  }

  #extendLane(memberId: number, fromMs: number, state: LaneSpan['state']): void {
    const lane = listIn(this.#lanes, memberId);
    if (lane.at(-1)?.state !== state) lane.push({ fromMs, state });
  }
}

/** A place in a recording. Several events can have the same time, so the time is not enough. */
export interface Position {
  readonly timeMs: number;
  /** The number of events that have happened. */
  readonly eventCount: number;
}

/** Everything that the page draws. */
export interface Moment extends WorldState, Position {
  /** Messages that are sent and have not arrived. */
  readonly inFlight: readonly Message[];
}

/** The next events of a world, and the time up to which it has run. */
export interface Batch {
  readonly events: readonly RecordedEvent[];
  readonly endMs: number;
}

/** A part of a lane. It lasts until the next one. */
export interface LaneSpan {
  readonly fromMs: number;
  readonly state: MemberState['role'] | 'paused' | 'down' | 'removed';
}

interface Checkpoint {
  readonly eventCount: number;
  readonly state: WorldState;
  /** Includes all messages in flight. */
  readonly messages: readonly Message[];
}

function checkpointAfter(before: Checkpoint, event: RecordedEvent): Checkpoint {
  const messages =
    event.kind === 'message'
      ? [...before.messages.filter(({ arrivesMs }) => arrivesMs > event.timeMs), event]
      : before.messages;
  return { eventCount: before.eventCount + 1, state: stateAfter(before.state, event), messages };
}

function listIn<Key, Item>(lists: Map<Key, Item[]>, key: Key): Item[] {
  const list = lists.get(key) ?? [];
  lists.set(key, list);
  return list;
}

const start: Checkpoint = { eventCount: 0, state: emptyState, messages: [] };
const checkpointEvents = 256;
