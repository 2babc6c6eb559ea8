import assert from 'node:assert/strict';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import type { ChangesPage, Contender, Lock, LockList } from '@meerkat/api';
import { creatorAllAcl } from '@meerkat/client';
import { Mutex } from '@meerkat/client/recipes';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { getApi, openClient, sessionKeys } from '../../support/admin/session-api.ts';
import { javaArguments } from '../../support/java-programs.ts';
import { Partner } from '../../support/partner.ts';
import { programsDirectory } from '../../support/paths.ts';
import { peerTest, pythonPath } from '../../support/peers.ts';
import { until } from '../../support/until.ts';

/* Compares /locks with the clients to which the real libraries have granted their locks. */

const { server, url } = await startAdminServer(sessionKeys);
after(() => server.stop());

/** The clients a, b, c, ... use these recipes in turn. Then `a` releases. */
type Contest = readonly [recipes: string, kind: Lock['kind'], holders: string, nextHolders: string];

const contests: readonly Contest[] = [
  ['mutex mutex mutex', 'mutex', 'a', 'b'],
  ['write read read', 'read-write', 'a', 'bc'],
  ['read read write read', 'read-write', 'ab', 'b'],
  ['lease lease lease lease', 'semaphore', 'ab', 'bc'],
  // LeaderSelector and kazoo's Election are a mutex, also in the tree.
  ['election election', 'mutex', 'a', 'b'],
];

peerTest(
  "holders, queues and times are right for all of Curator's locks",
  ['java', 'javac', 'zookeeper.jar', 'curator'],
  async (t) => {
    const args = await javaArguments('CuratorContenders', 'curator');
    const own: Contest[] = [
      ['latch latch', 'election', 'a', 'b'],
      ['single-lease single-lease', 'semaphore', 'a', 'b'],
    ];
    await Partner.with('java', [...args, server.connectString], async (partner) => {
      for (const contest of [...contests, ...own]) await compete(t, partner, 'curator', contest);
    });
  },
);

peerTest("holders, queues and times are right for all of kazoo's locks", ['kazoo'], async (t) => {
  const program = join(programsDirectory, 'kazoo_contenders.py');
  await Partner.with(pythonPath, [program, server.connectString], async (partner) => {
    for (const contest of contests) await compete(t, partner, 'kazoo', contest);
  });
});

async function compete(t: TestContext, partner: Partner, layout: string, contest: Contest) {
  const [recipes, kind, first, next] = contest;
  const path = `/${layout}/${recipes.replaceAll(' ', '_')}`;
  const names = new Map<string, string>();
  const namesOf = (all: Contender[]) => all.map(({ session }) => names.get(session)).join('');
  const untilSettled = async (holders: string, contenders: string): Promise<Lock> => {
    await until(
      `${holders} hold ${path}`,
      async () => (await partner.ask('holders', path)) === holders,
    );
    const lock = await untilLock(
      path,
      (each) => namesOf([...each.holders, ...each.waiters]) === contenders,
    );
    assert.equal(namesOf(lock.holders), holders);
    return lock;
  };
  await t.test(`the queue ${recipes} is held by ${first}, then by ${next}`, async () => {
    let joined = '';
    for (const recipe of recipes.split(' ')) {
      const name = 'abcd'.charAt(joined.length);
      joined += name;
      names.set(await partner.ask('take', path, name, recipe), name);
      await untilSettled(first.slice(0, joined.length), joined);
    }
    const before = await untilSettled(first, joined);
    assert.deepEqual([before.path, before.kind, before.layout], [path, kind, layout]);
    if (layout === 'kazoo') assert.equal(before.holders[0]?.label, 'a');
    await partner.ask('release', path, 'a');
    const { holders } = await untilSettled(next, joined.slice(1));
    const releasedMs = await deletionTime(before.holders[0]?.path);
    for (const { session, sinceMs, isSinceExact, address } of holders) {
      assert.deepEqual([isSinceExact, address], [true, '127.0.0.1']);
      const earlier = before.holders.find((holder) => holder.session === session);
      if (earlier === undefined && kind === 'semaphore') assert.ok(sinceMs >= releasedMs);
      else assert.equal(sinceMs, earlier?.sinceMs ?? releasedMs);
    }
  });
}

test("a lock is held from the end of its predecessor's session, and has the lease's token", async (t) => {
  const { path, lease } = await handOver(t, server.connectString, '/handed');
  const [holder] = (await untilLock('/handed')).holders;
  assert.equal(holder?.sinceMs, await deletionTime(path));
  assert.equal(BigInt(holder.token), lease.token);
});

for (const loss of ['is purged', 'has no paths in closeSession']) {
  test(`the holding time is only a bound if the log ${loss}`, async (t) => {
    const isPurged = loss === 'is purged';
    const own = await startAdminServer({
      ...sessionKeys,
      'closeSessionTxn.enabled': `${isPurged}`,
    });
    await handOver(t, own.server.connectString, '/old');
    t.after(() => own.server.stop());
    const directory = join(own.server.dataDirectory, 'version-2');
    const logs = readdirSync(directory).filter((name) => isPurged && name.startsWith('log.'));
    for (const name of logs) rmSync(join(directory, name));
    const { locks } = await getApi<LockList>(own.url, '/locks');
    assert.match(locks[0]?.explanation ?? '', /has held \/old since \S+Z or later\./);
  });
}

test('locks with waiters come first, and can be filtered and paged', async (t) => {
  const a = await openClient(t, server.connectString);
  const b = await openClient(t, server.connectString);
  for (const path of ['/p/1', '/p/2', '/p/3', '/p2']) await new Mutex(a.zk, path).acquire();
  new Mutex(b.zk, '/p/3').acquire().catch(() => {});
  await untilLock('/p/3', ({ waiterCount }) => waiterCount === 1);
  const list = (query: string) => getApi<LockList>(url, `/locks?path=/p&${query}`);
  const paths = async (query: string) => (await list(query)).locks.map(({ path }) => path);
  assert.deepEqual(await paths('limit=2'), ['/p/3', '/p/1']);
  const { next, total, withWaiters } = await list('limit=2');
  assert.deepEqual([total, withWaiters], [3, 1]);
  assert.deepEqual(await paths(`after=${encodeURIComponent(next ?? '')}`), ['/p/2']);
  assert.deepEqual(await paths('waiting'), ['/p/3']);
  assert.deepEqual(await paths(`session=${b.id}`), ['/p/3']);
});

test('a visitor sees only the queues and labels that it can read', async (t) => {
  const { zk } = await openClient(t, server.connectString);
  await zk.addAuth('digest', 'ann:secret');
  for (const path of ['/acl', '/acl/open']) await zk.create(path, '');
  for (const path of ['/acl/open', '/acl/closed']) {
    await new Mutex(zk, path, { acl: creatorAllAcl, data: 'jobs' }).acquire();
  }
  const seen = async (auth?: string) =>
    (await getApi<LockList>(url, '/locks?path=/acl', auth)).locks.map(
      ({ path, holders }) => `${path} ${holders[0]?.label}`,
    );
  assert.deepEqual(await seen(), ['/acl/open null']);
  assert.deepEqual(await seen('digest ann:secret'), ['/acl/closed jobs', '/acl/open jobs']);
});

/** A client gets a mutex through the end of another session, between many other writes. */
async function handOver(t: TestContext, servers: string, parent: string) {
  const a = await openClient(t, servers);
  const b = await openClient(t, servers);
  const fill = async () => {
    for (let i = 0; i < 3; i++) await b.zk.setData(parent, new Uint8Array(500_000));
  };
  const { path } = await new Mutex(a.zk, parent).acquire();
  const acquiring = new Mutex(b.zk, parent).acquire();
  await until('both contend', async () => (await a.zk.getChildren(parent)).length === 2);
  await fill();
  await a.zk.close();
  const lease = await acquiring;
  await fill();
  // A later contender that gives up must not change the time.
  assert.equal(await new Mutex(b.zk, parent).tryAcquire(), null);
  return { path, lease };
}

function untilLock(path: string, matches: (lock: Lock) => boolean = () => true): Promise<Lock> {
  return until(`${path} has the expected queue`, async () => {
    const { locks } = await getApi<LockList>(url, `/locks?path=${path}`);
    return locks.length === 1 && locks.find(matches);
  });
}

async function deletionTime(path: string | undefined): Promise<number> {
  const [change] = (await getApi<ChangesPage>(url, `/changes?path=${path}`)).changes;
  assert.equal(change?.type, 'delete');
  return change.time;
}
