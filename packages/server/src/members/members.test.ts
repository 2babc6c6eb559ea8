import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { askMember } from './ask-member.ts';
import { compareSettings } from './compare-settings.ts';
import type { MemberFacts } from './member-facts.ts';
import { memberPlaces } from './member-places.ts';
import { MemberProbe } from './member-probe.ts';
import { parseCommands, parseSrvr } from './member-report.ts';
import { factsOf } from './testing/member-facts.ts';

const follower = 'Zxid: 0x5\nMode: follower\n';

/** Starts a member with a fixed answer, or a silent one. The test controls timeouts. */
async function memberWith(t: TestContext, answer: string | null): Promise<number> {
  const server = createServer((socket) => {
    socket.on('error', () => {}).on('data', () => answer !== null && socket.end(answer));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  t.mock.timers.enable({ apis: ['setTimeout'] });
  return (server.address() as AddressInfo).port;
}

/** The states of members 2 and 3, which have the same client address. */
async function statesAt(port: number, changes: Partial<MemberFacts> = {}): Promise<string[]> {
  const facts = factsOf(['a:1:2', `b:1:2;127.0.0.1:${port}`, `c:1:2;localhost:${port}`], changes);
  const probe = new MemberProbe(facts, { ports: [], commandPath: '/commands' });
  const states = [];
  for (const place of memberPlaces(facts).slice(1)) states.push((await probe.ask(place)).state);
  return states;
}

test('a client port is assumed only for a member with a host of its own', () => {
  const facts = factsOf(['a:1:2', 'a:3:4', 'b.example:1:2', 'a:5:6;2184', '10.0.0.5:1:2;;2281']);
  assert.deepEqual(
    memberPlaces(facts).map(
      ({ name, client }) => `${name} ${client && `${client.host}:${client.port}`}`,
    ),
    ['server.1 a:2181', 'server.2 null', 'b b.example:2181', 'server.4 a:2184', '10.0.0.5 null'],
  );
});

test('one server does not count as two members, nor this server as another', async (t) => {
  const port = await memberWith(t, follower);
  assert.deepEqual(await statesAt(port), ['follower', 'unknown']);
  assert.deepEqual(await statesAt(port, { clientPort: port }), ['unknown', 'unknown']);
});

test('a server with another id does not count', async (t) => {
  const port = await memberWith(t, `${follower}zk_meerkat_server_id\t7\n`);
  assert.deepEqual(await statesAt(port), ['unknown', 'unknown']);
});

test('a server that names its id counts at an address that might be the own one', async (t) => {
  const port = await memberWith(t, `${follower}zk_meerkat_server_id\t2\n`);
  assert.deepEqual(await statesAt(port, { clientPort: port }), ['follower', 'unknown']);
});

test('a silent member has no answer', async (t) => {
  const answer = askMember({ host: '127.0.0.1', port: await memberWith(t, null) }, 'srvr');
  t.mock.timers.tick(1000);
  assert.equal(await answer, null);
});

test('an answer that is too long is dropped', async (t) => {
  const port = await memberWith(t, follower);
  assert.equal(await askMember({ host: '127.0.0.1', port }, 'srvr', { bytesMax: 10 }), null);
});

test('garbage and incomplete answers are no report', () => {
  const json = [
    'null',
    '[]',
    '{"server_stats":{"server_state":"leader","last_processed_zxid":null}}',
  ];
  for (const text of [
    '',
    'Mode: leader\n',
    'Zxid: 0xzz\nMode: leader',
    'Zxid: 0x1\nMode: foll',
    ...json,
  ]) {
    assert.equal(parseSrvr(text).state, 'unreachable');
    assert.equal(parseCommands(`HTTP/1.1 200 OK\r\n\r\n${text}`, text).state, 'unreachable');
  }
});

test('settings differ only if they should be equal, among the members that have answered', () => {
  const answers = [
    'tickTime=2000\nsyncLimit=5\nserverId=1\nserver.3=c:1:2',
    'tickTime=3000\nsyncLimit=5\nserverId=2',
    'conf is not executed because it is not in the whitelist.\n',
    '',
  ];
  const { members, settings } = compareSettings(
    answers.map((conf, id) => ({ id, name: '', conf })),
  );
  assert.deepEqual(
    members.map(({ answer }) => answer),
    ['settings', 'settings', 'refused', 'none'],
  );
  assert.deepEqual(
    settings.flatMap(({ key, differs }) => (differs ? key : [])),
    ['tickTime', 'server.3'],
  );
});
