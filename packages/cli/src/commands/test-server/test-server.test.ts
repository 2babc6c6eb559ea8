import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { createConnection } from 'node:net';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect, type ZooKeeper } from '@meerkat/client';
import type { ControlStatus } from './control-verbs.ts';

const launcher = fileURLToPath(new URL('../../../bin/meerkat.js', import.meta.url));

const repositoryRoot = fileURLToPath(new URL('../../../../../', import.meta.url));

interface Announced {
  readonly connectString: string;
  readonly controlUrl: string;
  readonly pid: number;
}

interface Answer {
  readonly status: number;
  readonly body: ControlStatus & { readonly error?: string };
}

async function start(
  t: TestContext,
  args: readonly string[] = [],
): Promise<{ child: ChildProcess; announced: Announced }> {
  const child = spawn(process.execPath, [launcher, 'test-server', ...args], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  t.after(() => child.kill('SIGKILL'));
  return { child, announced: await firstLine(child.stdout) };
}

async function firstLine(output: Readable): Promise<Announced> {
  const lines = createInterface({ input: output });
  const [line] = (await once(lines, 'line')) as [string];
  return JSON.parse(line) as Announced;
}

async function post(announced: Announced, path: string, body: unknown = {}): Promise<Answer> {
  const sent = typeof body === 'string' ? body : JSON.stringify(body);
  const response = await fetch(`${announced.controlUrl}${path}`, { method: 'POST', body: sent });
  return { status: response.status, body: (await response.json()) as Answer['body'] };
}

async function reach(zk: ZooKeeper, wanted: ZooKeeper['state']['status']): Promise<void> {
  for await (const state of zk.states()) if (state.status === wanted) return;
  assert.equal(zk.state.status, wanted);
}

/** Sends the parts of a four-letter word, each in a write of its own, and returns the answer. */
async function ask(address: string, ...parts: string[]): Promise<string> {
  const socket = createConnection({ port: Number(address.split(':')[1]), host: '127.0.0.1' });
  socket.setNoDelay();
  const answer = text(socket);
  for (const part of parts) await new Promise((resolve) => socket.write(part, resolve));
  return answer;
}

test('a test server answers the four-letter words with its state and its keys', async (t) => {
  const keys = ['tickTime=100', 'zookeeper.maxSessionTimeout=7000', 'jute.maxbuffer=2000'];
  const { announced } = await start(
    t,
    keys.map((key) => `-D${key}`),
  );
  const address = announced.connectString;
  const zk = await connect(address);
  t.after(() => zk.close());
  assert.equal(zk.sessionTimeoutMs, 7000);
  await zk.create('/mine', '', { mode: 'ephemeral' });
  const session = `0x${zk.sessionId.toString(16)}`;
  const answers = {
    ruok: /^imok$/,
    isro: /^rw$/,
    srvr: /^Zookeeper version: 3.*^Connections: 2$.*^Mode: standalone$/ms,
    stat: /^Clients:\n \/127.0.0.1:\d+\[1\]/m,
    mntr: /^zk_ephemerals_count\t1$/m,
    envi: /^zookeeper.version=3\.10\.0-/m,
    conf: RegExp(`^clientPort=${address.split(':')[1]}\n.*^tickTime=100\n.*Timeout=200$`, 'ms'),
    cons: RegExp(`sid=${session}`),
    dump: RegExp(`${session}:\n\t/mine`),
    dirs: /^datadir_size: [1-9]/,
  };
  for (const [word, answer] of Object.entries(answers))
    assert.match(await ask(address, word), answer);
  assert.equal(await ask(address, 'ruok\n'), 'imok');
  assert.equal(await ask(address, 'st', 'mk\0\0\0', '\0\0\0\0\x07'), '7');
  await assert.rejects(zk.create('/large', 'x'.repeat(3000)), /connection|2000/i);
});

test('a paused member answers a word only when it resumes', async (t) => {
  const { announced } = await start(t, ['--members', '3', '--clock', 'manual', '-DsyncLimit=3']);
  const addresses = announced.connectString.split(',');
  const { members } = (await post(announced, '/ready')).body;
  const member = members.findIndex(({ role }) => role === 'leader');
  const address = addresses[member] ?? '';
  assert.match(await ask(address, 'conf'), /^syncLimit=3$/m);
  assert.match(await ask(address, 'srvr'), /^Mode: leader$/m);
  await post(announced, '/pause', { member });
  let isAnswered = false;
  const answer = ask(address, 'ruok').finally(() => {
    isAnswered = true;
  });
  await post(announced, '/advance-time', { ms: 20_000 });
  assert.equal(isAnswered, false);
  await post(announced, '/resume', { member });
  assert.equal(await answer, 'imok');
  await post(announced, '/advance-time', { ms: 20_000 });
  assert.match(await ask(address, 'srvr'), /^Mode: follower$/m);
});

test('a member is controlled over HTTP', async (t) => {
  const { child, announced } = await start(t, ['--session-timeout', '1000..60000']);
  assert.equal(announced.pid, child.pid);
  const options = { retryDelayMs: 1, reconnectJitterMs: 0 };
  const zk = await connect(announced.connectString, options);
  t.after(() => zk.close());
  await zk.create('/a', 'x', { mode: 'container' });

  const killed = await post(announced, '/kill', { member: 0 });
  assert.equal(killed.body.members[0]?.state, 'killed');
  await reach(zk, 'disconnected');
  const restarted = await post(announced, '/restart');
  assert.deepEqual(
    { status: restarted.status, state: restarted.body.members[0]?.state },
    { status: 200, state: 'running' },
  );
  await reach(zk, 'connected');

  assert.equal((await post(announced, '/pause')).body.members[0]?.state, 'paused');
  const held = zk.create('/b');
  assert.equal((await post(announced, '/resume')).status, 200);
  await held;
  await post(announced, '/partition', { groups: [[0], ['clients']] });
  const crossing = zk.create('/c');
  assert.equal((await post(announced, '/heal')).status, 200);
  await crossing;
  const disconnected = reach(zk, 'disconnected');
  await post(announced, '/disconnect-clients');
  await disconnected;
  await reach(zk, 'connected');
  await zk.create('/a/child');
  await zk.delete('/a/child');
  await post(announced, '/advance-time', { ms: 120_000 });
  assert.equal(await zk.exists('/a'), null);

  const { body } = await post(announced, '/heal');
  const id = `0x${zk.sessionId.toString(16)}`;
  assert.deepEqual(body.sessions, [{ id, timeoutMs: 30_000, member: 0 }]);
  assert.deepEqual((await post(announced, '/expire-session', { session: id })).body.sessions, []);
  await reach(zk, 'expired');
  const again = await connect(announced.connectString, options);
  const decimal = again.sessionId.toString();
  assert.equal((await post(announced, '/expire-session', { session: decimal })).status, 200);
  await reach(again, 'expired');

  const ended = once(child, 'exit');
  assert.equal((await post(announced, '/stop')).status, 200);
  assert.deepEqual(await ended, [0, null]);
});

test('invalid requests are rejected with a status and a reason', async (t) => {
  const { announced } = await start(t);
  const cases: [string, unknown, number, RegExp][] = [
    ['/bogus', {}, 404, /Cannot find \/bogus: expected GET \/status or POST to/],
    ['/__proto__', {}, 404, /Cannot find/],
    ['/status', {}, 405, /Cannot POST \/status: use GET/],
    ['/kill', '{', 400, /the body is not JSON/],
    ['/kill', '[]', 400, /the body must be a JSON object/],
    ['/kill', { members: 0 }, 400, /unknown field members, expected member/],
    ['/kill', { member: '0' }, 400, /Cannot handle the request: member is "0", expected the index/],
    ['/kill', { member: 7 }, 409, /Cannot kill a member: the index is 7, expected 0 to/],
    ['/resume', { member: 0, force: true }, 400, /unknown field force/],
    ['/advance-time', {}, 400, /Cannot handle the request: ms is missing/],
    ['/advance-time', { ms: -1 }, 409, /Cannot advance time: ms is -1/],
    ['/partition', { groups: [0] }, 400, /Cannot handle the request: groups is \[0\]/],
    ['/partition', { groups: [[5]] }, 409, /Cannot partition the network: a group has 5/],
    ['/expire-session', { session: 72_057_594_037_927_936 }, 400, /a session id as a string/],
    ['/expire-session', { session: '0x77' }, 409, /Cannot expire session 0x77: it does not exist/],
    ['/kill', `"${'x'.repeat(70_000)}"`, 413, /more than 65536 bytes/],
  ];
  for (const [path, body, status, message] of cases) {
    const answer = await post(announced, path, body);
    assert.equal(answer.status, status, path);
    assert.match(answer.body.error ?? '', message);
  }
  assert.equal((await fetch(`${announced.controlUrl}/kill`)).status, 405);
  for (const headers of [{ Origin: 'http://example.org' }, { Host: 'example.org' }]) {
    const asked = request(`${announced.controlUrl}/status`, { headers });
    asked.end();
    const [response] = (await once(asked, 'response')) as [Readable & { statusCode: number }];
    response.resume();
    assert.equal(response.statusCode, 403);
  }
  assert.equal((await fetch(`${announced.controlUrl}/status`)).status, 200);
});

test('an incomplete body and a target that is no URL do not end a test server', async (t) => {
  const { announced } = await start(t);
  const socket = createConnection(Number(new URL(announced.controlUrl).port), '127.0.0.1');
  socket.end('POST /heal HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{');
  await once(socket.resume(), 'close');
  assert.equal((await post(announced, '//')).status, 404);
  assert.equal((await post(announced, '/heal')).status, 200);
});

test('an ensemble is controlled over HTTP', async (t) => {
  const { announced } = await start(t, ['--members', '3']);
  const zk = await connect(announced.connectString, { retryDelayMs: 1, reconnectJitterMs: 0 });
  t.after(() => zk.close());
  await zk.create('/a', 'x');
  const { members } = (await post(announced, '/ready')).body;
  const leader = members.find(({ role }) => role === 'leader');
  await post(announced, '/kill', { member: leader?.index });
  const after = (await post(announced, '/ready')).body.members;
  assert.deepEqual(after.map(({ role }) => role ?? '').sort(), ['', 'follower', 'leader']);
  await post(announced, '/restart', { member: leader?.index });
  const again = (await post(announced, '/ready')).body.members;
  assert.equal(again[leader?.index ?? -1]?.role, 'follower');
  await zk.connected();
  assert.notEqual(await zk.exists('/a'), null);
});

test('a test server exits when its standard input ends', async (t) => {
  const { child } = await start(t);
  const ended = once(child, 'exit');
  child.stdin?.end();
  assert.deepEqual(await ended, [0, null]);
});

for (const [how, command] of [
  ['its parent', [process.execPath, launcher]],
  ['the parent of npx', ['npx', '--no-install', 'meerkat']],
] as const) {
  test(`a test server exits with ${how}, independent of its standard input`, async (t) => {
    await endsWithParent(t, command);
  });
}

async function endsWithParent(t: TestContext, command: readonly string[]): Promise<void> {
  const [file, ...args] = [...command, 'test-server'].map((word) => JSON.stringify(word));
  const start = `require('node:child_process').spawn(${file}, [${args.join(', ')}],
    { stdio: ['ignore', 'inherit', 'inherit'], shell: process.platform === 'win32' })`;
  const parent = spawn(process.execPath, ['-e', start], {
    cwd: repositoryRoot,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  t.after(() => parent.kill('SIGKILL'));
  const output = parent.stdout;
  const { pid } = await firstLine(output);
  assert.notEqual(pid, parent.pid);
  const ended = once(output, 'close');
  parent.kill('SIGKILL');
  // The pipe is closed when the last process that writes to it has exited.
  await ended;
}

test('a test server exits with the process of --parent', async (t) => {
  const other = spawn(process.execPath, ['-e', 'process.stdin.resume()']);
  t.after(() => other.kill('SIGKILL'));
  const { child } = await start(t, ['--parent', String(other.pid)]);
  const ended = once(child, 'exit');
  other.kill('SIGKILL');
  assert.deepEqual(await ended, [0, null]);
});

test('a test server rejects invalid options', async () => {
  const cases: [readonly string[], RegExp][] = [
    [['--members', '10'], /Cannot start an ensemble: members is 10/],
    [['--members', 'x'], /Expected a whole number/],
    [['--session-timeout', '5'], /Expected two numbers in ms/],
    [['--clock', 'fast'], /Allowed choices are real, manual/],
    [['--port', '65535', '--members', '3'], /the port is 65535, expected at most 65533/],
    [['-Dticktime=5'], /ticktime is an unknown key; write tickTime/],
  ];
  for (const [args, message] of cases) {
    const child = spawn(process.execPath, [launcher, 'test-server', ...args]);
    let said = '';
    child.stderr.on('data', (piece) => {
      said += String(piece);
    });
    const [code] = (await once(child, 'close')) as [number];
    assert.equal(code, 1);
    assert.match(said, message);
  }
});
