import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { ErrorCode, OpCode, type SaslClientStep, SaslError } from '@meerkat/protocol';
import { AuthFailedError, BadArgumentsError } from '../base/errors.ts';
import { type FakeClient, fakeClient, outcome } from '../testing/fake-client.ts';
import { turn, writeTestStat } from '../testing/fake-ports.ts';

const sasl = { username: 'bob', password: 'secret' };
const challenge = 'realm="zk-sasl-md5",nonce="n0",charset=utf-8,algorithm=md5-sess';

/** Reads the next request, which must be a SASL request, and returns its xid and token. */
function nextToken(client: FakeClient): { xid: number; token: string } {
  const { xid, opcode, reader } = client.ports.stream.next();
  assert.equal(opcode, OpCode.sasl);
  return { xid, token: Buffer.from(reader.readBuffer() ?? []).toString() };
}

async function answer(
  client: FakeClient,
  xid: number,
  token: string | null,
  code = 0,
): Promise<void> {
  const bytes = token === null ? null : Buffer.from(token);
  client.ports.stream.reply(xid, code, (writer) => writer.writeBuffer(bytes));
  await turn();
}

function proofOfServer(): string {
  const md5 = (data: string | Buffer): Buffer => createHash('md5').update(data).digest();
  const cnonce = '0'.repeat(32);
  const secret = Buffer.concat([md5('bob:zk-sasl-md5:secret'), Buffer.from(`:n0:${cnonce}`)]);
  const session = md5(secret).toString('hex');
  const target = md5(':zookeeper/zk-sasl-md5').toString('hex');
  return `rspauth=${md5(`${session}:n0:00000001:${cnonce}:auth:${target}`).toString('hex')}`;
}

/** Completes the SASL exchange of the current connection. */
async function authenticate(client: FakeClient): Promise<void> {
  await client.ports.stream.acceptHandshake();
  const first = nextToken(client);
  assert.equal(first.token, '', 'DIGEST-MD5 has no initial response');
  await answer(client, first.xid, challenge);
  const second = nextToken(client);
  assert.match(second.token, /^charset=utf-8,username="bob",realm="zk-sasl-md5",/);
  assert.equal(client.ports.stream.unseen, 0, 'no request is sent before SASL is complete');
  await answer(client, second.xid, proofOfServer());
}

test('each connection starts with SASL, then credentials, watches and calls', async () => {
  const auth = [{ scheme: 'digest', auth: 'alice:secret' }];
  const client = fakeClient({ sasl, auth });
  const { zk, ports, states } = client;
  const exists = zk.exists('/a', { watch: () => {} });
  await ports.pass(0);
  await authenticate(client);
  assert.deepEqual(states, ['connected']);
  assert.equal(ports.stream.next().opcode, OpCode.auth);
  ports.stream.reply(-4);
  const seen = ports.stream.next();
  assert.equal(seen.opcode, OpCode.exists);
  ports.stream.reply(seen.xid, 0, writeTestStat);
  await exists;
  await ports.stream.fail();
  const again = zk.exists('/b').catch(() => {});
  await ports.pass(1000);
  await authenticate(client);
  const opcodes = [ports.stream.next(), ports.stream.next(), ports.stream.next()];
  assert.deepEqual(
    opcodes.map(({ opcode }) => opcode),
    [OpCode.auth, OpCode.setWatches, OpCode.exists],
  );
  assert.ok(zk.state.status === 'connected' && zk.state.resumed);
  await zk.close({ keepSession: true });
  await again;
});

for (const code of [ErrorCode.authFailed, ErrorCode.sessionClosedRequireSaslAuth]) {
  test(`rejected SASL credentials (${code}) end the session with the reason`, async () => {
    const client = fakeClient({ sasl });
    const { zk, ports, states } = client;
    const call = zk.exists('/a').catch((error: unknown) => error);
    const connected = zk.connected().catch((error: unknown) => error);
    await ports.pass(0);
    await ports.stream.acceptHandshake();
    await answer(client, nextToken(client).xid, challenge);
    await answer(client, nextToken(client).xid, null, code);
    assert.deepEqual(states, ['authFailed']);
    for (const error of await Promise.all([call, connected])) {
      assert.ok(error instanceof AuthFailedError);
      assert.ok(error.cause instanceof SaslError);
    }
    assert.ok(ports.stream.isClosed);
  });
}

test('a server without SASL, or without the password, also ends the session', async () => {
  const without = fakeClient({ sasl });
  await without.ports.pass(0);
  await without.ports.stream.acceptHandshake();
  await answer(without, nextToken(without).xid, null);
  assert.deepEqual(without.states, ['authFailed']);
  const impostor = fakeClient({ sasl });
  await impostor.ports.pass(0);
  await impostor.ports.stream.acceptHandshake();
  await answer(impostor, nextToken(impostor).xid, challenge);
  await answer(impostor, nextToken(impostor).xid, 'rspauth=0123');
  assert.deepEqual(impostor.states, ['authFailed']);
});

test('a missing or malformed SASL reply drops the connection', async () => {
  const wrong: ((client: FakeClient, xid: number) => Promise<void>)[] = [
    (client) => client.ports.pass(9000),
    (client, xid) => answer(client, xid + 1, challenge),
    (client, xid) => answer(client, xid, challenge, ErrorCode.systemError),
    async (client, xid) => {
      client.ports.stream.reply(xid, 0, (writer) => writer.writeInt(1000));
      await turn();
    },
    (client) => client.ports.stream.fail(),
  ];
  for (const act of wrong) {
    const client = fakeClient({ sasl, reconnectJitterMs: 0 }, 'one:1,two:2');
    await client.ports.pass(0);
    await client.ports.stream.acceptHandshake();
    await act(client, nextToken(client).xid);
    assert.equal(client.zk.state.status, 'connecting');
    await client.ports.pass(10);
    assert.equal(client.ports.transport.streams.length, 2, 'the client tries the other server');
    await client.zk.close();
  }
});

test('close() during SASL settles all calls', async () => {
  const client = fakeClient({ sasl });
  const call = outcome(client.zk.exists('/a'));
  await client.ports.pass(0);
  await client.ports.stream.acceptHandshake();
  await client.zk.close();
  assert.equal(await call, 'SessionExpiredError');
});

test('invalid SASL options are rejected without the password in the message', () => {
  for (const wrong of [{ username: '', password: 'hidden' }, { username: 'bob' }]) {
    assert.throws(
      () => fakeClient({ sasl: wrong as typeof sasl }),
      (error) => error instanceof BadArgumentsError && !error.message.includes('hidden'),
    );
  }
});

/** A client in its first Kerberos step, which the test ends. */
async function inKerberosStep() {
  const client = fakeClient({ sasl: { mechanism: 'GSSAPI' } });
  const mechanism = {
    isClosed: false,
    resolve(_step: SaslClientStep) {},
    reject(_error: Error) {},
    step: () =>
      new Promise((resolve, reject) => void Object.assign(mechanism, { resolve, reject })),
    close() {
      mechanism.isClosed = true;
    },
  };
  Object.assign(client.ports, { kerberos: () => mechanism });
  await client.ports.pass(0);
  await client.ports.stream.acceptHandshake();
  return { client, mechanism };
}

test('the last Kerberos token has to be accepted before the client is connected', async () => {
  const { client, mechanism } = await inKerberosStep();
  mechanism.resolve({ token: Buffer.from('choice'), isComplete: true });
  await turn();
  await answer(client, nextToken(client).xid, null, ErrorCode.authFailed);
  assert.deepEqual(client.states, ['authFailed']);
  assert.ok(mechanism.isClosed);
});

test('a lost connection, an early reply or a silent KDC ends only the Kerberos exchange', async () => {
  for (const event of ['loss', 'reply', 'kdc']) {
    const { client, mechanism } = await inKerberosStep();
    if (event === 'loss') await client.ports.stream.fail();
    else if (event === 'reply') await answer(client, 0, 'early');
    else mechanism.reject(new Error('no KDC has answered'));
    mechanism.resolve({ token: null, isComplete: true });
    await turn();
    assert.deepEqual([mechanism.isClosed, client.zk.state.status], [true, 'connecting'], event);
    await client.zk.close();
  }
});
