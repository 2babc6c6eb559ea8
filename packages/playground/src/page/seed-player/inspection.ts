import { Player } from '../../playback/player.ts';
import type { Message, RecordedEvent } from '../../recording/events.ts';
import { Recording } from '../../recording/recording.ts';
import { historyOf, messageBefore, type Subject, subjectsOf } from '../../seeds/evidence.ts';
import { type Experiment, experiments } from '../../seeds/lab.ts';
import { openingPosition, positionOf } from '../../seeds/navigation.ts';
import type { SeedLink } from '../../seeds/seed-link.ts';
import type { SeedRun } from '../../seeds/seed-run.ts';
import { Playback } from '../base/playback.ts';
import { resetView, selectedEvent } from '../base/view.ts';

/** A run that is open in the seed player, with its playback and the evidence of its violation. */
export class Inspection {
  readonly run: SeedRun;
  /** Null for a run from a file. */
  readonly link: SeedLink | null;
  readonly recording = new Recording();
  readonly playback: Playback;
  /** The experiment of the lab that explains the violation. */
  readonly experiment: Experiment | undefined;
  readonly subjects: readonly Subject[];
  /** The message that has broken the promise. Only experiments know it. */
  readonly culprit: Message | undefined;

  constructor(run: SeedRun, link: SeedLink | null) {
    const { options, violation } = run;
    this.run = run;
    this.link = link;
    this.recording.append(run);
    this.playback = new Playback(Player.of(this.recording));
    this.experiment = experiments.find(
      ({ fault, promise }) => fault === options.fault && promise.en === violation?.rule,
    );
    this.subjects = violation === null ? [] : subjectsOf(this.recording, violation.detail);
    const [subject] = this.subjects;
    const history = subject === undefined ? [] : historyOf(this.recording, subject);
    this.culprit = history.find(({ type }) => type === this.experiment?.culprit);
  }

  /** Moves to the first moment to show. */
  open(): void {
    resetView();
    if (this.culprit !== undefined && this.link?.timeMs === undefined) this.goTo(this.culprit);
    else this.playback.seek(openingPosition(this.recording, this.link ?? {}));
  }

  /** Pauses at an event and selects it. A line of the trace selects the message before it. */
  goTo(event: RecordedEvent | undefined): void {
    if (event === undefined) return;
    const { recording, playback } = this;
    playback.pause();
    playback.run(async (player) => {
      await player.seek(positionOf(recording, event));
      if (event.kind === 'notice') selectedEvent.set(messageBefore(recording, event) ?? event);
      else selectedEvent.set(event.kind === 'message' ? event : null);
    });
  }
}
