import type { Action, Scenario, TimedAction } from '../recording/actions.ts';
import type { Command, WorldRunner } from '../recording/commands.ts';
import type { Channel, RecordedEvent } from '../recording/events.ts';
import { limits } from '../recording/limits.ts';
import { type Moment, type Position, Recording } from '../recording/recording.ts';
import { nextStep, previousStep, type Step } from '../recording/steps.ts';
import { eventSpeed, type Speed } from './speeds.ts';

/**
 * A position in the recording of a world, and the ways to move it. The world runs only when the
 * position passes the end of the recording. Calls take effect in order; they reject if the world
 * fails.
 */
export class Player {
  readonly scenario: Scenario;
  /** Called after each change of the position, the recording or the futures. */
  onChange: () => void = () => {};
  /** Messages that stepping passes. */
  hidden: readonly Channel[] = ['ping'];
  readonly #runner: WorldRunner;
  #futures: readonly Future[];
  #future: Future;
  /** The future that the world of the runner is at the end of. */
  #running: Future;
  #position: Position | Step;
  #queue: Promise<unknown> = Promise.resolve();

  /** Starts a world, and runs it to the start of the scenario or to the end of a history. */
  static async open(
    runner: WorldRunner,
    scenario: Scenario,
    history: History = { actions: [], timeMs: 0 },
  ): Promise<Player> {
    const timeMs = Math.max(history.timeMs, scenario.startMs ?? 0);
    const recording = await record(runner, scenario, { ...history, timeMs });
    // A link can name a moment within the set-up.
    const end = recording.positionAt(Math.min(history.timeMs || timeMs, recording.endMs));
    const eventCount = Math.min(history.eventCount ?? end.eventCount, end.eventCount);
    return new Player(runner, scenario, recording, { ...end, eventCount });
  }

  /** Plays a finished recording. It has no world, so it takes no actions. */
  static of(recording: Recording): Player {
    const runner: WorldRunner = {
      run: async ({ type }) => {
        if (type === 'open' || type === 'act')
          throw new Error('A finished recording cannot change');
        return { events: [], endMs: recording.endMs };
      },
    };
    return new Player(runner, { seed: 0, voters: 0 }, recording, recording.positionAt(0));
  }

  private constructor(
    runner: WorldRunner,
    scenario: Scenario,
    recording: Recording,
    position: Position,
  ) {
    this.scenario = scenario;
    this.#runner = runner;
    this.#future = { id: 1, fromMs: 0, recording };
    this.#futures = [this.#future];
    this.#running = this.#future;
    this.#position = position;
  }

  /** All futures, oldest first. */
  get futures(): readonly Future[] {
    return this.#futures;
  }

  /** The selected future. */
  get future(): Future {
    return this.#future;
  }

  get recording(): Recording {
    return this.#future.recording;
  }

  get moment(): Moment {
    return this.recording.momentAt(this.#position);
  }

  /** The event that the last step has stopped at; null after any other move. */
  get stepEvent(): RecordedEvent | null {
    return 'event' in this.#position ? this.#position.event : null;
  }

  /** Whether an action would start a new future. */
  get isInPast(): boolean {
    const { timeMs, eventCount } = this.#position;
    const { endMs, events } = this.recording;
    return Math.ceil(timeMs) < endMs || actionsIn(events.slice(eventCount)).length > 0;
  }

  /** The way to the current moment, for `open`. */
  get history(): Required<History> {
    const { timeMs, eventCount } = this.#position;
    return { actions: actionsIn(this.recording.events.slice(0, eventCount)), timeMs, eventCount };
  }

  /** Moves to a position or a time in ms, within the recording. */
  seek(to: Position | number): Promise<void> {
    return this.#inTurn(() => {
      if (typeof to === 'number') this.#moveTo(to);
      else this.#position = to;
    });
  }

  /** Moves forward by simulated time. */
  advance(ms: number): Promise<void> {
    return this.#inTurn(() => this.#advance(ms));
  }

  /** Plays one frame that took `elapsedMs` of real time. Wait for it before the next frame. */
  play(elapsedMs: number, speed: Speed): Promise<void> {
    const frameMs = Math.min(elapsedMs, limits.frameMsMax);
    if (speed !== 'auto') return this.advance(frameMs * speed);
    return this.#inTurn(async () => {
      const rate = eventSpeed(this.moment, this.hidden);
      await this.#advanceToStep(frameMs * rate);
      this.#moveTo(this.#position.timeMs);
    });
  }

  /** Moves to the next step. Returns false if nothing happens for `withinMs`. */
  stepForward(withinMs: number = limits.searchMsMax): Promise<boolean> {
    return this.#inTurn(() => this.#advanceToStep(withinMs));
  }

  /** Moves to the previous step, or to the start. */
  stepBack(): Promise<void> {
    return this.#inTurn(() => {
      const step = previousStep(this.recording, this.#position, this.hidden);
      if (step !== null) this.#position = step;
      else if (this.#position.timeMs > 0) this.#moveTo(0);
    });
  }

  /** Applies an action at the next whole millisecond. In the past, it starts a new future. */
  act(action: Action): Promise<void> {
    return this.#inTurn(async () => {
      await this.#branch();
      await this.#extend({ type: 'act', action });
      this.#moveTo(this.recording.endMs);
    });
  }

  /** Starts a new future at the position, but not within the set-up. The old one is kept. */
  continueFromHere(): Promise<void> {
    return this.#inTurn(() => this.#branch());
  }

  /** Moves to the end of another future. */
  selectFuture(id: number): Promise<void> {
    return this.#inTurn(() => {
      this.#future = this.#futures.find((future) => future.id === id) ?? this.#future;
      this.#moveTo(this.recording.endMs);
    });
  }

  async #advance(ms: number): Promise<void> {
    const timeMs = this.#position.timeMs + ms;
    if (timeMs > this.recording.endMs)
      await this.#extend({ type: 'advance', untilMs: Math.ceil(timeMs) });
    this.#moveTo(timeMs);
  }

  async #advanceToStep(withinMs: number): Promise<boolean> {
    const { recording, hidden } = this;
    const timeMs = this.#position.timeMs + withinMs;
    let step = nextStep(recording, this.#position, hidden);
    if (step === null && timeMs > recording.endMs) {
      await this.#extend({ type: 'advanceToStep', untilMs: Math.ceil(timeMs), hidden });
      step = nextStep(recording, this.#position, hidden);
    }
    if (step === null || step.timeMs > timeMs) this.#moveTo(timeMs);
    else this.#position = step;
    return this.#position === step;
  }

  async #branch(): Promise<void> {
    if (!this.isInPast) return;
    const { actions, timeMs } = this.history;
    const fromMs = Math.max(Math.ceil(timeMs), this.scenario.startMs ?? 0);
    const recording = await record(this.#runner, this.scenario, { actions, timeMs: fromMs });
    this.#future = { id: (this.#futures.at(-1)?.id ?? 0) + 1, fromMs, recording };
    this.#futures = [...this.#futures, this.#future].slice(-limits.futuresMax);
    this.#running = this.#future;
    this.#moveTo(fromMs);
  }

  async #extend(command: Command): Promise<void> {
    const { recording } = this;
    if (recording.limit !== null) return;
    if (this.#running !== this.#future) {
      const actions = actionsIn(recording.events);
      await record(this.#runner, this.scenario, { actions, timeMs: recording.endMs });
      this.#running = this.#future;
    }
    recording.append(await this.#runner.run(command));
  }

  #moveTo(timeMs: number): void {
    this.#position = this.recording.positionAt(Math.max(0, Math.min(timeMs, this.recording.endMs)));
  }

  #inTurn<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    const result = this.#queue.then(work).finally(() => this.onChange());
    this.#queue = result.catch(() => {});
    return result;
  }
}

/** One course of a world, from time 0. */
export interface Future {
  /** Counts from 1. */
  readonly id: number;
  /** The time at which it has left an earlier future. */
  readonly fromMs: number;
  readonly recording: Recording;
}

/** The actions of the user up to a moment. */
export interface History {
  readonly actions: readonly TimedAction[];
  readonly timeMs: number;
  /** See `Position`. Default: all events up to the time. */
  readonly eventCount?: number;
}

async function record(
  runner: WorldRunner,
  scenario: Scenario,
  { actions, timeMs }: History,
): Promise<Recording> {
  const recording = new Recording();
  recording.append(
    await runner.run({ type: 'open', scenario, actions, untilMs: Math.ceil(timeMs) }),
  );
  return recording;
}

function actionsIn(events: readonly RecordedEvent[]): TimedAction[] {
  return events.flatMap((event) =>
    event.kind === 'action' && !event.isSetUp ? { timeMs: event.timeMs, action: event.action } : [],
  );
}
