import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { endsWithParent } from './daemon.ts';

/** Ends by itself when it no longer watches its parent, and prints whether it was stopped. */
const program = `
  import { followParent, ignoreSignals } from '${new URL('./daemon.ts', import.meta.url).href}';
  const start = setInterval;
  globalThis.setInterval = (...all) => Object.assign(start(...all), { unref() {} });
  process.kill = (pid, signal) => console.log(signal);
  ignoreSignals();
  followParent();
  console.error('ready');`;

/** Runs the program below a shell, as npx does. Returns the signal with which it stops itself. */
async function stopAfter(
  starter: string,
  signal: 'SIGHUP' | 'SIGTERM',
  script = "'meerkat'",
): Promise<string> {
  const words = ['"$@"; exit', 'sh', process.execPath, '--input-type=module', '-e', program];
  const env = { ...process.env, npm_lifecycle_event: starter, npm_lifecycle_script: script };
  const shell = spawn('sh', ['-c', ...words], { env, detached: true });
  await once(shell.stderr, 'data');
  // A hang-up reaches the whole process group.
  process.kill((signal === 'SIGHUP' ? -1 : 1) * (shell.pid as number), signal);
  return (await text(shell.stdout)).trim();
}

const onUnix = { skip: process.platform === 'win32' };

test('under npx, a daemon stops with its parent, but not after a hang-up', onUnix, async () => {
  assert.equal(await stopAfter('npx', 'SIGTERM'), 'SIGTERM');
  assert.equal(await stopAfter('npx', 'SIGHUP'), '');
});

test('a child of meerkat stops with its parent also after a hang-up', onUnix, async () => {
  assert.equal(await stopAfter(endsWithParent.npm_lifecycle_event, 'SIGHUP'), 'SIGTERM');
});

test('a daemon outlives a script that npx has run', onUnix, async () => {
  assert.equal(await stopAfter('npx', 'SIGTERM', "'set-up-meerkat'"), '');
});
