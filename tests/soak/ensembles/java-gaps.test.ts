import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { connect } from '@meerkat/client';
import { withClient } from '../../support/clients.ts';
import { damageOf } from '../../support/doctor-findings.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { logFiles } from '../../support/log-files.ts';
import { isZooKeeper38, peerTest } from '../../support/peers.ts';
import {
  type Config,
  type ServerProcess,
  type Target,
  withServer,
} from '../../support/server-process.ts';
import { SlowDisk } from '../../support/slow-disk.ts';
import { assertSameTrees } from '../../support/trees.ts';
import { until } from '../../support/until.ts';

/*
 * A Java follower before 3.9.3 drops the proposals that wait for its disk when its link ends
 * (docs/reference/differences.md). Only ZOOKEEPER=3.8 has that fault. The reference version shows
 * that the remedies do no harm.
 */
const peers = ['java', 'zookeeper.jar', 'gcc'] as const;

for (const next of ['meerkat', 'java'] as const) {
  peerTest(
    `a leader that is stopped leaves no gap in a slow Java follower, before a ${next} leader`,
    peers,
    async (t) => {
      const config = { repairJavaFollowers: 'false' };
      const { ensemble, disk, slow } = await begin(t, ['java', next, 'meerkat'], config);
      const leader = ensemble.member(3);
      const zk = await connect(leader.connectString);
      disk.delay(300);
      const paths: string[] = [];
      let count = 0;
      const writer = setInterval(() => {
        zk.create(`/write-${count++}-`).then(
          (path) => paths.push(path),
          () => {},
        );
      }, 10);
      try {
        await until('writes are acknowledged', () => paths.length >= 100);
        await leader.stop();
      } finally {
        clearInterval(writer);
        await zk.close();
      }
      assert.equal(leader.ending, 0);
      assert.deepEqual(notLogged(slow, paths), []);
      await ensemble.leader();
      await ensemble.untilServing();
      await write(ensemble.member(2), '/after');
      await ensemble.untilEqual();
      assert.deepEqual(await lostInRestart(slow, paths), []);
    },
  );
}

for (const end of ['stop', 'kill'] as const) {
  peerTest(
    `the next leader repairs a Java follower whose disk has stalled beyond a ${end} of its leader`,
    peers,
    async (t) => {
      const { ensemble, disk, slow } = await begin(t, ['java', 'meerkat', 'meerkat']);
      const paths = await leaveGap(ensemble, slow, disk, end);
      if (end === 'stop') assert.match(ensemble.member(3).log, /follower 1 has not logged 0x/);
      assert.equal(await ensemble.leader(), ensemble.member(2));
      await ensemble.untilServing();
      assert.equal(await slow.untilSync(), 'SNAP');
      await write(ensemble.member(2), '/after');
      await slow.until('logs the write', async () => notLogged(slow, ['/after']).length === 0);
      assert.deepEqual(await lostInRestart(slow, [...paths, '/after']), []);
    },
  );
}

peerTest(
  'a hidden gap of one Java member reaches no tree in a migration',
  peers,
  async (t) => {
    const disk = new SlowDisk();
    const ensemble = await Ensemble.of(t, {
      voters: ['java', 'java', 'java'],
      config: { tickTime: 2000 },
      memberOptions: disk.of(2),
    });
    const [one, slow, three] = [ensemble.member(1), ensemble.member(2), ensemble.member(3)];
    // With a later epoch, member 1 leads first. Member 3 leads next, and member 2 after it.
    const folder = join(one.dataDirectory, 'version-2');
    mkdirSync(folder);
    for (const name of ['currentEpoch', 'acceptedEpoch']) writeFileSync(join(folder, name), '1');
    for (const member of [one, three]) member.start();
    await one.untilMode('leader');
    await slow.restart();
    const paths = await leaveGap(ensemble, slow, disk, 'stop');
    await three.untilMode('leader');
    await one.restart();
    await slow.untilServing();
    await write(three, '/after');
    await slow.until('logs the write', async () => notLogged(slow, ['/after']).length === 0);
    await assertSameTrees(ensemble);
    for (const member of ensemble.members) {
      const hasGap = isZooKeeper38 && member === slow;
      assert.equal((await damageOf(member)).length > 0, hasGap, member.name);
    }
    for (const member of ensemble.members) {
      await ensemble.untilEqual();
      await member.stop();
      member.target = 'meerkat';
      await ensemble.leader();
      await member.restart();
      await ensemble.untilServing();
    }
    if (isZooKeeper38) assert.match(slow.log, /The tree differs from the digests in the log/);
    await assertSameTrees(ensemble);
    await ensemble.stop();
    for (const member of ensemble.members) assert.deepEqual(await lostInRestart(member, paths), []);
  },
  { timeoutMs: 300_000 },
);

/** Starts an ensemble that member 3 leads. The disk belongs to member 1. */
async function begin(
  t: TestContext,
  voters: readonly Target[],
  config: Config = {},
): Promise<{ ensemble: Ensemble; disk: SlowDisk; slow: ServerProcess }> {
  const disk = new SlowDisk();
  const ensemble = await Ensemble.of(t, {
    voters,
    config: { tickTime: 2000, ...config },
    memberOptions: disk.of(1),
  });
  await ensemble.start(3);
  return { ensemble, disk, slow: ensemble.member(1) };
}

/**
 * Commits writes while the log of `slow` waits in one sync, and ends the leader meanwhile.
 * @returns their paths
 */
async function leaveGap(
  ensemble: Ensemble,
  slow: ServerProcess,
  disk: SlowDisk,
  end: 'stop' | 'kill',
): Promise<readonly string[]> {
  const leader = await ensemble.leader();
  const zk = await connect(leader.connectString);
  disk.hold();
  await zk.create('/held');
  await slow.until('waits for its disk', async () => disk.isWaitedFor);
  const paths = ['/queued-0', '/queued-1', '/queued-2', '/queued-3'];
  for (const path of paths) await zk.create(path);
  await zk.close();
  await ensemble.untilEqual();
  const logLength = slow.log.length;
  await leader[end]();
  // Later versions look for a leader only when their log is complete.
  const lost = isZooKeeper38 ? /LOOKING/ : /Disconnected from leader/;
  await slow.until('loses its leader', async () => lost.test(slow.log.slice(logLength)));
  disk.delay(0);
  if (isZooKeeper38) {
    await slow.until('loses its log thread', async () => /thread : SyncThread/.test(slow.log));
    assert.deepEqual(notLogged(slow, paths), paths);
  }
  return paths;
}

/** The paths that no log of a member has. */
function notLogged(member: ServerProcess, paths: readonly string[]): string[] {
  const files = logFiles(join(member.dataDirectory, 'version-2'));
  const logs = files.map((file) => readFileSync(file));
  return paths.filter((path) => !logs.some((log) => log.includes(path)));
}

/** Kills a member, and returns the paths that a server without a leader misses in its files. */
async function lostInRestart(member: ServerProcess, paths: readonly string[]): Promise<string[]> {
  await member.kill();
  const { target, dataDirectory } = member;
  if (target === 'meerkat') member.allowStandalone();
  return withServer({ target, dataDirectory }, async (server) => {
    assert.doesNotMatch(server.log, /gives up/);
    const names = new Set(await withClient(server, (zk) => zk.getChildren('/')));
    return paths.filter((path) => !names.has(path.slice(1)));
  });
}

async function write(member: ServerProcess, path: string): Promise<void> {
  await withClient(member, (zk) => zk.create(path));
}
