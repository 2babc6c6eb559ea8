import assert from 'node:assert/strict';
import { pathWithMeerkat } from '../admin/pseudo-terminal.ts';
import { runProgramOk } from '../child-processes.ts';
import { meerkatPath } from '../shipped-command.ts';

/** A name that a shell takes apart unless it is quoted. */
export const awkwardName = `it's $HOME "a b"`;

/** Returns the first group of a match in an output. */
export function printed(output: string, pattern: RegExp): string {
  return pattern.exec(output)?.[1] ?? assert.fail(`${pattern} is not in:\n${output}`);
}

/** Pastes a command into a shell. It has to succeed. Returns its output. */
export async function paste(
  command: string,
  cwd: string,
  env: NodeJS.ProcessEnv = {},
  timeoutMs = 90_000,
): Promise<string> {
  // The real npx could ask a registry.
  const npx = `npx() { shift; '${process.execPath}' '${meerkatPath}' "$@"; }`;
  const options = { cwd, env: { PATH: pathWithMeerkat, ...env }, timeoutMs };
  return (await runProgramOk('bash', ['-c', `${npx}\n${command}`], options)).stdout;
}
