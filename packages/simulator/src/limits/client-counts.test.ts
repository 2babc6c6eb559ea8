import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { auth } from '../model/operations.ts';

test('a connection above the limit of its identity signs in and is closed', () => {
  const server = new InProcessServer({ limits: { identityConnectionsMax: 2 } }).start();
  const signIn = (user: string): ScriptedClient => {
    const client = ScriptedClient.open(server);
    assert.equal(client.call(...auth('digest', `${user}:secret`), -4).err, ErrorCode.ok);
    return client;
  };
  const clients = ['alice', 'alice', 'alice', 'bob'].map(signIn);
  assert.deepEqual(
    clients.map(({ isClosed }) => isClosed),
    [false, false, true, false],
  );
  clients[0]?.disconnect();
  assert.equal(signIn('alice').isClosed, false);
  assert.equal(signIn('alice').isClosed, true);
});

test('an address at its limit of sessions can renew them, but creates none until one ends', () => {
  const server = new InProcessServer({ limits: { addressSessionsMax: 2 } }).start();
  const [first, second] = [ScriptedClient.open(server), ScriptedClient.open(server)];
  first.disconnect();
  second.disconnect();
  const refused = ScriptedClient.open(server);
  assert.deepEqual([refused.isClosed, refused.received], [true, []]);
  assert.equal(ScriptedClient.open(server, {}, '10.0.0.2').isClosed, false);
  assert.equal(ScriptedClient.open(server, { session: first.session }).isClosed, false);
  server.advance(20_000);
  assert.equal(ScriptedClient.open(server).isClosed, false);
});
