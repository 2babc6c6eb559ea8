import type { Programs } from '../programs/program.ts';
import type { Action, Scenario } from '../recording/actions.ts';
import type { EventOf, RecordedEvent } from '../recording/events.ts';
import type { Batch } from '../recording/recording.ts';
import { Controls } from './controls.ts';
import { Ensemble } from './ensemble.ts';

/**
 * An ensemble and its clients in simulated time. The events depend only on the scenario and on the
 * actions with their times, not on how the time between them is divided into calls.
 */
export class World {
  readonly #ensemble: Ensemble;
  readonly #controls: Controls;
  readonly #limits: WorldLimits;
  /** All events up to this whole millisecond have happened. */
  #endMs = 0;
  #filesMeasuredMs = 0;
  #isOver = false;

  constructor(scenario: Scenario, programs: Programs, limits: WorldLimits) {
    this.#ensemble = new Ensemble(scenario);
    this.#controls = new Controls(this.#ensemble, programs);
    this.#limits = limits;
    // The first and the last instant are recorded even if all processes are down.
    for (const timeMs of [0, limits.durationMsMax]) this.#ensemble.after(timeMs, () => {});
  }

  /** Runs up to a time, or through the millisecond of the first event that `isLast` accepts. */
  async advance(untilMs: number, isLast?: (event: RecordedEvent) => boolean): Promise<void> {
    if (this.#isOver) return;
    const ensemble = this.#ensemble;
    const { clock, recorder, originMs } = ensemble;
    this.#endMs = Math.max(this.#endMs, untilMs);
    recorder.onEvent = (event) => {
      if (event.kind === 'limit' || isLast?.(event)) this.#endMs = Math.ceil(event.timeMs);
    };
    while (!this.#isOver && clock.nextDueMs !== null && clock.nextDueMs <= originMs + this.#endMs) {
      ensemble.catchCrash(() => clock.step());
      if (ensemble.isTouched) await ensemble.settle();
      if (clock.nextDueMs !== clock.monotonicMs()) this.#endInstant();
    }
  }

  /** Applies an action at the current time, with its immediate effects. */
  async act(action: Action, isSetUp: boolean): Promise<void> {
    const ensemble = this.#ensemble;
    if (this.#isOver) return;
    await this.#controls.prepare(action);
    ensemble.after(ensemble.originMs + this.#endMs - ensemble.nowMs(), () => {
      ensemble.recorder.add({ kind: 'action', action, isSetUp });
      ensemble.touch();
      this.#controls.apply(action);
    });
    await this.advance(this.#endMs);
  }

  /** Returns the events since the last call. */
  take(): Batch {
    return { events: this.#ensemble.recorder.take(), endMs: this.#endMs };
  }

  #endInstant(): void {
    const { recorder } = this.#ensemble;
    recorder.sample();
    for (const client of this.#controls.clients.values()) client.sample();
    const limit = this.#reachedLimit();
    if (limit === null) return;
    this.#isOver = true;
    recorder.add({ kind: 'limit', limit });
  }

  #reachedLimit(): EventOf<'limit'>['limit'] | null {
    const ensemble = this.#ensemble;
    const nowMs = ensemble.nowMs() - ensemble.originMs;
    if (ensemble.recorder.count >= this.#limits.eventsMax) return 'events';
    if (nowMs >= this.#limits.durationMsMax) return 'duration';
    if (nowMs < this.#filesMeasuredMs + measureIntervalMs) return null;
    this.#filesMeasuredMs = nowMs;
    return ensemble.fileBytes >= this.#limits.worldBytesMax ? 'memory' : null;
  }
}

/** The limits that end a world; see `limits`. */
export type WorldLimits = Readonly<Record<'eventsMax' | 'worldBytesMax' | 'durationMsMax', number>>;

const measureIntervalMs = 500;
