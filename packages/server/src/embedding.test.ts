import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { test } from 'node:test';
import {
  DirectoryLockedError,
  type Log,
  readConfigurationArguments,
  silentLog,
  startServer,
} from './published.ts';
import { temporaryDirectory } from './testing/temporary-directory.ts';

test('a program starts a server without a log of its own', async (t) => {
  const keys = { clientPortAddress: '127.0.0.1', 'admin.enableServer': 'false' };
  const { config } = readConfigurationArguments(['0', temporaryDirectory(t)], {}, keys);
  const server = await startServer(config);
  await server.close();
  assert.equal(await server.consoleUrl, null);
});

test('await using closes the port of a server, and releases its data directory', async (t) => {
  const keys = { clientPortAddress: '127.0.0.1', 'admin.enableServer': 'false' };
  const { config } = readConfigurationArguments(['0', temporaryDirectory(t)], {}, keys);
  let port: number;
  {
    await using server = await startServer(config);
    port = server.port;
    await assert.rejects(startServer(config), DirectoryLockedError);
  }
  await assert.rejects(once(createConnection(port, '127.0.0.1'), 'connect'), /ECONNREFUSED/);
  await using next = await startServer(config);
  assert.ok(next.port > 0);
});

test("a program's log without warnRateLimited gets those warnings by warn", async (t) => {
  const keys = {
    clientPortAddress: '127.0.0.1',
    'admin.enableServer': 'false',
    'nio.sessionlessCnxnTimeout': '1',
  };
  const { config } = readConfigurationArguments(['0', temporaryDirectory(t)], {}, keys);
  const warnings: string[] = [];
  const log: Log = { ...silentLog, warn: (...line) => warnings.push(JSON.stringify(line)) };
  delete log.warnRateLimited;
  const server = await startServer(config, log);
  t.after(() => server.close());
  await once(createConnection(server.port, '127.0.0.1').resume(), 'close');
  assert.match(warnings.join(), /handshake/);
});

test('startServer() says how to get a configuration if it is given something else', async () => {
  const loaded = readConfigurationArguments(['0', 'data']);
  for (const other of [undefined, null, 'zoo.cfg', { port: 2181 }, loaded]) {
    await assert.rejects(startServer(other as never), /expected readConfigurationFile\(/);
  }
});
