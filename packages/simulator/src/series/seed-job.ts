/** The messages between a series of seeds and its threads. */
import type { AllowanceId } from '../allowances/allowance-table.ts';
import type { EnsembleSettings } from '../members/ensemble-settings.ts';

/** Selects a simulation. With a seed, it determines a run. */
export interface SimulationOptions {
  readonly kind: SimulationKind;
  /** Settings that are not drawn; none by default. Subtrees and recipes have none. */
  readonly overrides?: Partial<EnsembleSettings>;
  /** The scenario of recipes. Default: each seed selects one. */
  readonly recipe?: string | undefined;
  /** Whether the trace of an ensemble has packets and disk operations; default false. */
  readonly tracesTraffic?: boolean;
  /** The allowances that the checkers do not grant; none by default. */
  readonly withheld?: readonly AllowanceId[];
}

export interface SeedJob {
  readonly options: SimulationOptions;
  readonly seed: number;
}

/** Numbers by the words that follow them in a summary. */
export type Figures = Readonly<Record<string, number>>;

/** The figures of a seed that has passed. */
export interface SeedReport {
  /** A series adds these up. */
  readonly counts: Figures;
  readonly faults?: Figures;
  /** A series keeps the highest of each. */
  readonly peaks?: Figures;
}

export interface SeedFailure {
  /** The class of the error, such as `Violation`. */
  readonly name: string;
  readonly message: string;
  /** The last lines of the trace. */
  readonly tail: readonly string[];
}

/** Has a report or a failure. */
export interface SeedOutcome {
  readonly seed: number;
  /** The hash of the trace, which is equal only for equal runs. */
  readonly hash: string;
  /** How often the seed has asked for each allowance, also if it has failed. */
  readonly allowances?: Figures;
  readonly report?: SeedReport;
  readonly failure?: SeedFailure;
}

export type SimulationKind =
  | 'ensemble'
  | 'liveness'
  | 'harm'
  | 'crowd'
  | 'handshakes'
  | 'backup'
  | 'subtree'
  | 'files'
  | 'recipes';
