import assert from 'node:assert/strict';
import { connect, type ZooKeeper } from '@meerkat/client';
import { runProgram, runProgramOk } from '../../harness/child-processes.ts';
import { meerkatPath } from '../../harness/paths.ts';

/** Runs `meerkat`, which has to succeed, and returns its output. */
export async function meerkat(...args: string[]): Promise<string> {
  return (await runProgramOk(process.execPath, [meerkatPath, ...args])).stdout;
}

/** Runs `meerkat`, which has to fail, and returns its message. */
export async function refusal(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runProgram(process.execPath, [meerkatPath, ...args]);
  assert.equal(code, 1, stdout + stderr);
  return stderr;
}

/** Returns the options of the command that a restore has printed for the other members. */
export function printedOptions(output: string): string[] {
  const options = /^ {2}npx meerkat restore \S+ (.*)$/m.exec(output)?.[1];
  assert.ok(options !== undefined, output);
  return options.split(' ');
}

/** Runs `use` with a new session. */
export async function visit<T>(
  { connectString }: { readonly connectString: string },
  use: (zk: ZooKeeper) => Promise<T>,
): Promise<T> {
  const zk = await connect(connectString, { sessionTimeoutMs: 30_000 });
  try {
    return await use(zk);
  } finally {
    await zk.close();
  }
}
