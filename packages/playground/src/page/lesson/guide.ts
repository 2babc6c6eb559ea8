import type { Lesson, LessonStep } from '../../lessons/lesson.ts';
import { LessonPlayer } from '../../lessons/lesson-player.ts';
import type { Playback } from '../base/playback.ts';
import { selectedClient, selectedPanel, selectedPath, showsClients } from '../base/view.ts';

/**
 * Lets time follow a lesson: it runs after an action of the user, and stops when a step is done. No
 * timeout passes while the user reads.
 */
export class Guide {
  readonly steps: LessonPlayer;
  readonly #playback: Playback;
  #isActing = false;

  constructor(lesson: Lesson, playback: Playback) {
    this.steps = new LessonPlayer(lesson, playback.player);
    this.#playback = playback;
  }

  /** Opens the lesson's view and follows the playback. Returns the function that stops it. */
  start(): () => void {
    const { steps } = this;
    const playback = this.#playback;
    const { view } = steps.lesson;
    selectedPanel.set(view.panel);
    selectedPath.set(view.path ?? null);
    showsClients.set(view.showsClients);
    selectedClient.set(steps.player.moment.clients[0]?.name ?? null);
    let doneCount = steps.progress.ends.length;
    playback.onAct = () => playback.play();
    return playback.frame.subscribe(() => {
      const { length } = steps.progress.ends;
      if (length > doneCount) playback.pause();
      doneCount = length;
    });
  }

  /** Does the current step for the user, and plays its effects. */
  showStep(): void {
    if (matchMedia('(prefers-reduced-motion: reduce)').matches) {
      this.skipStep();
      return;
    }
    showShell(this.steps.progress.step);
    if (this.#isActing) return;
    this.#playback.play();
    this.#playback.run(() => this.#alone(() => this.steps.act()));
  }

  /** Does the current step, and shows only its result. */
  skipStep(): void {
    showShell(this.steps.progress.step);
    this.#playback.jump(() => this.#alone(() => this.steps.finishStep()));
  }

  /** See {@link LessonPlayer.undoStep}. */
  undoStep(): void {
    this.#playback.jump(() => this.#alone(() => this.steps.undoStep()));
  }

  /** Ignores a second click while the first one is at work, which would repeat its actions. */
  async #alone(work: () => Promise<void>): Promise<void> {
    if (this.#isActing) return;
    this.#isActing = true;
    try {
      await work();
    } finally {
      this.#isActing = false;
    }
  }
}

function showShell(step: LessonStep | undefined): void {
  const input = step?.actions.find((action) => action.type === 'input');
  if (input !== undefined) selectedClient.set(input.node);
}
