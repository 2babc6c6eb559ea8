import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultReplicaConfig, type ReplicaConfig } from '@meerkat/engine';
import { OpCode, Perms } from '@meerkat/protocol';
import { ScriptedClient, saslStepMs } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import {
  auth,
  create,
  exists,
  getData,
  type Operation,
  sasl,
  setData,
} from '../model/operations.ts';

const acl = [{ perms: Perms.all, id: { scheme: 'sasl', id: 'bob' } }];
const required = { requiredSchemes: ['sasl'] };
const ping: Operation = [OpCode.ping, () => {}];

function setUp(settings: Partial<ReplicaConfig['access']> = {}) {
  const access = { ...defaultReplicaConfig.access, saslEnabled: true, ...settings };
  const server = new InProcessServer({ config: { access }, disk: { latencyMs: 2 } }).start();
  const open = (session: ScriptedClient['session'] = null): ScriptedClient => {
    const client = ScriptedClient.open(server, { timeOut: 30_000, session });
    server.advance(100);
    client.take();
    return client;
  };
  /** Sends all requests at once, and returns the replies. */
  const run = (client: ScriptedClient, ...operations: Operation[]): string => {
    for (const operation of operations) client.send(...operation);
    server.advance(3 * saslStepMs);
    return [...client.takeSummary(), ...(client.isClosed ? ['closed'] : [])].join(' ');
  };
  return { server, open, run };
}

test('requests before a token run without its identity, and those behind it with it', () => {
  const { open, run } = setUp();
  const use = [getData('/a'), setData('/a', 'x')];
  assert.equal(
    run(open(), create('/a', { acl }), ...use, sasl(''), ...use, sasl('user=bob'), ...use),
    '#1 #2!-102 #3!-102 #4 #5!-102 #6!-102 #7 #8 #9',
  );
});

test('tokens and requests may follow the handshake without waiting for its answer', () => {
  const { server, run } = setUp(required);
  const [client, anonymous] = [new ScriptedClient(server), new ScriptedClient(server)];
  client.sendHandshake();
  assert.match(
    run(client, sasl(''), sasl('user=bob'), create('/a'), getData('/a')),
    /#1 #2 #3 #4$/,
  );
  anonymous.sendHandshake();
  assert.match(run(anonymous, getData('/a'), sasl('user=bob')), /#1!-124 closed$/);
});

test('a step holds back only its own connection, which is answered as soon as it ends', () => {
  const { server, open } = setUp();
  const [client, other] = [open(), open()];
  client.send(...sasl('user=bob'));
  client.send(...exists('/'));
  other.send(...create('/a'));
  server.advance(saslStepMs - 1);
  assert.deepEqual([client.takeSummary(), other.takeSummary()], [[], ['#1']]);
  server.advance(2);
  assert.deepEqual(client.takeSummary(), ['#1', '#2']);
});

test('a refused token closes the connection, and the requests behind it never run', () => {
  const { open, run } = setUp();
  assert.equal(run(open(), sasl('wrong'), create('/a')), '#1!-115 closed');
  assert.equal(run(open(), exists('/a')), '#1!-101');
});

test('a connection has one exchange, and a request without a token closes it', () => {
  const { open, run } = setUp();
  assert.equal(run(open(), sasl('user=anna'), sasl('user=bob')), '#1 #2!-115 closed');
  assert.equal(run(open(), sasl(null)), 'closed');
  assert.equal(run(open(), [OpCode.sasl, (writer) => writer.writeInt(1000)]), 'closed');
});

test('allowSaslFailedClients keeps a client without identity, unless SASL is required', () => {
  const lax = setUp({ allowSaslFailedClients: true });
  const requests = [sasl('wrong'), sasl('user=bob'), create('/a', { acl }), getData('/a')];
  assert.equal(lax.run(lax.open(), ...requests), '#1 #2 #3 #4!-102');
  const strict = setUp({ allowSaslFailedClients: true, ...required });
  assert.equal(strict.run(strict.open(), ...requests), '#1!-124 closed');
});

test('an identity above the limits closes the connection', () => {
  const { open, run } = setUp({ allowSaslFailedClients: true });
  assert.equal(run(open(), sasl(`user=${'x'.repeat(20_000)}`), exists('/')), '#1!-115 closed');
});

test('a server without SASL answers with a null token', () => {
  const reply = setUp({ saslEnabled: false })
    .open()
    .call(...sasl('user=bob'));
  assert.deepEqual([reply.err, reply.body.readBuffer()], [0, null]);
});

test('a connection that ends during a step leaves its session no identity and no requests', () => {
  for (const isReplaced of [false, true]) {
    const { server, open, run } = setUp();
    const client = open();
    run(client, create('/a', { acl }));
    client.send(...sasl('user=bob'));
    client.send(...create('/b'));
    server.advance(10);
    if (!isReplaced) client.disconnect();
    const next = open(client.session);
    server.advance(saslStepMs);
    assert.equal(run(next, getData('/a'), exists('/b')), '#1!-102 #2!-101');
    assert.equal(server.replica.intake.inProcess, 0);
  }
});

test('a replica that is closed during a step runs nothing afterwards', () => {
  const { server, open, run } = setUp();
  const client = open();
  client.send(...sasl('user=bob'));
  client.send(...create('/a'));
  server.advance(10);
  server.replica.close(() => {});
  assert.equal(run(client), '');
});

test('without a required identity, every operation except auth and SASL is refused', () => {
  const { open, run } = setUp(required);
  for (const type of Object.values(OpCode)) {
    if (type === OpCode.auth || type === OpCode.sasl) continue;
    assert.equal(run(open(), [type, () => {}]), '#1!-124 closed', `operation ${type}`);
  }
  assert.equal(run(open(), sasl(''), exists('/')), '#1 #2!-124 closed');
  assert.equal(run(open(), auth('digest', 'a:b'), exists('/')), '#1 #2!-124 closed');
  assert.equal(run(open(), sasl('user=bob'), ping), '#1 #-2');
});

test('a waiting read needs the required identity even if its session is being closed', () => {
  const { server, run } = setUp(required);
  const client = new ScriptedClient(server);
  client.sendHandshake();
  client.send(...sasl(''));
  client.send(...exists('/'));
  server.advance(100);
  for (const session of server.replica.state.sessions.all()) session.closing = true;
  assert.match(run(client), /#1 #2!-124 closed$/);
});

test('one of the required schemes is enough, and each connection has to prove it', () => {
  const { open, run } = setUp({ requiredSchemes: ['sasl', 'digest'] });
  const client = open();
  assert.equal(run(client, auth('digest', 'a:b'), exists('/')), '#1 #2');
  assert.equal(run(open(client.session), exists('/')), '#1!-124 closed');
});

test('a connection has ten seconds to gain a required identity', () => {
  const { server, open } = setUp(required);
  const [silent, busy, signedIn] = [open(), open(), open()];
  const closed = () => [silent, busy, signedIn].map(({ isClosed }) => isClosed);
  signedIn.send(...sasl('user=bob'));
  server.advance(9000);
  busy.call(...auth('digest', 'a:b'));
  assert.deepEqual(closed(), [false, false, false]);
  server.advance(1500);
  assert.deepEqual(closed(), [true, true, false]);
});

test('an exchange has ten seconds to end, even if no identity is required', () => {
  const { server, open } = setUp();
  const [slow, anonymous] = [open(), open()];
  slow.send(...sasl(''));
  server.advance(9900);
  assert.ok(!slow.isClosed);
  server.advance(400);
  assert.deepEqual([slow.isClosed, anonymous.isClosed], [true, false]);
});

test('requests behind a token do not count as outstanding', () => {
  const { server, run } = setUp();
  for (const token of ['user=bob', 'wrong']) {
    const client = new ScriptedClient(server);
    client.sendHandshake();
    client.send(...sasl(token));
    for (let i = 0; i < 2; i++) {
      client.send(...exists('/'));
      server.advance(100);
      assert.equal(server.replica.intake.inProcess, 0);
    }
    run(client);
    assert.equal(server.replica.intake.inProcess, 0);
  }
});
