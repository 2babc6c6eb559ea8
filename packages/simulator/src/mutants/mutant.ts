import { type Choices, chosenSettings } from '../ensemble/chosen-settings.ts';
import type { SimulationOptions } from '../series/seed-job.ts';

/** One text replacement in a compiled package. */
export interface Mutation {
  readonly name: string;
  /** Which guarantee it breaks, and how. */
  readonly fault: string;
  /** A package and a path in its `dist`. */
  readonly file: `${'engine' | 'client' | 'subtree' | 'archive' | 'world'}/${string}.js`;
  /** Must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
}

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

/** The path of a mutant's compiled file in the folder of the packages. */
export function compiledPathOf({ file }: Mutation): string {
  return file.replace('/', '/dist/');
}

/**
 * Returns the content of a mutant's file with the fault in it.
 * @throws Error when the text to replace does not occur exactly once
 */
export function mutate(source: string, { name, file, find, replace }: Mutation): string {
  const parts = source.split(find);
  if (parts.length === 2) return parts.join(replace);
  throw new Error(
    `Cannot make mutant ${name}: ${file} has ${parts.length - 1} matching places, expected one`,
  );
}
