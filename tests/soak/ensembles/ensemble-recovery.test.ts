import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { connect, type ZooKeeper } from '@meerkat/client';
import { withClient } from '../../support/clients.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import { peersOf, type ServerProcess, type Target } from '../../support/server-process.ts';
import { assertSameTrees } from '../../support/trees.ts';

/*
 * Synchronizes a member of one kind with a leader of the other kind by DIFF, SNAP and TRUNC, after
 * the member was stopped, has lost its data, or has diverged. The member has the id 1, so that it
 * is not elected. Members 2 and 3 are of the leader's kind, except when member 1 must have been the
 * leader before.
 */
const onlyJava = process.env.ENSEMBLE_KINDS === 'java';

/** Otherwise a Java member gets a snapshot in place of DIFF and TRUNC. */
const withoutRepair = { repairJavaFollowers: 'false' };

const pairs: readonly (readonly [learner: Target, leader: Target])[] = onlyJava
  ? [['java', 'java']]
  : [
      ['java', 'meerkat'],
      ['meerkat', 'java'],
      ['meerkat', 'meerkat'],
    ];

const damages = Object.entries({ log: damageLog, historyId: damageHistoryId });

for (const [learner, leader] of pairs) {
  const peers = peersOf([learner, leader]);

  peerTest(
    `a ${learner} member that was stopped is synchronized by a ${leader} leader`,
    peers,
    async (t) => {
      const voters = [learner, leader, leader];
      const ensemble = await Ensemble.of(t, { voters, config: withoutRepair });
      await ensemble.start(3);
      await write(ensemble, '/before', 30);
      await ensemble.member(1).kill();
      await write(ensemble, '/meanwhile', 30);
      ensemble.member(1).start();
      await ensemble.member(1).untilMode('follower');
      assert.equal(await ensemble.member(1).untilSync(), 'DIFF');
      await write(ensemble, '/after', 5);
      await ensemble.untilEqual();
      await assertSameTrees(ensemble);
    },
  );

  peerTest(
    `a ${learner} member without data receives a snapshot from a ${leader} leader`,
    peers,
    async (t) => {
      const ensemble = await Ensemble.of(t, {
        voters: [learner, leader, leader],
        // Neither the logs on disk nor the recent transactions in memory are enough for a DIFF.
        config: { ...withoutRepair, snapCount: 100, snapshotSizeFactor: -1 },
      });
      await ensemble.start(3);
      await write(ensemble, '/before', 700);
      await ensemble.member(1).kill();
      ensemble.member(1).wipe();
      await write(ensemble, '/meanwhile', 50);
      ensemble.member(1).start();
      await ensemble.member(1).untilMode('follower');
      assert.equal(await ensemble.member(1).untilSync(), 'SNAP');
      await write(ensemble, '/after', 5);
      await ensemble.untilEqual();
      await assertSameTrees(ensemble);
      // The received transactions are on its disk, so it has them after a restart.
      await ensemble.member(1).kill();
      ensemble.member(1).start();
      await ensemble.member(1).untilMode('follower');
      await assertSameTrees(ensemble);
    },
  );

  // A Java member does not start with a damaged log.
  for (const [file, damage] of learner === 'meerkat' ? damages : []) {
    peerTest(
      `a ${learner} member with a damaged ${file} receives a snapshot from a ${leader} leader`,
      peers,
      async (t) => {
        const ensemble = await Ensemble.of(t, { voters: [learner, leader, leader] });
        await ensemble.start(3);
        await write(ensemble, '/before', 50);
        await ensemble.untilEqual();
        const member = ensemble.member(1);
        await member.kill();
        damage(member);
        await write(ensemble, '/meanwhile', 10);
        member.start();
        await member.untilMode('follower');
        assert.match(
          member.log,
          /data of this server is damaged: it asks the leader for a snapshot/,
        );
        assert.equal(await member.untilSync(), 'SNAP');
        await write(ensemble, '/after', 5);
        await ensemble.untilEqual();
        await assertSameTrees(ensemble);
        await member.kill();
        const before = member.log.length;
        member.start();
        await member.untilMode('follower');
        assert.doesNotMatch(member.log.slice(before), /is damaged/);
        await assertSameTrees(ensemble);
      },
    );
  }

  for (const later of ['without', 'with'] as const) {
    peerTest(
      `a ${learner} member discards transactions unknown to a ${leader} leader ${later} later ones`,
      peers,
      (t) => giveUp(t, learner, leader, later === 'with'),
    );
  }
}

/**
 * The member is the first leader because it has the highest id, and logs a transaction that no
 * other member receives. After a transaction of the others in a new epoch, ZooKeeper neither
 * sends nor gets a TRUNC, but a snapshot.
 */
async function giveUp(
  t: TestContext,
  learner: Target,
  leader: Target,
  hasLaterWrites: boolean,
): Promise<void> {
  const sync = hasLaterWrites && [learner, leader].includes('java') ? 'SNAP' : 'TRUNC';
  const voters = [leader, leader, learner];
  const ensemble = await Ensemble.of(t, { voters, config: withoutRepair });
  await ensemble.start(3);
  await write(ensemble, '/before', 10);
  const [one, two, three] = [ensemble.member(1), ensemble.member(2), ensemble.member(3)];
  const zk = await connect(three.connectString, { sessionTimeoutMs: 30_000 });
  await ensemble.untilEqual();
  await Promise.all([one.pause(), two.pause()]);
  // Logged by the leader only, and not acknowledged.
  const secret = 'never committed';
  const lost = zk.create('/lost', secret).then(
    () => 'acknowledged',
    () => 'not acknowledged',
  );
  await three.until('logs what it proposed', () => {
    const logs = three.dataFiles().filter((name) => name.startsWith('log.'));
    const folder = join(three.dataDirectory, 'version-2');
    return Promise.resolve(logs.some((log) => readFileSync(join(folder, log)).includes(secret)));
  });
  await three.kill();
  // They would log the proposals in their socket buffers, so they are killed before they can read
  // them.
  await Promise.all([one.kill(), two.kill()]);
  assert.equal(await lost, 'not acknowledged');
  await zk.close();
  one.start();
  two.start();
  await Promise.all([one.untilServing(), two.untilServing()]);
  if (hasLaterWrites) await write(ensemble, '/other', 10);
  three.start();
  await three.untilMode('follower');
  assert.equal(await three.untilSync(), sync);
  await write(ensemble, '/after', 5);
  await ensemble.untilEqual();
  const tree = await assertSameTrees(ensemble);
  assert.ok(!tree.some((line) => line.startsWith('/lost ')), '/lost is gone');
}

/** Flips one bit in the middle of the member's newest log. */
function damageLog(member: ServerProcess): void {
  const name =
    member
      .dataFiles()
      .filter((file) => file.startsWith('log.'))
      .at(-1) ?? '';
  const path = join(member.dataDirectory, 'version-2', name);
  const bytes = readFileSync(path);
  const at = bytes.indexOf('/before/n-20');
  assert.ok(at > 0, 'the log has the transaction');
  bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  writeFileSync(path, bytes);
}

function damageHistoryId(member: ServerProcess): void {
  writeFileSync(join(member.dataDirectory, 'version-2', 'historyId'), 'damaged');
}

/** Creates a znode with `count` children through any running member. */
async function write(ensemble: Ensemble, path: string, count: number): Promise<void> {
  const running = ensemble.members.filter(({ isRunning }) => isRunning);
  const connectString = running.map((member) => member.connectString).join(',');
  const createAll = async (zk: ZooKeeper): Promise<void> => {
    await zk.create(path);
    const names = Array.from({ length: count }, (_, n) => `${path}/n-${n}`);
    await Promise.all(names.map((name) => zk.create(name, name)));
  };
  await withClient({ connectString }, createAll, { sessionTimeoutMs: 10_000 });
}
