import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { connect } from '@meerkat/client';
import { runProgram, track } from '../support/child-processes.ts';
import { temporaryDirectory } from '../support/paths.ts';
import { ServerProcess } from '../support/server-process.ts';
import { meerkatPath } from '../support/shipped-command.ts';

const posix = { skip: process.platform === 'win32' };

test('the output of the shell is closed', posix, async (t) => {
  const server = await ServerProcess.start({ target: 'meerkat' });
  t.after(() => server.stop());
  const cwd = temporaryDirectory('pipes');
  const words = [meerkatPath, 'shell', '-server', server.connectString];
  const run = (script: string) =>
    runProgram('sh', ['-c', script, 'sh', process.execPath, ...words], { cwd });

  await t.test('an endless input ends with 0, and without a stack trace', async () => {
    for (const form of ['', '--json']) {
      const { stderr } = await run(
        `yes 'ls /' 2>/dev/null | { "$@" ${form}; echo "exit $?" >&2; } | head -1`,
      );
      assert.equal(stderr, 'exit 0\n');
    }
  });

  await t.test('the shell does not wait for the next line of an open pipe', async () => {
    const shell = track(spawn(process.execPath, [...words, '--json']));
    shell.stdout.destroy();
    shell.stdin.write('ls /\n');
    const [stderr] = await Promise.all([text(shell.stderr), once(shell, 'exit')]);
    assert.deepEqual([shell.exitCode, stderr], [0, '']);
  });

  await t.test('a script in a file runs to its end', async () => {
    writeFileSync(join(cwd, 'script'), `${'ls /\n'.repeat(20)}create /last\n`);
    // The pipe has lost its reader before the command starts.
    const { code } = await run('mkfifo pipe; exec 3<>pipe 4>pipe 3<&-; "$@" <script >&4');
    assert.equal(code, 0);
    const zk = await connect(server.connectString);
    t.after(() => zk.close());
    assert.notEqual(await zk.exists('/last'), null);
  });
});
