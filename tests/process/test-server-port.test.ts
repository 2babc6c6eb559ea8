import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { fourLetterWord } from '../support/four-letter-words.ts';
import { temporaryDirectory } from '../support/paths.ts';
import { freePort } from '../support/ports.ts';
import { meerkatCommand, RunningProgram } from '../support/running-program.ts';

test('a test server takes a fixed port, and a second one there names the option', async (t) => {
  const [port, cwd] = [await freePort(), temporaryDirectory('test-server')];
  const first = new RunningProgram(['test-server', '--port', String(port)], cwd);
  t.after(() => first.close('SIGKILL'));
  await first.printed(RegExp(`"connectString":"127.0.0.1:${port}"`));
  assert.match(await fourLetterWord(port, 'srvr'), /^Mode: standalone$/m);

  const args = ['test-server', `-DclientPort=${port}`, '--storage', 'directory'];
  const second = new RunningProgram(args, cwd, meerkatCommand, { TMPDIR: cwd });
  assert.equal(await second.exitCode, 1);
  assert.equal(second.output, `Cannot listen on port ${port}: it is in use. Use another --port\n`);
  assert.deepEqual(
    readdirSync(cwd).filter((name) => name.startsWith('meerkat-test-')),
    [],
  );
});
