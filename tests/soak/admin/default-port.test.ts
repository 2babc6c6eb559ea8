import assert from 'node:assert/strict';
import { test } from 'node:test';
import { occupy, run } from '../../support/admin/default-server.ts';
import { isServing } from '../../support/four-letter-words.ts';

/* Not in the gate: other programs on the machine can take and release this port at any time. */

test('a server serves although port 8080 is in use, and says so in one line', async (t) => {
  await occupy(t, 8080);
  const server = run(t, [], ['--log-format', 'pretty']);
  await server.printed(/127\.0\.0\.1:8080: another process uses the port.*runs without it/);
  const [, port] = await server.printed(/listens on 127\.0\.0\.1:(\d+),/);
  assert.ok(await isServing(Number(port)));
  await server.close();
  assert.equal(server.output.match(/.*admin server.*/g)?.length, 1);
});
