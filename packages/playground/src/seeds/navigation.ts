import type { RecordedEvent } from '../recording/events.ts';
import type { Position, Recording } from '../recording/recording.ts';
import type { SeedLink } from './seed-link.ts';

/** The position at which a run opens: that of its link, 2 s before its violation, or its start. */
export function openingPosition(recording: Recording, link: Omit<SeedLink, 'options'>): Position {
  const { events, endMs } = recording;
  const isBroken = recording.eventsOf('notice').at(-1)?.level === 'violation';
  const wantedMs = link.timeMs ?? (isBroken ? endMs - leadInMs : 0);
  const timeMs = Math.min(Math.max(wantedMs, 0), endMs);
  // The count of a link only chooses among the events of its instant.
  const { eventCount = -1 } = link;
  return events[eventCount]?.timeMs === timeMs
    ? { timeMs, eventCount }
    : recording.positionAt(timeMs);
}

/** The position directly after an event of the recording. */
export function positionOf(recording: Recording, event: RecordedEvent): Position {
  const { timeMs, eventCount } = recording.positionAt(event.timeMs);
  return { timeMs, eventCount: recording.events.lastIndexOf(event, eventCount) + 1 };
}

/** The number of `events`, which are in order, that have happened after `eventCount` events. */
export function countUpTo(
  recording: Recording,
  events: readonly RecordedEvent[],
  eventCount: number,
): number {
  let [low, high] = [0, events.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const event = events[middle];
    if (event !== undefined && positionOf(recording, event).eventCount <= eventCount)
      low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The nearest of `stops` on both sides of a position. A stop at the position is neither. */
export function neighbours(
  recording: Recording,
  stops: readonly RecordedEvent[],
  { eventCount }: Position,
): Record<'previous' | 'next', RecordedEvent | undefined> {
  return {
    previous: stops[countUpTo(recording, stops, eventCount - 1) - 1],
    next: stops[countUpTo(recording, stops, eventCount)],
  };
}

/** The injected faults, and the violation. */
export function faultsOf(recording: Recording): RecordedEvent[] {
  return recording.eventsOf('notice').filter(({ level }) => level !== 'info');
}

/** The events with which a member takes another role. */
export function roleChangesOf(recording: Recording): RecordedEvent[] {
  const roles = new Map<number, string>();
  return recording.eventsOf('member').filter(({ member: { id, role } }) => {
    const before = roles.get(id) ?? role;
    roles.set(id, role);
    return role !== before;
  });
}

const leadInMs = 2000;
