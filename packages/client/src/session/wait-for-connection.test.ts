import assert from 'node:assert/strict';
import { test } from 'node:test';
import { open } from '../connect.ts';
import { MemoryServer } from '../testing/memory-server.ts';

test('connected() without a limit warns only if no server accepts the client in time', async () => {
  for (const downMs of [5000, 20_000]) {
    const server = new MemoryServer();
    server.isDown = true;
    const warnings: string[] = [];
    const ports = { ...server.ports(), warn: (message: string) => warnings.push(message) };
    const connecting = open('one:1', { ports, sessionTimeoutMs: 9000 }).connected();
    await server.pass(downMs);
    server.isDown = false;
    await server.run(connecting, 10_000);
    assert.match(warnings.join(), downMs > 9000 ? /^A call waits.*reset by the test/ : /^$/);
  }
});
