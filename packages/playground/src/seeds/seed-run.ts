import type { RecordedEvent } from '../recording/events.ts';

/** A finished run of a seed. It is plain data, for a worker to post and a file to hold. */
export interface SeedRun {
  readonly options: SeedOptions;
  /** The hash of the trace, as `npm run simulate` prints it. */
  readonly hash: string;
  /** Null if all promises were kept. */
  readonly violation: BrokenPromise | null;
  /** Their times are those of the trace, which begins at 1 s. */
  readonly events: readonly RecordedEvent[];
  readonly endMs: number;
  /** The number of early messages that are left out of `events`. */
  readonly droppedMessages: number;
}

/** The options of `npm run simulate` that determine a run. */
export interface SeedOptions {
  readonly seed: number;
  readonly recipe?: string | undefined;
  /** The name of a deliberate fault. */
  readonly fault?: string | undefined;
  readonly plain?: boolean | undefined;
  readonly voters?: string | undefined;
  readonly spares?: string | undefined;
}

/** The finding of a checker, or a failed assertion. Always in English. */
export interface BrokenPromise {
  readonly rule: string;
  readonly detail: string;
}

/** A message of the worker that runs a seed: its progress, then the run or an error. */
export type SeedReply =
  { readonly simulatedMs: number } | { readonly run: SeedRun } | { readonly error: string };

/** The name of the script that can run a seed, without its extension. */
export function workerNameOf({ fault, recipe }: Omit<SeedOptions, 'seed'>): string {
  const name = recipe === undefined ? 'seed-ensemble' : 'seed-recipe';
  return fault === undefined ? name : `${name}-faults`;
}

/** The command that repeats a run in a clone of the repository. */
export function commandOf(options: SeedOptions): string {
  const args = chosenOptions(options).map(([key, value]) => `--${key} ${value}`.trim());
  return `npm run simulate -- ${args.join(' ')}`;
}

/** The options that are set, as text. A flag has an empty value. */
export function chosenOptions(options: SeedOptions): [key: string, value: string][] {
  return (['seed', 'plain', 'voters', 'spares', 'recipe', 'fault'] as const)
    .filter((key) => options[key] !== undefined && options[key] !== false)
    .map((key) => [key, key === 'plain' ? '' : String(options[key])]);
}
