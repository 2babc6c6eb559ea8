import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { test } from 'node:test';
import { TestEnsemble } from './index.ts';

/** Resolves with the next socket that a server of this process accepts. */
function nextAccepted(): Promise<Socket> {
  return new Promise((resolve) => {
    subscribe('net.server.socket', function onAccepted(message) {
      unsubscribe('net.server.socket', onAccepted);
      resolve((message as { socket: Socket }).socket);
    });
  });
}

for (const [side, event, send] of [
  ['client', 'end', (client: Socket) => client.end()],
  ['member', 'data', (client: Socket) => client.write('ruok')],
] as const) {
  test(`closing the ensemble releases a socket that the ${side} has just ended`, async (t) => {
    const ensemble = await TestEnsemble.start();
    t.after(() => ensemble.close());
    const accepted = nextAccepted();
    const client = connect(Number(ensemble.connectString.split(':')[1]), '127.0.0.1');
    t.after(() => client.destroy());
    const socket = await accepted;
    send(client);
    await once(socket, event);
    assert.ok(socket.writableEnded && !socket.writableFinished, 'the shutdown is pending');
    const [closeArguments] = await Promise.all([once(socket, 'close'), ensemble.close()]);
    assert.deepEqual(closeArguments, [false], 'closed without an error');
  });
}
