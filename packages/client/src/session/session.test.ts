import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JuteWriter, OpCode, readSetWatches, readSetWatches2 } from '@meerkat/protocol';
import {
  AuthFailedError,
  ConnectionLossError,
  ConnectionTimeoutError,
  ProtocolError,
  SessionExpiredError,
} from '../base/errors.ts';
import {
  connectedClient,
  type FakeClient,
  fakeClient,
  outcome,
  stateOf,
} from '../testing/fake-client.ts';
import { type FakeStream, frame, turn, writeTestStat } from '../testing/fake-ports.ts';

test('the handshake requests a new session, and earlier calls wait for it', async () => {
  const { zk, ports, states } = fakeClient({ canBeReadOnly: true });
  const exists = zk.exists('/a');
  await ports.pass(0);
  assert.equal(zk.state.status, 'connecting');
  const request = await ports.stream.acceptHandshake({ timeoutMs: 6000 });
  assert.equal(request.timeOut, 9000);
  assert.equal(request.sessionIdHi, 0);
  assert.equal(request.sessionIdLo, 0);
  assert.deepEqual([...(request.passwd ?? [])], new Array(16).fill(0));
  assert.equal(request.readOnly, true);
  assert.deepEqual(zk.state, {
    status: 'connected',
    sessionId: 0x1234_0000_0000_5678n,
    sessionTimeoutMs: 6000,
    server: 'one:1',
    resumed: false,
  });
  const seen = ports.stream.next();
  assert.equal(seen.opcode, OpCode.exists);
  ports.stream.reply(seen.xid, -101);
  assert.equal(await exists, null);
  assert.deepEqual(states, ['connected']);
});

test('requests of one turn leave in one write and are answered in order', async () => {
  const { zk, stream } = await connectedClient();
  const before = stream.writes.length;
  const calls = ['/a', '/b', '/c'].map((path) => zk.getChildren(path));
  await turn();
  assert.equal(stream.writes.length, before + 1);
  const replies = new JuteWriter();
  for (let i = 0; i < 3; i++) {
    const { xid, reader } = stream.next();
    const path = reader.readString();
    const bytes = frame((writer) => {
      writer.writeInt(xid);
      writer.writeLongFromDouble(9);
      writer.writeInt(0);
      writer.writeInt(1);
      writer.writeString(`child of ${path}`);
    });
    replies.writeBytes(bytes, 0, bytes.length);
  }
  stream.sendBytes(replies.toBytes());
  assert.deepEqual((await Promise.all(calls)).flat(), [
    'child of /a',
    'child of /b',
    'child of /c',
  ]);
  assert.equal(zk.lastZxid, 9n);
});

test('a reply out of order drops the connection, and each pending call fails once', async () => {
  const { zk, stream, states } = await connectedClient();
  const calls = [zk.exists('/a'), zk.exists('/b')];
  await turn();
  stream.reply(2, -101);
  const errors = await Promise.all(
    calls.map((call) =>
      call.then(
        () => null,
        (error: unknown) => error,
      ),
    ),
  );
  for (const error of errors) {
    assert.ok(error instanceof ConnectionLossError);
    assert.ok(error.cause instanceof ProtocolError);
    assert.equal(error.mayHaveHappened, true);
  }
  assert.ok(stream.isClosed);
  assert.deepEqual(states, ['connected', 'disconnected']);
});

for (const [name, send] of [
  ['a reply that nothing asked for', frame((w) => [5, 0, 0, 0].forEach((n) => w.writeInt(n)))],
  ['a frame that is too long', Uint8Array.of(0x7f, 0, 0, 0)],
  ['a negative length', Uint8Array.of(0xff, 0xff, 0xff, 0xff)],
  ['a frame that is too short', frame((w) => w.writeInt(1))],
  ['an event that is cut short', frame((w) => [-1, 0, 0, 0, 1].forEach((n) => w.writeInt(n)))],
] as const) {
  test(`${name} drops the connection`, async () => {
    const { zk, stream } = await connectedClient();
    stream.sendBytes(send);
    assert.ok(stream.isClosed);
    assert.equal(zk.state.status, 'disconnected');
  });
}

test('a malformed record fails its call and drops the connection', async () => {
  const { zk, stream } = await connectedClient();
  const calls = [zk.getData('/a'), zk.getData('/b')];
  await turn();
  stream.reply(stream.next().xid, 0, (writer) => writer.writeInt(1000));
  assert.deepEqual(await Promise.all(calls.map(outcome)), [
    'ConnectionLossError',
    'ConnectionLossError',
  ]);
  assert.ok(stream.isClosed);
});

test('a lost connection fails the calls in flight, and the session resumes', async () => {
  const { zk, ports, stream, states } = await connectedClient({ reconnectJitterMs: 500 });
  const lost = outcome(zk.getData('/a'));
  await turn();
  ports.randoms.push(300);
  await stream.fail();
  assert.equal(await lost, 'ConnectionLossError');
  const waiting = zk.exists('/b');
  await ports.pass(299);
  assert.equal(ports.transport.streams.length, 1);
  await ports.pass(1);
  assert.equal(ports.transport.streams.length, 2);
  const request = await ports.stream.acceptHandshake();
  assert.equal(request.sessionIdHi, 0x1234_0000);
  assert.equal(request.sessionIdLo, 0x5678);
  assert.deepEqual([...(request.passwd ?? [])], new Array(16).fill(7));
  assert.ok(zk.state.status === 'connected' && zk.state.resumed);
  ports.stream.reply(ports.stream.next().xid, -101);
  assert.equal(await waiting, null);
  assert.deepEqual(states, ['connected', 'disconnected', 'connected']);
});

test('a call waits until all servers have failed', async () => {
  const { zk, ports } = fakeClient({ retryDelayMs: 700 }, 'one:1,two:2');
  const failed = zk.exists('/a').then(
    () => null,
    (reason: unknown) => reason,
  );
  await ports.pass(0);
  await ports.stream.fail(new Error('refused'));
  await ports.pass(0);
  assert.equal(ports.transport.streams.length, 2);
  assert.equal(zk.waiting, 1);
  await ports.stream.fail(new Error('refused too'));
  const error = await failed;
  assert.ok(error instanceof ConnectionLossError);
  assert.equal((error.cause as Error).message, 'refused too');
  assert.equal(error.mayHaveHappened, false);
  assert.match(error.message, /^Cannot look for \/a: CONNECTIONLOSS, the request was not sent/);
  assert.equal(zk.lastDialError?.message, 'refused too');
  await ports.pass(699);
  assert.equal(ports.transport.streams.length, 2);
  await ports.pass(1);
  assert.equal(ports.transport.streams.length, 3);
});

test('a connection attempt times out during the dial and during the handshake', async () => {
  const { ports } = fakeClient({}, 'one:1,two:2,three:3');
  await ports.pass(0);
  await ports.pass(2999);
  assert.equal(ports.transport.streams.length, 1);
  await ports.pass(1);
  assert.ok(ports.transport.streams[0]?.isClosed);
  assert.equal(ports.transport.streams.length, 2);
});

test('an idle client sends pings, and drops a silent server after 2/3 of the timeout', async () => {
  const { zk, ports, stream } = await connectedClient();
  await ports.pass(1999);
  assert.equal(stream.unseen, 0);
  await ports.pass(1);
  const ping = stream.next();
  assert.deepEqual([ping.xid, ping.opcode], [-2, OpCode.ping]);
  stream.reply(-2);
  await ports.pass(2000);
  assert.equal(stream.next().xid, -2);
  await ports.pass(2000);
  await ports.pass(1999);
  assert.equal(zk.state.status, 'connected');
  await ports.pass(1);
  const state = stateOf(zk);
  assert.ok(state.status === 'disconnected' && state.cause instanceof ConnectionTimeoutError);
});

test('after a pause of its process, the client handles received messages before it checks timeouts', async () => {
  const { zk, ports, stream } = await connectedClient();
  ports.clock.skipTo(ports.clock.nowMs() + 6500);
  ports.clock.fireNext(ports.clock.nowMs());
  assert.equal(zk.state.status, 'connected');
  stream.reply(-2);
  await ports.pass(10);
  assert.equal(zk.state.status, 'connected');
});

test('after a pause of an hour, the client asks a server whether its session is alive', async () => {
  const { zk, ports, states } = await connectedClient();
  ports.clock.skipTo(ports.clock.nowMs() + 3_600_000);
  await ports.pass(10);
  assert.equal(zk.state.status, 'disconnected');
  await ports.stream.acceptHandshake();
  assert.deepEqual(states, ['connected', 'disconnected', 'connected']);
});

test('the session expires after 4/3 of its timeout without a message', async () => {
  const { zk, ports, stream, states } = await connectedClient({ retryDelayMs: 100_000 });
  const events: string[] = [];
  const watched = zk.exists('/a', { watch: (event) => events.push(event.type) });
  await turn();
  stream.reply(stream.next().xid, -101);
  await watched;
  await stream.fail();
  await ports.pass(0);
  await ports.stream.fail();
  const waiting = outcome(zk.exists('/b'));
  await ports.pass(11_999);
  assert.equal(zk.state.status, 'disconnected');
  await ports.pass(1);
  assert.deepEqual(zk.state, { status: 'expired', by: 'client' });
  assert.equal(await waiting, 'SessionExpiredError');
  assert.equal(await outcome(zk.exists('/c')), 'SessionExpiredError');
  assert.deepEqual(events, ['sessionEnded']);
  assert.deepEqual(states, ['connected', 'disconnected', 'expired']);
  assert.equal(ports.clock.pending, 0);
});

for (const [name, accept] of Object.entries<(stream: FakeStream) => void>({
  'the handshake of the session': (stream) => stream.open(),
  'the TLS handshake': (stream) => stream.acceptTcp(),
})) {
  /** Returns a client whose server has accepted connections for ten session timeouts. */
  const waitingClient = async (): Promise<FakeClient> => {
    const client = await connectedClient({ retryDelayMs: 0, reconnectJitterMs: 0 });
    const { ports } = client;
    for (let i = 0; i < 18; i++) {
      await ports.stream.fail();
      await ports.pass(0);
      accept(ports.stream);
      await ports.pass(5000);
    }
    return client;
  };

  test(`the session outlasts a server that accepts connections but leaves ${name} unanswered`, async () => {
    const { zk, ports, states } = await waitingClient();
    assert.equal(zk.sinceContactMs, 90_000, 'a connection confirms no lease');
    await ports.stream.acceptHandshake();
    assert.deepEqual(states, ['connected', 'disconnected', 'connected']);
  });

  test(`the session expires 4/3 of its timeout after the last connection that waited for ${name}`, async () => {
    const { zk, ports } = await waitingClient();
    await ports.pass(6999);
    assert.equal(zk.state.status, 'disconnected');
    await ports.pass(1);
    assert.deepEqual(zk.state, { status: 'expired', by: 'client' });
  });
}

test('the session has expired when a server does not know it', async () => {
  const { zk, ports, stream } = await connectedClient();
  await stream.fail();
  const waiting = outcome(zk.exists('/b'));
  await ports.pass(0);
  await ports.stream.acceptHandshake({ timeoutMs: 0, sessionId: 0n });
  assert.deepEqual(zk.state, { status: 'expired', by: 'server' });
  assert.equal(await waiting, 'SessionExpiredError');
  await zk.close();
});

test('the session has expired when a server replaces it, and the new session is closed', async () => {
  const { zk, ports, stream } = await connectedClient();
  const waiting = outcome(zk.exists('/b'));
  await stream.fail();
  await ports.pass(0);
  await ports.stream.acceptHandshake({ sessionId: 99n });
  assert.deepEqual(zk.state, { status: 'expired', by: 'server' });
  assert.equal(await waiting, 'ConnectionLossError');
  assert.equal(ports.stream.next().opcode, OpCode.closeSession);
  assert.ok(ports.stream.isClosed);
  assert.notEqual(zk.sessionId, 99n);
});

test('a session from the options has expired when a server replaces it', async () => {
  const session = { id: 7n, password: new Uint8Array(16) };
  const { zk, ports } = fakeClient({ session });
  await ports.pass(0);
  await ports.stream.acceptHandshake({ sessionId: 99n });
  assert.equal(zk.state.status, 'expired');
});

test('the client leaves a read-only server that replaces the session, which may be alive', async () => {
  const { zk, ports, stream } = await connectedClient({ canBeReadOnly: true }, 'one:1,two:2');
  const id = zk.sessionId;
  await stream.fail();
  await ports.pass(0);
  await ports.stream.acceptHandshake({ sessionId: 99n, readOnly: true });
  assert.equal(ports.stream.next().opcode, OpCode.closeSession);
  assert.equal(zk.state.status, 'disconnected');
  await ports.pass(1000);
  await ports.stream.acceptHandshake({ sessionId: id });
  assert.equal(zk.state.status, 'connected');
});

test('a session moves from one client to the next', async () => {
  const first = await connectedClient();
  const session = first.zk.session;
  assert.ok(session !== null);
  await first.zk.close({ keepSession: true });
  assert.ok(first.stream.isClosed);
  assert.equal(first.stream.unseen, 0);
  const second = fakeClient({ session });
  await second.ports.pass(0);
  const request = await second.ports.stream.acceptHandshake();
  assert.equal(request.sessionIdLo, 0x5678);
  assert.ok(second.zk.state.status === 'connected' && second.zk.state.resumed);
});

test('close() closes the session after the earlier calls', async () => {
  const { zk, stream, states } = await connectedClient();
  const call = zk.exists('/a');
  const closed = zk.close();
  assert.equal(await outcome(zk.exists('/late')), 'SessionExpiredError');
  await turn();
  stream.reply(stream.next().xid, -101);
  const close = stream.next();
  assert.equal(close.opcode, OpCode.closeSession);
  assert.equal(await call, null);
  stream.reply(close.xid);
  await closed;
  await zk.close();
  assert.ok(stream.isClosed);
  assert.deepEqual(states, ['connected', 'closed']);
});

test('close() does not wait for an unreachable server', async () => {
  const { zk, stream } = await connectedClient();
  const closed = zk.close();
  await turn();
  await stream.fail();
  await closed;
  assert.equal(zk.state.status, 'closed');
  const other = fakeClient();
  await other.zk.close();
  assert.equal(other.ports.clock.pending, 0);
});

test('credentials are sent first on every connection, and a rejection ends the session', async () => {
  const { zk, ports, stream } = await connectedClient({
    auth: [{ scheme: 'digest', auth: 'a:b' }],
  });
  const added = zk.addAuth('digest', 'c:d');
  await turn();
  assert.deepEqual([stream.next().xid, stream.next().xid], [-4, -4]);
  stream.reply(-4);
  stream.reply(-4);
  await added;
  await stream.fail();
  const waiting = outcome(zk.exists('/a'));
  await ports.pass(0);
  await ports.stream.acceptHandshake();
  const auth = ports.stream.next();
  assert.deepEqual([auth.xid, auth.opcode, auth.reader.readInt()], [-4, OpCode.auth, 0]);
  assert.equal(auth.reader.readString(), 'digest');
  assert.equal(Buffer.from(auth.reader.readBuffer() ?? []).toString(), 'a:b');
  ports.stream.next();
  assert.equal(ports.stream.next().opcode, OpCode.exists);
  const refused = assert.rejects(zk.addAuth('nope', ''), AuthFailedError);
  ports.stream.reply(-4);
  ports.stream.reply(-4);
  ports.stream.reply(-4, -115);
  assert.equal(await waiting, 'AuthFailedError');
  await refused;
  assert.equal(zk.state.status, 'authFailed');
});

test('watches are set again on a new connection, with setWatches if it is sufficient', async () => {
  const { zk, ports, stream } = await connectedClient({ setWatchesBytesMax: 6 }, 'one:1/app');
  const watch = (): void => {};
  const set = [
    zk.getData('/a', { watch }),
    zk.exists('/b', { watch }),
    zk.getChildren('/c', { watch }),
  ];
  const persistent = zk.addWatch('/d', watch, { mode: 'persistent' });
  await turn();
  stream.reply(
    stream.next().xid,
    0,
    (writer) => {
      writer.writeBuffer(null);
      writeTestStat(writer);
    },
    20,
  );
  stream.reply(stream.next().xid, -101, () => {}, 21);
  stream.reply(stream.next().xid, 0, (writer) => writer.writeInt(0), 22);
  stream.reply(stream.next().xid, 0, () => {}, 23);
  await Promise.all([...set, persistent]);
  await stream.fail();
  await ports.pass(0);
  const request = await ports.stream.acceptHandshake();
  assert.equal(request.lastZxidSeen, 23);
  const newer = ports.stream.next();
  assert.equal(newer.opcode, OpCode.setWatches2);
  assert.deepEqual(readSetWatches2(newer.reader).persistentWatches, ['/app/d']);
  const older = ports.stream.next();
  assert.deepEqual([older.xid, older.opcode], [-8, OpCode.setWatches]);
  assert.deepEqual(readSetWatches(older.reader), {
    relativeZxid: 23,
    dataWatches: ['/app/a'],
    existWatches: [],
    childWatches: [],
  });
  assert.deepEqual(readSetWatches(ports.stream.next().reader).existWatches, ['/app/b']);
  assert.deepEqual(readSetWatches(ports.stream.next().reader).childWatches, ['/app/c']);
});

test('a watch event is delivered between the replies before and after it', async () => {
  const { zk, stream } = await connectedClient({}, 'one:1/app');
  const events: string[] = [];
  const watched = zk.getChildren('/a', {
    watch: (event) => events.push(`${event.type} ${event.path} ${event.zxid}`),
  });
  const before = zk.getChildren('/b').then(() => events.push('before'));
  const after = zk.getChildren('/c').then(() => events.push('after'));
  await turn();
  stream.reply(1, 0, (writer) => writer.writeInt(0));
  stream.reply(2, 0, (writer) => writer.writeInt(0));
  stream.notify(4, '/app/a', 30);
  stream.reply(3, 0, (writer) => writer.writeInt(0));
  await Promise.all([watched, before, after]);
  assert.deepEqual(events, ['before', 'nodeChildrenChanged /a 30', 'after']);
});

test('an error of a watcher affects neither other watchers nor the client', async () => {
  const errors: unknown[] = [];
  const { zk, stream } = await connectedClient({ onListenerError: (error) => errors.push(error) });
  const events: string[] = [];
  const calls = [
    zk.exists('/a', {
      watch: () => {
        throw new Error('mine');
      },
    }),
    zk.exists('/a', { watch: (event) => events.push(event.type) }),
  ];
  await turn();
  stream.reply(1, -101);
  stream.reply(2, -101);
  await Promise.all(calls);
  stream.notify(1, '/a');
  await turn();
  assert.deepEqual(events, ['nodeCreated']);
  assert.equal(errors.length, 1);
  assert.equal(zk.state.status, 'connected');
});

test('a read-only client looks for a read-write server', async () => {
  const { zk, ports, stream } = await connectedClient({ canBeReadOnly: true }, 'one:1,two:2', {
    readOnly: true,
  });
  assert.equal(zk.state.status, 'connectedReadOnly');
  await ports.pass(100);
  const probe = ports.stream;
  assert.notEqual(probe, stream);
  probe.drained();
  await probe.fail();
  await ports.pass(200);
  const second = ports.stream;
  assert.notEqual(second, probe);
  second.sendBytes(Buffer.from('rw\n'));
  assert.equal(zk.state.status, 'disconnected');
  await ports.pass(0);
  assert.deepEqual(ports.stream.server, second.server);
  const request = await ports.stream.acceptHandshake({ sessionId: 5n });
  assert.equal(request.sessionIdLo, 0);
  const state = stateOf(zk);
  assert.ok(state.status === 'connected' && !state.resumed);
});

test('the numbers of calls in flight and of waiting calls are limited', async () => {
  const { zk, stream } = await connectedClient({ inFlightRequestsMax: 2, waitingRequestsMax: 2 });
  const calls = [1, 2, 3, 4, 5].map((i) => outcome(zk.exists(`/${i}`)));
  await turn();
  assert.equal(stream.unseen, 2);
  assert.deepEqual([zk.inFlight, zk.waiting], [2, 2]);
  assert.equal(await calls[4], 'RequestQueueFullError');
  let capacity = false;
  const roomy = zk.capacity().then(() => {
    capacity = true;
  });
  for (let xid = 1; xid <= 4; xid++) {
    await turn();
    assert.equal(capacity, xid === 4);
    stream.reply(xid, -101);
  }
  await roomy;
  assert.deepEqual(await Promise.all(calls.slice(0, 4)), [null, null, null, null]);
});

test('requests wait while the socket accepts no bytes', async () => {
  const { zk, stream } = await connectedClient({ unsentBytesMax: 100 });
  stream.unsentBytes = 100;
  const call = zk.exists('/a');
  await turn();
  assert.equal(stream.unseen, 0);
  stream.drained();
  await turn();
  stream.reply(stream.next().xid, -101);
  assert.equal(await call, null);
});

test('an aborted call keeps its place in the order of replies', async () => {
  const { zk, ports, stream } = await connectedClient({ requestTimeoutMs: 1500 });
  const abort = new AbortController();
  const events: string[] = [];
  const aborted = zk.exists('/a', {
    signal: abort.signal,
    watch: (event) => events.push(event.type),
  });
  const timed = outcome(zk.exists('/b', { timeoutMs: 500 }));
  const patient = zk.exists('/c');
  await turn();
  abort.abort(new Error('no longer needed'));
  await assert.rejects(aborted, /no longer needed/);
  await ports.pass(500);
  assert.equal(await timed, 'RequestTimeoutError');
  for (const xid of [1, 2]) stream.reply(xid, -101);
  stream.reply(3, -101);
  assert.equal(await patient, null);
  stream.notify(1, '/a');
  await turn();
  assert.deepEqual(events, []);
  await assert.rejects(zk.exists('/a', { signal: abort.signal }), /no longer needed/);
  const waiting = outcome(zk.exists('/d'));
  await ports.pass(1500);
  assert.equal(await waiting, 'RequestTimeoutError');
});

test('a call that is aborted while it waits is never sent', async () => {
  const { zk, ports } = fakeClient();
  const abort = new AbortController();
  const call = zk.create('/a', '', { signal: abort.signal });
  abort.abort();
  await assert.rejects(call, { name: 'AbortError' });
  await ports.pass(0);
  await ports.stream.acceptHandshake();
  assert.equal(ports.stream.unseen, 0);
});

test('states() yields the current state and each later one, and ends after a final one', async () => {
  const { zk, ports, stream } = await connectedClient();
  const seen: string[] = [];
  const reading = (async () => {
    for await (const state of zk.states()) seen.push(state.status);
  })();
  await turn();
  await stream.fail();
  await ports.pass(0);
  await ports.stream.acceptHandshake();
  await zk.close({ keepSession: true });
  await reading;
  assert.deepEqual(seen, ['connected', 'disconnected', 'connected', 'closed']);
});

test('connected() reports the reason of a timeout', async () => {
  const { zk, ports } = fakeClient();
  const waiting = zk.connected({ timeoutMs: 50 });
  await ports.pass(0);
  await ports.stream.fail(new Error('refused'));
  const failed = assert.rejects(waiting, (error: unknown) => {
    assert.ok(error instanceof ConnectionLossError);
    assert.match(error.message, /refused/);
    return true;
  });
  await ports.pass(50);
  await failed;
  await zk.close();
  await assert.rejects(zk.connected(), SessionExpiredError);
});
