import { spawnSync } from 'node:child_process';
import { shellWord } from '@meerkat/protocol';

/** Runs a program of the system, and returns its output. @throws Error when it fails */
export function runTool(program: string, ...args: string[]): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: 'utf8' });
  if (status === 0) return stdout.trim();
  const command = [program, ...args].map(shellWord).join(' ');
  throw new Error(`Cannot run ${command}: ${error?.message ?? stderr.trim()}`);
}
