/** Hooks of Node's module loader, which apply a deliberate fault to a file as it is loaded. */
import { readFileSync } from 'node:fs';
import type { InitializeHook, LoadHook } from 'node:module';
import { compiledPathOf, type Mutation, mutate } from '../mutants/mutant.ts';

let mutant: Mutation | null = null;

export const initialize: InitializeHook<Mutation> = (data) => {
  mutant = data;
};

export const load: LoadHook = async (url, context, nextLoad) => {
  const loaded = await nextLoad(url, context);
  if (mutant === null || !url.endsWith(`/${compiledPathOf(mutant)}`)) return loaded;
  return { ...loaded, source: mutate(readFileSync(new URL(url), 'utf8'), mutant) };
};
