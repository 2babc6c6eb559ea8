import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readConfigurationArguments, startServer } from './published.ts';
import { temporaryDirectory } from './testing/temporary-directory.ts';

test('a program starts a server without a log of its own', async (t) => {
  const keys = { clientPortAddress: '127.0.0.1', 'admin.enableServer': 'false' };
  const { config } = readConfigurationArguments(['0', temporaryDirectory(t)], {}, keys);
  const server = await startServer(config);
  await server.close();
  assert.equal(await server.consoleUrl, null);
});

test('startServer() says how to get a configuration if it is given something else', async () => {
  const loaded = readConfigurationArguments(['0', 'data']);
  for (const other of [undefined, null, 'zoo.cfg', { port: 2181 }, loaded]) {
    await assert.rejects(startServer(other as never), /expected readConfigurationFile\(/);
  }
});
