/** A member loses power at each disk operation with which it adopts the snapshot of its leader. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listLogs, listSnapshots, readChainFile, removeChain } from '@meerkat/engine';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { type EnsembleMember, ProcessDied } from '../members/ensemble-member.ts';
import { has, write } from '../testing/wrong-disks.ts';

/** Longer than a restart and an adoption. */
const slowDiskMs = 3000;

/** A follower that is down, and will get a snapshot. */
interface Scene {
  readonly cluster: ScriptedCluster;
  readonly member: EnsembleMember;
  /** The last committed transaction in its logs. */
  readonly committedZxid: number;
  /** The zxid of the leader's snapshot. */
  readonly snapshotZxid: number;
}

/** Three members with `/a` and `/b` in two logs. No digest shows a loss, and no log is sent. */
function running(separateLogs: boolean): ScriptedCluster {
  const options = { separateLogs, digests: false, commitLogCount: 1, snapshotSizeFactor: -1 };
  const cluster = new ScriptedCluster({ ...options, diskLatencyMs: 0.1 }).start();
  write(cluster, '/a');
  for (const member of cluster.members) member.replica?.log?.requestRoll();
  write(cluster, '/b');
  return cluster;
}

function behind(separateLogs: boolean): Scene {
  const cluster = running(separateLogs);
  const [member] = cluster.followers;
  const committedZxid = member.lastProcessedZxid;
  cluster.crash([member]);
  write(cluster, '/c');
  return { cluster, member, committedZxid, snapshotZxid: cluster.leader.lastProcessedZxid };
}

/** Only the member logs two new sessions, the second one in a log of its own. */
function ahead(cluster: ScriptedCluster, committedZxid: number): Scene {
  const { leader } = cluster;
  const [member] = cluster.followers;
  for (const other of cluster.others(member)) other.diskDelayMs = slowDiskMs;
  for (let count = 0; count < 2; count++) {
    cluster.open(leader);
    cluster.advance(50);
    member.replica?.log?.requestRoll();
  }
  for (const other of cluster.others(member)) other.diskDelayMs = 0;
  const snapshotZxid = leader.lastProcessedZxid;
  assert.ok((listLogs(member.disk, member.logDirectory).at(-1)?.zxid ?? 0) > snapshotZxid);
  cluster.crash([member]);
  return { cluster, member, committedZxid, snapshotZxid };
}

const scenes: Record<string, (separateLogs: boolean) => Scene> = {
  behind,
  ahead: (separateLogs) => {
    const cluster = running(separateLogs);
    return ahead(cluster, cluster.leader.lastProcessedZxid);
  },
  'ahead of the start of an epoch': (separateLogs) => {
    const cluster = running(separateLogs);
    const { leader } = cluster;
    const committedZxid = leader.lastProcessedZxid;
    cluster.crash([leader]);
    cluster.advance(2000);
    cluster.start();
    return ahead(cluster, committedZxid);
  },
};

/** Yields the scene after a power failure at each change of the disk, and after the last one. */
function* crashes(prepare: () => Scene): Generator<Scene & { readonly at: string }> {
  for (let [count, isOver] = [1, false]; !isOver; count++) {
    const scene = prepare();
    const { cluster, member, snapshotZxid } = scene;
    let [seen, at] = [0, 'the end'];
    member.diskFault = ({ kind, path }) => {
      if (kind === 'read' || (seen === 0 && !path.includes('/unfinished-'))) return null;
      if (++seen < count) return null;
      at = `operation ${count}, ${kind} ${path}`;
      throw new ProcessDied(member, 'power');
    };
    // A leader that has no committed transaction in memory sends a snapshot instead of a TRUNC.
    const recent = cluster.leader.replica?.member?.context.recent ?? assert.fail();
    Object.defineProperty(recent, 'hasCommitted', { value: false, configurable: true });
    cluster.world.start(member);
    cluster.until(() => !member.isUp || member.isServing);
    Reflect.deleteProperty(recent, 'hasCommitted');
    isOver = member.isUp;
    cluster.crash([member]);
    member.diskFault = () => null;
    assert.ok(!isOver || newestSnapshot(member) === snapshotZxid, 'it has adopted the snapshot');
    yield { ...scene, at };
  }
}

function newestSnapshot({ disk, snapshotDirectory }: EnsembleMember): number {
  return listSnapshots(disk, snapshotDirectory).at(-1)?.zxid ?? -1;
}

/** Starts a member, and returns why it does not trust its files. */
function doubtAtStart({ cluster, member }: Scene): string | undefined {
  cluster.world.start(member);
  return (member.replica?.member ?? assert.fail()).context.storage.doubt?.message;
}

for (const separateLogs of [false, true]) {
  const where = separateLogs ? 'dataLogDir' : 'dataDir';
  for (const [name, prepare] of Object.entries(scenes)) {
    const subject = `a member that is ${name}, with logs in ${where},`;

    test(`${subject} trusts its files after a crash at any step of an adoption`, () => {
      for (const scene of crashes(() => prepare(separateLogs))) {
        const { cluster, member, committedZxid, snapshotZxid, at } = scene;
        assert.equal(doubtAtStart(scene), undefined, at);
        assert.ok(member.lastProcessedZxid >= committedZxid, at);
        // No later recovery from an older snapshot may take the old logs for the way to this one.
        const { chain } = readChainFile(member.disk, member.logDirectory) ?? assert.fail(at);
        if (newestSnapshot(member) === snapshotZxid)
          assert.equal(chain?.startZxid, snapshotZxid, at);
        cluster.start().advance(slowDiskMs);
        assert.ok(has(cluster, member, '/b'), at);
      }
    });

    test(`${subject} notices a lost file after a crash at any step of an adoption`, () => {
      let noticed = 0;
      for (const scene of crashes(() => prepare(separateLogs))) {
        const { cluster, member, committedZxid, at } = scene;
        const { disk, logDirectory, snapshotDirectory } = member;
        cluster.markDamaged(member);
        const files = [...listLogs(disk, logDirectory), ...listSnapshots(disk, snapshotDirectory)];
        for (const { path } of files) {
          member.disk = disk.endProcess();
          member.disk.remove(path);
          if (doubtAtStart(scene) !== undefined) noticed++;
          else assert.ok(member.lastProcessedZxid >= committedZxid, `${path} after ${at}`);
          cluster.crash([member]);
        }
      }
      assert.ok(noticed > 0);
    });
  }
}

test('a copy of dataLogDir from any step before a snapshot has its name is outdated afterwards', () => {
  for (const scene of crashes(() => behind(true))) {
    const { cluster, member, snapshotZxid, at } = scene;
    if (newestSnapshot(member) === snapshotZxid) break;
    const copy = [...member.disk.durableFiles(member.logDirectory)].map(
      ([name, bytes]) => [name, bytes.slice()] as const,
    );
    cluster.start();
    cluster.crash([member]);
    member.disk.removeDirectory(member.logDirectory);
    for (const [name, bytes] of copy) member.disk.place(`${member.logDirectory}/${name}`, bytes);
    cluster.markDamaged(member);
    assert.match(doubtAtStart(scene) ?? '', /The logs are an older copy/, at);
  }
});

for (const losesChains of [false, true]) {
  const event = losesChains ? 'a crash has taken both chains' : 'the member has replaced it once';
  test(`an older copy of dataLogDir stays outdated after ${event}`, () => {
    const scene = behind(true);
    const { cluster, member } = scene;
    for (const path of ['/x', '/y', '/z']) {
      write(cluster, path);
      cluster.start().advance(slowDiskMs);
      write(cluster, `${path}/child`);
      cluster.crash([member]);
    }
    const copy = [...member.disk.durableFiles(member.logDirectory)].map(
      ([name, bytes]) => [name, bytes.slice()] as const,
    );
    for (const path of ['/e', '/f', '/g']) {
      if (losesChains && path === '/e') removeChain(member.disk, member.config);
      write(cluster, path);
      cluster.start().advance(slowDiskMs);
      write(cluster, `${path}/child`);
      cluster.crash([member]);
      member.disk.removeDirectory(member.logDirectory);
      for (const [name, bytes] of copy) member.disk.place(`${member.logDirectory}/${name}`, bytes);
      cluster.markDamaged(member);
      assert.notEqual(doubtAtStart(scene), undefined, path);
      cluster.crash([member]);
    }
  });
}
