import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readConfigurationFile, silentLog, startServer } from '@meerkat/server';
import { configure } from '../../support/admin/default-server.ts';
import { request } from '../../support/admin/http.ts';
import { until } from '../../support/until.ts';

test('a thread is replaced only when it does not answer for a minute', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const reasons: unknown[] = [];
  const { config } = readConfigurationFile(configure(['admin.serverPort=0']));
  const server = await startServer(config, {
    ...silentLog,
    error: (_, fields) => reasons.push(fields?.reason),
  });
  t.after(() => server.close());
  const url = `${await server.consoleUrl}api/v1/znodes/zookeeper`;
  for (let round = 0; round < 8; round++) {
    t.mock.timers.tick(10_000);
    assert.equal((await request(url)).status, 200);
  }
  assert.equal(reasons.length, 0);
  // No answer can arrive during one call.
  t.mock.timers.tick(60_000);
  await until('the thread has ended', () => reasons.length > 0);
  assert.deepEqual(reasons, ['the thread did not answer']);
  await until('a new thread listens', () => request(url).catch(() => undefined));
});
