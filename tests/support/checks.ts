import assert from 'node:assert/strict';
import type { ProgramResult } from './child-processes.ts';

/**
 * Checks the output of a peer program, which prints a line `{"check": name, "ok": true}` for each
 * step. Fails when the program failed or a step of `expected` is missing.
 */
export function assertChecks(result: ProgramResult, expected: readonly string[]): void {
  const passed = result.stdout
    .split('\n')
    .filter((line) => line.startsWith('{'))
    .map((line) => JSON.parse(line) as { readonly check: string; readonly ok: boolean })
    .filter(({ ok }) => ok)
    .map(({ check }) => check);
  const ending = result.signal ?? `exit code ${result.code}`;
  const message = `ended with ${ending} after ${passed.join(', ') || 'nothing'}\n${result.stderr}`;
  assert.equal(result.code, 0, message);
  assert.deepEqual(passed, expected, message);
}
