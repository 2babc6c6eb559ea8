import type { Action, Scenario, TimedAction } from './actions.ts';
import type { Channel } from './events.ts';
import type { Batch } from './recording.ts';

/** An order to the world. Simulated time passes only through commands, in whole milliseconds. */
export type Command =
  /** Replaces the world with a new one, and runs it with these actions. */
  | {
      readonly type: 'open';
      readonly scenario: Scenario;
      readonly actions: readonly TimedAction[];
      readonly untilMs: number;
    }
  | { readonly type: 'advance'; readonly untilMs: number }
  /** Like `advance`, but ends with the millisecond of the first step. */
  | {
      readonly type: 'advanceToStep';
      readonly untilMs: number;
      readonly hidden: readonly Channel[];
    }
  | { readonly type: 'act'; readonly action: Action };

/** Runs a world, in a worker or in this thread. */
export interface WorldRunner {
  /** Returns the events that a command has caused. Wait for the result before the next call. */
  run(command: Command): Promise<Batch>;
}

/** The answer of the worker to a command. */
export type WorkerReply = { readonly batch: Batch } | { readonly error: string };
