import { type Choices, chosenSettings } from '../ensemble/chosen-settings.ts';
import type { SimulationOptions } from '../series/seed-job.ts';
import type { Mutation } from './mutation.ts';

/** A scripted test: the name of its file, and the beginning of its own name. */
export interface Script {
  readonly script: string;
  readonly test: string;
}

/** A deliberate fault, and how it must be caught. */
export interface Mutant extends Mutation {
  /**
   * A part of the message with which a seed must fail: the rule of a checker, or an assertion. If
   * the seeds miss the fault, the test that must fail.
   */
  readonly detectedBy: { readonly violation: string } | Script;
  /** The recipe whose simulation must detect it; default: the ensemble simulation. */
  readonly recipe?: string;
  /** Whether the simulation of liveness must detect it instead. */
  readonly isOfLiveness?: true;
  /** Whether the simulation of needless harm must detect it instead. */
  readonly isOfHarm?: true;
  /** Whether the simulation of crowds must detect it instead. */
  readonly isOfCrowd?: true;
  /** Whether the simulation of handshakes must detect it instead. */
  readonly isOfHandshakes?: true;
  /** Whether the simulation of subtrees must detect it, although its file is not theirs. */
  readonly isOfSubtrees?: true;
  /** Options of `simulate` for its seeds, if few would draw the settings that the fault needs. */
  readonly choices?: Choices;
}

/** Returns the simulation whose seeds must detect a mutant. */
export function simulationOf(mutant: Mutant): SimulationOptions {
  const { file, recipe, isOfLiveness, isOfHarm, isOfCrowd, isOfSubtrees, choices = {} } = mutant;
  if (isOfSubtrees || /^(archive\/)?subtree\//.test(file)) return { kind: 'subtree' };
  if (file.startsWith('archive/')) return { kind: 'backup' };
  if (recipe !== undefined) return { kind: 'recipes', recipe };
  if (isOfHarm) return { kind: 'harm' };
  if (isOfCrowd) return { kind: 'crowd' };
  if (mutant.isOfHandshakes) return { kind: 'handshakes' };
  return { kind: isOfLiveness ? 'liveness' : 'ensemble', overrides: chosenSettings(choices) };
}
