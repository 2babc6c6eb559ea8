import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  defaultReplicaConfig,
  formatRules,
  parseRules,
  type Rule,
  rulesPath,
  rulesRoot,
} from '@meerkat/engine';
import { ErrorCode, OpCode, Secret, utf8 } from '@meerkat/protocol';
import { ScriptedClient, type ScriptedConnection, saslStepMs } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { ClusterConnection } from '../members/cluster-connection.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { removeRecursive, tryRemove } from '../model/keeper-operations.ts';
import {
  acl,
  auth,
  create,
  ephemeral,
  exists,
  getData,
  multi,
  multiErrors,
  onPathWith,
  raise,
  reconfig,
  remove,
  sasl,
  setAcl,
  setData,
  setWatches,
} from '../model/operations.ts';
import { credentials, digestId } from '../model/random-requests.ts';

// `model/model.test.ts` checks each operation of a confined client.

type Client = ScriptedClient<ScriptedConnection>;

const { ok, noAuth, noNode, badArguments } = ErrorCode;
const digestAuth = { ...defaultReplicaConfig.digestAuth, superDigest: new Secret(digestId) };
const address = '10.0.0.1';
const client = `ip:${address}`;

function signIn<C extends Client>(connection: C, password = credentials): C {
  connection.call(...auth('digest', password), -4);
  connection.take();
  return connection;
}

function store(superuser: Client, ...rules: Rule[]): void {
  superuser.call(...create(rulesRoot));
  superuser.call(...create(rulesPath, { data: formatRules([]) }));
  assert.equal(superuser.call(...setData(rulesPath, formatRules(rules))).err, ok);
}

function start(...rules: Rule[]) {
  const access = { ...defaultReplicaConfig.access, saslEnabled: true };
  const config = { digestAuth, access, keeperExtensions: true };
  const server = new InProcessServer({ config }).start();
  const open = (from = address, session: Client['session'] = null): ScriptedClient => {
    const opened = ScriptedClient.open(server, { timeOut: 8000, session }, from);
    opened.take();
    return opened;
  };
  const superuser = signIn(ScriptedClient.open(server, { timeOut: 40_000 }, '10.0.9.9'));
  store(superuser, ...rules);
  return { server, open, superuser };
}

test('only a superuser changes the znodes of the rules, whatever their ACLs are', () => {
  const { open, superuser } = start();
  const other = open();
  const writes = [
    setData(rulesPath, formatRules([])),
    setAcl(rulesPath, acl('world', 'anyone')),
    remove(rulesPath),
    tryRemove(rulesPath),
    removeRecursive(rulesRoot),
    create(`${rulesRoot}/other`),
  ];
  assert.deepEqual(
    writes.map((write) => other.call(...write).err),
    writes.map(() => noAuth),
  );
  assert.equal(superuser.call(...removeRecursive(rulesRoot)).err, ok);
  assert.equal(other.call(...create(rulesRoot)).err, noAuth);
  assert.equal(other.call(...create(`${rulesRoot}2`)).err, ok);
});

const invalidTables: readonly (readonly [text: string, problem: RegExp])[] = [
  ['', /not JSON/],
  ['{"format":2,"rules":[]}', /format 2/],
  ['{"format":1}', /expected a list/],
  ...(
    [
      [null, /the client is undefined/],
      [{ kind: 'block', client: '10.0.0.1' }, /expected ip:/],
      [{ kind: 'block', client: 'ip:10.0.0.300' }, /expected ip:/],
      [{ kind: 'block', client: 'digest:ann:hash' }, /expected ip:/],
      [{ kind: 'ban', client }, /expected block, limit or confine/],
      [{ kind: 'block', client, write: [] }, /has no field "write"/],
      [{ kind: 'limit', client }, /a positive number/],
      [{ kind: 'limit', client, requestsPerSecond: 0 }, /a positive number/],
      [{ kind: 'confine', client, write: ['/a/'], read: [] }, /paths of znodes/],
    ] as const
  ).map(([rule, problem]) => [JSON.stringify({ format: 1, rules: [rule] }), problem] as const),
];

test('an invalid table is refused, and the rules stay', () => {
  const { open, superuser } = start({ kind: 'confine', client, write: ['/a'], read: [] });
  for (const [text, problem] of invalidTables) {
    assert.match(parseRules(utf8(text)).problem ?? '', problem);
    assert.equal(superuser.call(...setData(rulesPath, text)).err, badArguments, text);
  }
  assert.equal(open().call(...create('/b')).err, noAuth);
});

test('the valid rules of a table hold beside an invalid one, which ZooKeeper may have accepted', () => {
  const rule = { kind: 'block', client };
  const { rules, problem } = parseRules(utf8(JSON.stringify({ format: 1, rules: [{}, rule] })));
  assert.deepEqual(rules, [rule]);
  assert.match(problem ?? '', /the client is undefined/);
});

test('a block closes connections and refuses new ones until its end', () => {
  const { server, open, superuser } = start();
  const [blocked, neighbour] = [open(), open('10.0.1.1')];
  store(superuser, {
    kind: 'block',
    client: 'ip:10.0.0.0/24',
    untilMs: server.clock.wallMs() + 3000,
  });
  assert.deepEqual([blocked.isClosed, neighbour.isClosed], [true, false]);
  for (const attempt of [open(), open(), open()]) {
    if (!attempt.isClosed) attempt.send(...exists('/'));
    server.settle();
    assert.deepEqual([attempt.isClosed, attempt.takeSummary()], [true, []]);
  }
  server.advance(3000);
  assert.equal(open(address, blocked.session).call(...exists('/')).err, ok);
});

test('an idle client at a blocked address cannot keep its lock by connecting again', () => {
  const { server, open, superuser } = start();
  const holder = open();
  holder.call(...ephemeral('/lock'));
  store(superuser, { kind: 'block', client, untilMs: server.clock.wallMs() + 2000 });
  const again = open(address, holder.session);
  server.advance(1100);
  assert.ok(again.isClosed);
  assert.equal(superuser.call(...exists('/lock')).err, noNode);
});

test('a superuser that resumes its session from a blocked address keeps its lock', () => {
  const { server, open, superuser } = start();
  const holder = signIn(open());
  holder.call(...ephemeral('/lock'));
  store(superuser, { kind: 'block', client });
  holder.disconnect();
  const again = open(address, holder.session);
  server.advance(900);
  signIn(again);
  server.advance(2000);
  assert.equal(again.call(...exists('/lock')).err, ok);
});

for (const blocked of [client, 'x509:CN=ann']) {
  test(`among certificates, a block of ${blocked} ends its session and opens no other`, () => {
    const access = { ...defaultReplicaConfig.access, x509Enabled: true, x509Superuser: 'CN=admin' };
    const server = new InProcessServer({ config: { access } }).start();
    const open = (name: string, from: string, session: Client['session'] = null) => {
      const port = {
        connect: () => server.network.connect(from, [{ scheme: 'x509', id: `CN=${name}` }]),
        settle: () => server.settle(),
        advance: (ms: number) => server.advance(ms),
      };
      return ScriptedClient.open(port, { session, timeOut: 40_000 });
    };
    const [superuser, holder] = [open('admin', address), open('ann', address)];
    const neighbour = open('bob', '10.0.0.2');
    holder.call(...ephemeral('/lock'));
    neighbour.call(...ephemeral('/other'));
    store(superuser, { kind: 'block', client: blocked });
    const again = open('ann', address, holder.session);
    assert.ok(again.isClosed && open('ann', address).isClosed);
    assert.equal(again.session?.timeOut, 0);
    assert.equal(superuser.call(...exists('/lock')).err, noNode);
    neighbour.disconnect();
    assert.equal(open('bob', '10.0.0.2', neighbour.session).call(...exists('/other')).err, ok);
    assert.equal(server.replica.state.sessions.count, 2);
  });
}

test('a block ends a session at whichever member its client comes back', () => {
  const cluster = new ScriptedCluster({ observers: 1, config: { digestAuth } }).start();
  const superuser = signIn(cluster.open(cluster.leader));
  const network = cluster.fabric.networkOf(address, cluster.clientClock);
  const open = (member: EnsembleMember, session: Client['session'] = null) => {
    const connect = () => new ClusterConnection(network, member.host);
    return ScriptedClient.open({ ...cluster.server(member), connect }, { session });
  };
  const holders = cluster.members.map(() => open(cluster.first('following')));
  for (const [at, holder] of holders.entries()) holder.call(...ephemeral(`/lock${at}`));
  store(superuser, { kind: 'block', client });
  cluster.advance(100);
  assert.ok(holders.every(({ isClosed }) => isClosed));
  for (const [at, member] of cluster.members.entries()) open(member, holders[at]?.session);
  cluster.advance(1200);
  for (const at of holders.keys())
    assert.equal(superuser.call(...exists(`/lock${at}`)).err, noNode);
});

test('the wait for a limit is counted apart from the wait in favour of others', () => {
  const { server, open } = start(
    { kind: 'limit', client, requestsPerSecond: 100 },
    { kind: 'limit', client: 'ip:10.0.0.0/24', requestsPerSecond: 500, bytesPerSecond: 1e6 },
  );
  const limited = open();
  for (let i = 0; i < 300; i++) limited.send(...exists('/'));
  server.advance(1000);
  const { rules, limitedMs, waitedMs } =
    [...server.replica.intake.connections.all()].find((each) => each.address === address) ??
    assert.fail();
  assert.deepEqual(rules?.limit, { requestsPerSecond: 100, bytesPerSecond: 1e6 });
  assert.ok(limitedMs > 900 && waitedMs < 100, `${limitedMs} ms and ${waitedMs} ms`);
});

for (const [user, request] of [
  ['digest:ann', auth('digest', 'ann:secret')],
  ['sasl:ann', sasl('user=ann')],
] as const) {
  test(`the blocked user ${user} cannot keep its lock by connecting again`, () => {
    const { server, open, superuser } = start();
    const connect = (session: Client['session']): Client => {
      const connection = open(address, session);
      connection.send(...request);
      server.advance(saslStepMs);
      return connection;
    };
    const holder = connect(null);
    holder.call(...ephemeral('/lock'));
    store(superuser, { kind: 'block', client: user });
    assert.ok(holder.isClosed && connect(holder.session).isClosed);
    assert.equal(superuser.call(...exists('/lock')).err, noNode);
  });
}

test('a superuser signs in from a blocked address, and no rule applies to it', () => {
  const { server, open } = start(
    { kind: 'block', client },
    { kind: 'confine', client, write: [], read: [] },
    { kind: 'limit', client: 'digest:user', requestsPerSecond: 1 },
  );
  // The blocked clients keep trying.
  for (let i = 0; i < 20; i++) open().send(...exists('/'));
  const superuser = open();
  superuser.send(...auth('digest', credentials), -4);
  for (let i = 0; i < 10; i++) superuser.send(...create(`/n${i}`));
  server.settle();
  assert.equal(superuser.takeSummary().join(' '), '#-4 #1 #2 #3 #4 #5 #6 #7 #8 #9 #10');
});

for (const [rate, expected] of [
  [{ requestsPerSecond: 100 }, 200],
  [{ bytesPerSecond: 50_000 }, 100],
] as const) {
  test(`the connections of a client share the limit ${JSON.stringify(rate)}, and nothing fails`, () => {
    const { server, open, superuser } = start({ kind: 'limit', client, ...rate });
    superuser.call(...setData('/', new Uint8Array(900)));
    const connections = [open(), open()];
    for (let i = 0; i < 300; i++) for (const each of connections) each.send(...getData('/'));
    server.advance(2000);
    const answers = connections.flatMap((each) => each.takeSummary());
    assert.ok(Math.abs(answers.length - expected) < 0.1 * expected, `${answers.length}`);
    store(superuser);
    server.advance(10);
    answers.push(...connections.flatMap((each) => each.takeSummary()));
    assert.equal(answers.filter((answer) => !answer.includes('!')).length, 600);
  });
}

test('a new connection for each request does not get around a limit', () => {
  const { server, open } = start({ kind: 'limit', client, requestsPerSecond: 2 });
  const startMs = server.clock.monotonicMs();
  for (let i = 0; i < 10; i++) {
    const connection = open();
    connection.send(...exists('/'));
    while (connection.received.length === 0) server.advance(10);
    connection.disconnect();
  }
  assert.ok(server.clock.monotonicMs() - startMs > 5000);
});

test('a client with a tiny limit hears from the server in time, and keeps its session', () => {
  const { server, open } = start({ kind: 'limit', client, bytesPerSecond: 1 });
  const limited = open();
  limited.send(...ephemeral('/lock'));
  for (let i = 0; i < 12; i++) limited.send(...exists('/lock'));
  for (let i = 0; i < 10; i++) {
    server.advance(2100);
    assert.match(limited.takeSummary().join(' '), /^#\d+( #\d+)*$/);
  }
});

test('a confined client cannot reconfigure, raise, or hide a path behind a malformed request', () => {
  const confined = start({ kind: 'confine', client, write: ['/a'], read: [] }).open();
  const writes = [
    reconfig({ joining: null, leaving: '1', newMembers: null, fromConfig: -1 }),
    multi([raise(create('/b'), 1)]),
    multi([setAcl('/a', acl('world', 'anyone')), create('/b')]),
    multi([create('/a'), onPathWith(OpCode.setData, '/a', 12_345)]),
  ];
  for (const write of writes) {
    const reply = confined.call(...write);
    assert.deepEqual(
      new Set(reply.err === ok ? multiErrors(reply) : [reply.err]),
      new Set([noAuth]),
    );
  }
});

test('a multi that a rule refuses has a result for each operation, also behind a write', () => {
  const confined = start({ kind: 'confine', client, write: ['/a'], read: [] }).open();
  const refused = multi([create('/a/x'), create('/b'), remove('/a/x')]);
  assert.deepEqual(multiErrors(confined.call(...refused)), [noAuth, noAuth, noAuth]);
  confined.send(...create('/a'));
  assert.deepEqual(multiErrors(confined.call(...refused)), [noAuth, noAuth, noAuth]);
});

test('the replay of missed events leaves out other subtrees', () => {
  const { server, open, superuser } = start({ kind: 'confine', client, write: ['/a'], read: [] });
  const confined = open();
  const { lastProcessedZxid } = server.replica.state;
  for (const path of ['/a', '/a/mine', '/b', '/b/secret']) superuser.call(...create(path));
  confined.call(...setWatches(lastProcessedZxid, { recursive: ['/'] }), -8);
  assert.deepEqual(
    confined.takeEvents().map(({ path }) => path),
    ['/a', '/a/mine'],
  );
});

test('rules hold on each member, after a snapshot, an election and a restart of all', () => {
  const cluster = new ScriptedCluster({ observers: 1, config: { digestAuth } }).start();
  const users = () => cluster.members.map((member) => signIn(cluster.open(member), 'ann:secret'));
  const assertConfined = (connections: readonly Client[]): void => {
    for (const each of connections) {
      const errors = [create('/b'), getData('/'), exists('/a')].map((one) => each.call(...one).err);
      assert.deepEqual(errors, [noAuth, noAuth, noNode]);
    }
  };
  const before = users();
  const rule: Rule = { kind: 'confine', client: 'digest:ann', write: ['/a'], read: [] };
  store(signIn(cluster.open(cluster.first('following'))), rule);
  cluster.advance(100);
  assertConfined(before);
  const observer = cluster.first('observing');
  observer.crash('kill');
  cluster.wipe(observer);
  cluster.start(observer);
  assertConfined(users());
  cluster.crash(cluster.members);
  cluster.start();
  assertConfined(users());
});

test('a client whose watches a rule hides connects again, and misses no event', () => {
  const { open, superuser } = start();
  superuser.call(...create('/held'));
  const first = open();
  const { zxid } = first.call(...getData('/held', true));
  store(superuser, { kind: 'confine', client, write: ['/own'], read: [] });
  assert.ok(first.isClosed);
  const second = open(address, first.session);
  second.call(...setWatches(zxid, { data: ['/held'], exist: ['/ready'] }));
  superuser.call(...create('/ready'));
  assert.deepEqual(
    second.takeEvents().map(({ path }) => path),
    ['/held'],
  );
  assert.ok(!second.isClosed);
  store(superuser);
  assert.ok(second.isClosed);
  const third = open(address, first.session);
  third.call(...setWatches(zxid, { exist: ['/ready'] }));
  assert.deepEqual(
    third.takeEvents().map(({ path }) => path),
    ['/ready'],
  );
});

test('a client that watches only its own subtree stays connected when rules change', () => {
  const { open, superuser } = start();
  const user = open();
  user.call(...exists('/own/ready', true));
  store(superuser, { kind: 'confine', client, write: ['/own'], read: [] });
  store(superuser, { kind: 'confine', client, write: ['/other'], read: ['/own'] });
  store(superuser);
  assert.ok(!user.isClosed);
});
