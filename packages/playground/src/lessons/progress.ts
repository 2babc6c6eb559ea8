import type { Action } from '../recording/actions.ts';
import type { RecordedEvent } from '../recording/events.ts';
import type { Position, Recording } from '../recording/recording.ts';
import { emptyState, stateAfter } from '../recording/world-state.ts';
import type { Lesson, LessonStep } from './lesson.ts';

/**
 * Finds the ends of a lesson's steps in a recording. Progress depends only on events, so it is
 * correct after a step back, in another future and in a shared link. Each event is tested once.
 */
export class ProgressTracker {
  readonly #lesson: Lesson;
  readonly #recording: Recording;
  readonly #ends: Position[] = [];
  #state = emptyState;
  #eventCount = 0;
  /** Index of the condition that the first unfinished step waits for. */
  #conditionIndex = 0;

  constructor(lesson: Lesson, recording: Recording) {
    this.#lesson = lesson;
    this.#recording = recording;
  }

  /** The progress at a position of the recording. */
  at({ eventCount }: Position): Progress {
    const { events } = this.#recording;
    for (const event of events.slice(this.#eventCount, eventCount)) this.#test(event);
    const ends = this.#ends.filter((end) => end.eventCount <= eventCount);
    return { doneCount: ends.length, step: this.#lesson.steps[ends.length], since: ends.at(-1) };
  }

  /** The actions of the current step that the user has not taken yet. */
  remainingActions(position: Position): Action[] {
    const { step, since } = this.at(position);
    const remaining = [...(step?.actions ?? [])];
    for (const event of this.#recording.events.slice(since?.eventCount, position.eventCount)) {
      if (event.kind !== 'action' || event.isSetUp) continue;
      const index = remaining.findIndex((action) => keyOf(action) === keyOf(event.action));
      if (index >= 0) remaining.splice(index, 1);
    }
    return remaining;
  }

  #test(event: RecordedEvent): void {
    const { steps, scenario } = this.#lesson;
    this.#eventCount++;
    this.#state = stateAfter(this.#state, event);
    const step = steps[this.#ends.length];
    if (step === undefined || event.timeMs < (scenario.startMs ?? 0)) return;
    while (step.until[this.#conditionIndex]?.(this.#state, event)) this.#conditionIndex++;
    if (this.#conditionIndex < step.until.length) return;
    this.#ends.push({ timeMs: event.timeMs, eventCount: this.#eventCount });
    this.#conditionIndex = 0;
  }
}

/** The state of a lesson at one moment. */
export interface Progress {
  readonly doneCount: number;
  /** The first unfinished step; undefined after the last one. */
  readonly step: LessonStep | undefined;
  /** The end of the previous step; undefined during the first one. */
  readonly since: Position | undefined;
}

/** Ignores the order of the fields, and thereby of the two ends of a link. */
function keyOf(action: Action): string {
  return Object.values(action).map(String).sort().join('\n');
}
