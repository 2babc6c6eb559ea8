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
  readonly #actions: (Position & { readonly action: Action })[] = [];
  #state = emptyState;
  #eventCount = 0;
  /** Index of the condition that the first unfinished step waits for. */
  #conditionIndex = 0;

  constructor(lesson: Lesson, recording: Recording) {
    this.#lesson = lesson;
    this.#recording = recording;
  }

  /** The progress at a position of the recording. */
  at({ eventCount, timeMs }: Position): Progress {
    const { events } = this.#recording;
    for (const event of events.slice(this.#eventCount, eventCount)) this.#test(event);
    const ends = this.#ends.filter((end) => end.eventCount <= eventCount);
    const start = ends.at(-1) ?? { timeMs: 0, eventCount: 0 };
    const taken = this.#actions.filter(
      (each) => each.eventCount > start.eventCount && each.eventCount <= eventCount,
    );
    return {
      ends,
      step: this.#lesson.steps[ends.length],
      taken: taken.map(({ action }) => action),
      waitedMs: timeMs - (taken.at(-1) ?? start).timeMs,
    };
  }

  #test(event: RecordedEvent): void {
    const { steps, scenario } = this.#lesson;
    const position = { timeMs: event.timeMs, eventCount: ++this.#eventCount };
    if (event.kind === 'action' && !event.isSetUp)
      this.#actions.push({ ...position, action: event.action });
    this.#state = stateAfter(this.#state, event);
    const step = steps[this.#ends.length];
    if (step === undefined || event.timeMs < (scenario.startMs ?? 0)) return;
    while (step.until[this.#conditionIndex]?.(this.#state, event)) this.#conditionIndex++;
    if (this.#conditionIndex < step.until.length) return;
    this.#ends.push(position);
    this.#conditionIndex = 0;
  }
}

/** The state of a lesson at one moment. */
export interface Progress {
  /** The end of each finished step. */
  readonly ends: readonly Position[];
  /** The first unfinished step; undefined after the last one. */
  readonly step: LessonStep | undefined;
  /** The actions of the user since the last finished step. */
  readonly taken: readonly Action[];
  /** Simulated time since the last action or finished step. */
  readonly waitedMs: number;
}
