import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Violation } from '@meerkat/world';
import type { AllowanceId } from '../allowances/allowance-table.ts';
import type { Allowances } from '../allowances/allowances.ts';

/**
 * Tests that a script passes with an allowance, and breaks a promise without it.
 *
 * @param script gives the checkers the allowances that they must not grant
 */
export function pin(
  id: AllowanceId,
  what: string,
  script: (withheld: readonly AllowanceId[]) => void | Promise<void>,
): void {
  test(`${what} passes only with ${id}`, async () => {
    await script([]);
    const advice = `The script needs no allowance. Delete ${id}, unless another case needs it.`;
    await assert.rejects(async () => script([id]), Violation, advice);
  });
}

/** Pins the first seed of a simulation that needs an allowance. Many of its seeds must need it. */
export function pinFirstSeed(
  id: AllowanceId,
  what: string,
  create: (seed: number) => { readonly allowances: Allowances; run(): unknown },
): void {
  let seed = 1;
  pin(id, `a seed of ${what}`, async (withheld) => {
    for (; seed <= seedsMax; seed++) {
      const simulation = create(seed);
      simulation.allowances.withheld = withheld;
      await simulation.run();
      if (simulation.allowances.counts[id] !== undefined) return;
    }
  });
}

const seedsMax = 50;
