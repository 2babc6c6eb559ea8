import assert from 'node:assert/strict';
import { runMeerkat, runMeerkatOk } from '../meerkat.ts';

/** Runs `meerkat`, which has to succeed, and returns its output. */
export async function meerkat(...args: string[]): Promise<string> {
  return (await runMeerkatOk(args)).stdout;
}

/** Runs `meerkat`, which has to fail, and returns its message. */
export async function refusal(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runMeerkat(args);
  assert.equal(code, 1, stdout + stderr);
  return stderr;
}

/** Returns the options of the command that a restore has printed for the other members. */
export function printedOptions(output: string): string[] {
  const options = /^ {2}npx meerkat restore \S+ (.*)$/m.exec(output)?.[1];
  assert.ok(options !== undefined, output);
  return options.split(' ');
}
