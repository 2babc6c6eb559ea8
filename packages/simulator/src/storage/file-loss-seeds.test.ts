/**
 * Each seed draws writes, snapshots and new logs, and damages the files of stopped servers.
 * `accept-loss` then loses only the transactions that it names.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listLogs } from '@meerkat/engine';
import { ErrorCode, formatZxid } from '@meerkat/protocol';
import { pick, SeededRandom } from '@meerkat/world';
import { changeFiles, drawCluster, filesOf, missingOn, restart } from '../file-loss/file-steps.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create } from '../model/operations.ts';
import { forEachSeed } from '../testing/seed-range.ts';
import { decide } from '../testing/wrong-disks.ts';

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
    cluster.markDamaged(...cluster.members);
    cluster.giveUp(1, intactZxid - 1);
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

function newestLogZxid({ disk, logDirectory }: EnsembleMember): number {
  return listLogs(disk, logDirectory).at(-1)?.zxid ?? assert.fail();
}

function damageFile({ disk }: EnsembleMember, path: string, random: SeededRandom): void {
  const offset = random.below(Math.min(disk.sizeBytes(path), 1000));
  if (random.percent(30)) disk.remove(path);
  else if (random.percent(50)) disk.truncate(path, pick(random, [0, offset]));
  else disk.corrupt(path, offset, 1 + random.below(255));
}

/** Whether the words for a loss include a transaction. */
function names(loss: string, zxid: number): boolean {
  return loss.split(', ').some((part) => {
    const [first = Number.NaN, last = first] = part.match(/0x[\da-f]+/g)?.map(Number) ?? [];
    if (part.includes('after')) return zxid > first;
    return part.includes('between') ? first < zxid && zxid < last : first <= zxid && zxid <= last;
  });
}
