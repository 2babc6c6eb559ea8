import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';

const launcher = fileURLToPath(new URL('../bin/meerkat.js', import.meta.url));

/** Returns the command line of a server, and removes its directory after the test. */
function serverArguments(t: TestContext, format: string): string[] {
  const directory = mkdtempSync(join(tmpdir(), 'meerkat-server-process-'));
  t.after(() => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }));
  const config = join(directory, 'zoo.cfg');
  writeFileSync(
    config,
    `admin.enableServer=false\nclientPort=0\nclientPortAddress=127.0.0.1\ndataDir=${directory}/data\n`,
  );
  return [launcher, 'server', '--log-format', format, '--log-level', 'info', config];
}

/** Returns a function that reads lines until one has a text. It fails at the end of the output. */
function readerOf(input: NodeJS.ReadableStream): (part: string) => Promise<string> {
  const lines = createInterface({ input })[Symbol.asyncIterator]();
  return async (part) => {
    for (;;) {
      const line = await lines.next();
      assert.ok(!line.done, `the output has ended before: ${part}`);
      if (line.value.includes(part)) return line.value;
    }
  };
}

// pino's own destination tried forever to write its last lines, so the process did not exit.
for (const format of ['json', 'pretty']) {
  test(`a server stops on SIGTERM although the reader of its ${format} log has exited`, async (t) => {
    const server = spawn(process.execPath, serverArguments(t, format));
    t.after(() => server.kill('SIGKILL'));
    await readerOf(server.stdout)('Next: npx meerkat shell');
    server.stdout.destroy();
    server.stderr.destroy();
    server.kill('SIGTERM');
    assert.deepEqual(await once(server, 'exit'), [0, null]);
  });
}

const onUnix = { skip: process.platform === 'win32' };

test('a server logs the signals of daemons, goes on, and opens no debugger', onUnix, async (t) => {
  const server = spawn(process.execPath, serverArguments(t, 'json'));
  t.after(() => server.kill('SIGKILL'));
  const [until, errors] = [readerOf(server.stdout), text(server.stderr)];
  await until('Meerkat listens');
  for (const signal of ['SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2', 'SIGHUP'] as const) {
    server.kill(signal);
    await until(`${signal} is ignored`);
  }
  server.kill('SIGTERM');
  assert.deepEqual(await once(server, 'exit'), [0, null]);
  assert.equal(await errors, '');
});
