/**
 * Stepping from event to event. Equal events of one instant, like the PROPOSALs to all followers,
 * are one step.
 */
import type { Channel, RecordedEvent } from './events.ts';
import type { Position, Recording } from './recording.ts';

/** A position at which stepping stops, and the event that it shows. */
export interface Step extends Position {
  readonly event: RecordedEvent;
}

/** The first step after a position; null if the recording has none. */
export function nextStep(
  { events }: Recording,
  from: Position,
  hidden: readonly Channel[],
): Step | null {
  for (let index = from.eventCount; index < events.length; index++) {
    const step = stepOf(events, index, hidden);
    if (step !== null) return step;
  }
  return null;
}

/** The last step before a position; null if there is none. */
export function previousStep(
  { events }: Recording,
  from: Position,
  hidden: readonly Channel[],
): Step | null {
  for (let index = from.eventCount - 1; index >= 0; index--) {
    const step = stepOf(events, index, hidden);
    if (step !== null && (step.eventCount < from.eventCount || step.timeMs < from.timeMs))
      return step;
  }
  return null;
}

/** Whether stepping stops at an event. */
export function isStep(event: RecordedEvent, hidden: readonly Channel[]): boolean {
  return keyOf(event, hidden) !== null;
}

/** A step includes the changes of state that follow its event in the same instant. */
function stepOf(
  events: readonly RecordedEvent[],
  index: number,
  hidden: readonly Channel[],
): Step | null {
  let event = events[index];
  const key = event === undefined ? null : keyOf(event, hidden);
  if (event === undefined || key === null) return null;
  const { timeMs } = event;
  let eventCount = index + 1;
  for (let next = events[eventCount]; next?.timeMs === timeMs; next = events[++eventCount]) {
    const nextKey = keyOf(next, hidden);
    if (nextKey === key) event = next;
    else if (nextKey !== null) break;
  }
  return { timeMs, eventCount, event };
}

/** Equal for the events of one step; null for an event that stepping passes. */
function keyOf(event: RecordedEvent, hidden: readonly Channel[]): string | RecordedEvent | null {
  switch (event.kind) {
    case 'message':
      return hidden.includes(event.channel) ? null : event.type;
    case 'notice':
      return event.level === 'info' ? null : event;
    case 'action':
    case 'sessionExpired':
    case 'resource':
      return event;
    default:
      return null;
  }
}
