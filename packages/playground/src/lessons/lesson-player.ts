import type { Player } from '../playback/player.ts';
import type { Action } from '../recording/actions.ts';
import { limits } from '../recording/limits.ts';
import type { Recording } from '../recording/recording.ts';
import type { Lesson } from './lesson.ts';
import { type Progress, ProgressTracker } from './progress.ts';

/** Moves a player through the steps of a lesson. */
export class LessonPlayer {
  readonly lesson: Lesson;
  readonly player: Player;
  /** One for each future. */
  readonly #trackers = new WeakMap<Recording, ProgressTracker>();

  constructor(lesson: Lesson, player: Player) {
    this.lesson = lesson;
    this.player = player;
  }

  /** The progress at the position of the player. */
  get progress(): Progress {
    const { recording, moment } = this.player;
    const tracker = this.#trackers.get(recording) ?? new ProgressTracker(this.lesson, recording);
    this.#trackers.set(recording, tracker);
    return tracker.at(moment);
  }

  /** The actions of the current step that the user has not taken yet. */
  get remainingActions(): Action[] {
    const { step, taken } = this.progress;
    const keys = taken.map(keyOf);
    return (step?.actions ?? []).filter((action) => {
      const index = keys.indexOf(keyOf(action));
      if (index >= 0) keys.splice(index, 1);
      return index < 0;
    });
  }

  /** Whether the result of the step is overdue, because the user has led the world elsewhere. */
  get isOffTrack(): boolean {
    const { step, waitedMs } = this.progress;
    return (
      step !== undefined && waitedMs >= limits.lessonStepMsMax && this.remainingActions.length === 0
    );
  }

  /** Takes the remaining actions of the current step. */
  async act(): Promise<void> {
    for (const action of this.remainingActions) await this.player.act(action);
  }

  /** Takes the remaining actions, and runs until the step is done or overdue. */
  async finishStep(): Promise<void> {
    const { player } = this;
    const { step } = this.progress;
    if (step === undefined) return;
    await this.act();
    const untilMs = player.moment.timeMs + limits.lessonStepMsMax;
    while (this.progress.step === step && player.moment.timeMs < untilMs) {
      await player.stepForward(limits.frameMsMax);
      if (player.recording.limit !== null) return;
    }
  }

  /** Starts the current step again in a new future, or the previous one if it is untouched. */
  async undoStep(): Promise<void> {
    const { ends, taken } = this.progress;
    await this.player.seek(ends.at(taken.length > 0 ? -1 : -2) ?? { timeMs: 0, eventCount: 0 });
    await this.player.continueFromHere();
  }
}

/** Ignores the order of the fields, and thereby of the two ends of a link. */
function keyOf(action: Action): string {
  return Object.values(action).map(String).sort().join('\n');
}
