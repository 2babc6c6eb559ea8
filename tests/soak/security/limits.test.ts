import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import {
  connect,
  creatorAllAcl,
  MarshallingError,
  type MultiOperation,
  type ZooKeeper,
} from '@meerkat/client';
import { operations as op } from '@meerkat/simulator';
import { withClient } from '../../support/clients.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import { encodeRequest } from '../../support/requests.ts';
import { type ServerProcess, withServer } from '../../support/server-process.ts';
import { until } from '../../support/until.ts';
import { ConnectionClosedError, RawConnection } from '../../support/wire.ts';

async function open(t: TestContext, member: ServerProcess): Promise<ZooKeeper> {
  const zk = await connect(member.connectString);
  t.after(() => zk.close());
  return zk;
}

/** Returns the bytes that a process has read from sockets and files. */
function bytesReadBy({ pid }: ServerProcess): number {
  return Number(/^rchar: (\d+)$/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);
}

peerTest(
  'no client takes the leader from an ensemble of Java and Meerkat',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const ensemble = await Ensemble.of(t, { voters: ['java', 'meerkat', 'meerkat'] });
    await ensemble.start(3);
    const [java, follower, leader] = [ensemble.member(1), ensemble.member(2), ensemble.member(3)];
    const epoch = async (): Promise<number> => Math.floor((await ensemble.untilEqual()) / 2 ** 32);
    await withClient(java, (zk) => zk.create('/data'));
    const epochBefore = await epoch();

    await t.test('a multi whose ACLs grow beyond a packet fails alone', async (step) => {
      const zk = await open(step, follower);
      for (let i = 0; i < 30; i++) await zk.addAuth('digest', `user${i}:secret`);
      const creates = Array.from(
        { length: 3000 },
        (_, i): MultiOperation => ({ op: 'create', path: `/n-${i}`, acl: creatorAllAcl }),
      );
      await assert.rejects(zk.multi(creates), MarshallingError);
    });

    await t.test('the 2.5 MB of ephemeral znodes of a session go when it ends', async (step) => {
      const zk = await open(step, follower);
      for (let first = 0; first < 12_000; first += 4000) {
        const pathOf = (i: number): string => `/data/${'x'.repeat(200)}-${first + i}`;
        await zk.multi(
          Array.from({ length: 4000 }, (_, i) => ({
            op: 'create',
            path: pathOf(i),
            mode: 'ephemeral',
          })),
        );
      }
      await zk.close();
      await ensemble.untilEqual();
      assert.deepEqual(await (await open(step, java)).getChildren('/data'), []);
    });

    await t.test('a Java follower answers a failed multi as Meerkat does', async (step) => {
      const failures: unknown[] = [];
      for (const member of [java, follower]) {
        const zk = await open(step, member);
        const paths = ['/a', '/none/b', '/c'];
        await zk
          .multi(paths.map((path) => ({ op: 'create', path })))
          .catch((error: unknown) => failures.push(String(error)));
      }
      assert.match(String(failures[0]), /\/none\/b/);
      assert.equal(failures[0], failures[1]);
    });

    const skip = process.platform !== 'linux' && 'it needs /proc';
    await t.test(
      'a write with 64 long identities takes under 10 KB to the leader',
      { skip },
      async (step) => {
        const zk = await open(step, follower);
        // With the colon and the hash, each has 120 characters.
        for (let i = 0; i < 64; i++)
          await zk.addAuth('digest', `${String(i).padStart(91, 'u')}:secret`);
        const before = bytesReadBy(leader);
        for (let i = 0; i < 50; i++) await zk.setData('/data', 'x');
        const bytes = (bytesReadBy(leader) - before) / 50;
        assert.ok(bytes > 64 * 120 && bytes < 10_000, String(bytes));
      },
    );

    await t.test('a flood is held while 20 others are served, and loses no write', async (step) => {
      const flooder = await open(step, follower);
      const others = await Promise.all(Array.from({ length: 20 }, () => open(step, follower)));
      const waits = async (): Promise<number> =>
        Number(/fair_service_waits\t(\d+)/.exec(await follower.word('mntr'))?.[1]);
      const waitsBefore = await waits();
      await flooder.create('/flood');
      const writes: Promise<{ version: number }>[] = [];
      await until('the flood is held', async () => {
        await Promise.all(others.map((zk) => zk.getData('/data')));
        for (let i = 0; i < 3; i++)
          writes.push(flooder.setData('/flood', new Uint8Array(1_000_000)));
        await writes.at(-3);
        return (await waits()) >= waitsBefore + 5;
      });
      assert.deepEqual(
        (await Promise.all(writes)).map(({ version }) => version),
        writes.map((_, i) => i + 1),
      );
    });

    assert.equal(await epoch(), epochBefore);
  },
);

test('maxClientCnxnsPerId and maxSessionsPerAddress close the connection that exceeds them', () =>
  withServer(
    { target: 'meerkat', config: { maxClientCnxnsPerId: 1, maxSessionsPerAddress: 2 } },
    async (server) => {
      const signIn = async (): Promise<RawConnection> => {
        const connection = await RawConnection.connect(server.port, { timeoutMs: 40_000 });
        connection.send(encodeRequest(-4, ...op.auth('digest', 'alice:secret')));
        await connection.next();
        return connection;
      };
      const first = await signIn();
      await (await signIn()).untilClosed();
      await assert.rejects(RawConnection.connect(server.port), ConnectionClosedError);
      assert.equal(first.closed, false);
      first.destroy();
      await until('both refusals are logged', () =>
        /identity-connections.*address-sessions/s.test(server.log),
      );
    },
  ));
