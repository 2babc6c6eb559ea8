/**
 * Each seed draws writes, snapshots and new logs, and the files that another program takes away.
 * Beside a running server, no acknowledged write is lost. From the files of a stopped one,
 * `accept-loss` loses only the transactions that it names.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listLogs, listSnapshots, noNode } from '@meerkat/engine';
import { ErrorCode, formatZxid, utf8 } from '@meerkat/protocol';
import { pick, SeededRandom } from '@meerkat/world';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create } from '../model/operations.ts';
import { forEachSeed } from '../testing/seed-range.ts';
import { autocreate, decide, tampered } from '../testing/wrong-disks.ts';

/** A known fault: the member refuses an emptied log that its snapshot has replaced. */
const emptiedAtEndOfEpoch = /and 0x[\da-f]+00000001 are missing; \S+ ends .* at offset 0 /;

test('files that are lost beside running servers cost no write', () => {
  forEachSeed('FILE_LOSS_SEEDS', 40, (seed) => {
    const random = new SeededRandom(seed);
    const cluster = drawCluster(seed, random);
    const paths: string[] = [];
    for (let round = 0; round < 4; round++) {
      const client = cluster.open(pick(random, cluster.members));
      for (let count = random.below(60); count >= 0; count--) {
        paths.push(`/n${paths.length}`);
        client.send(...create(paths.at(-1) ?? ''));
        for (const member of cluster.members) {
          changeFiles(member, random);
          for (const path of filesOf(member)) if (random.percent(1)) loseFile(member, path, random);
          if (random.percent(10)) member.replica?.checkFiles();
        }
        cluster.advance(random.below(3));
      }
      // This reply follows those of all earlier writes.
      paths.push(`/round${round}`);
      assert.equal(client.call(...create(`/round${round}`)).err, ErrorCode.ok);
      cluster.advance(100);
      if (random.percent(50)) stop(cluster);
      else for (let i = 0; i < 3; i++) check(cluster);
      restart(cluster);
      for (const notice of cluster.takeNotices())
        if (notice.includes('not trusted')) assert.match(notice, emptiedAtEndOfEpoch);
      for (const member of cluster.members) assert.deepEqual(missingOn(member, paths), []);
    }
  });
});

test('accept-loss keeps each transaction that it does not name, also after a restart', () => {
  forEachSeed('FILE_LOSS_SEEDS', 40, (seed) => {
    const random = new SeededRandom(seed);
    const cluster = drawCluster(seed, random);
    const client = cluster.open(cluster.member(1));
    const zxids = new Map<string, number>();
    for (let count = 20 + random.below(60); count > 0; count--) {
      zxids.set(`/n${count}`, client.call(...create(`/n${count}`)).zxid);
      for (const member of cluster.members) changeFiles(member, random);
    }
    cluster.advance(100);
    for (const member of cluster.members) member.crash('kill');
    for (const member of cluster.members) {
      // The newest log stays whole, so that the check below knows what must not be lost.
      const older = filesOf(member).slice(0, -1);
      for (const path of older) if (random.percent(60)) damageFile(member, path, random);
    }
    const intactZxid = Math.max(...cluster.members.map(newestLogZxid));
    decide(cluster, 1, 'accept');
    cluster.start();
    const missing = missingOn(cluster.member(1), [...zxids.keys()]);
    const loss = /That gives up (.*)/.exec(cluster.notices.join('\n'))?.[1] ?? '';
    for (const zxid of missing.map((path) => zxids.get(path) ?? 0))
      assert.ok(names(loss, zxid) && zxid < intactZxid, `${formatZxid(zxid)} is lost: ${loss}`);
    assert.equal(cluster.open(cluster.member(1)).call(...create('/later')).err, ErrorCode.ok);
    restart(cluster);
    for (const member of cluster.members)
      assert.deepEqual(missingOn(member, [...zxids.keys(), '/later']), missing);
  });
});

function drawCluster(seed: number, random: SeededRandom): ScriptedCluster {
  return new ScriptedCluster({
    ...tampered,
    seed,
    config: autocreate,
    voters: pick(random, [1, 3]),
    latencyMs: [1, 1 + random.below(4)],
    diskLatencyMs: random.below(4),
    separateLogs: random.percent(50),
  }).start();
}

/** Now and then, begins a snapshot or a new log. */
function changeFiles({ replica }: EnsembleMember, random: SeededRandom): void {
  if (random.percent(4)) replica?.beginSnapshot();
  if (random.percent(8)) replica?.log?.requestRoll();
}

/** The snapshots and then the logs, the oldest first. */
function filesOf({ disk, snapshotDirectory, logDirectory }: EnsembleMember): string[] {
  const files = [...listSnapshots(disk, snapshotDirectory), ...listLogs(disk, logDirectory)];
  return files.map(({ path }) => path);
}

function newestLogZxid({ disk, logDirectory }: EnsembleMember): number {
  return listLogs(disk, logDirectory).at(-1)?.zxid ?? assert.fail();
}

function loseFile({ disk }: EnsembleMember, path: string, random: SeededRandom): void {
  if (random.percent(70)) disk.remove(path);
  else disk.truncate(path, 0);
}

function damageFile({ disk }: EnsembleMember, path: string, random: SeededRandom): void {
  const offset = random.below(Math.min(disk.sizeBytes(path), 1000));
  if (random.percent(30)) disk.remove(path);
  else if (random.percent(50)) disk.truncate(path, pick(random, [0, offset]));
  else disk.corrupt(path, offset, 1 + random.below(255));
}

function check(cluster: ScriptedCluster): void {
  for (const { replica } of cluster.members) replica?.checkFiles();
  cluster.advance(200);
}

/** Stops all servers in order, as the process does. */
function stop(cluster: ScriptedCluster): void {
  let count = cluster.members.length;
  for (const { replica } of cluster.members) replica?.close(() => replica.saveTree(() => count--));
  cluster.until(() => count === 0);
}

function restart(cluster: ScriptedCluster): void {
  for (const member of cluster.members) member.crash('power');
  cluster.start();
}

function missingOn({ replica }: EnsembleMember, paths: readonly string[]): string[] {
  const { znodes } = replica?.state.tree ?? assert.fail();
  return paths.filter((path) => znodes.find(utf8(path), 0, path.length) === noNode);
}

/** Whether the words for a loss include a transaction. */
function names(loss: string, zxid: number): boolean {
  return loss.split(', ').some((part) => {
    const [first = Number.NaN, last = first] = part.match(/0x[\da-f]+/g)?.map(Number) ?? [];
    if (part.includes('after')) return zxid > first;
    return part.includes('between') ? first < zxid && zxid < last : first <= zxid && zxid <= last;
  });
}
