import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { type Disk, type DiskDone, defaultReplicaConfig, type Replica } from '@meerkat/engine';
import { ManualClock } from '@meerkat/world';
import { silentLog } from './logging/log.ts';
import { NodeDisk } from './ports/node-disk.ts';
import { PurgeTask } from './purge-task.ts';
import { temporaryDirectory } from './testing/temporary-directory.ts';

/** The beginning and the end of a snapshot, all that a purge checks. */
const snapshotBytes = Buffer.from(
  '5a4b534e00000002ffffffffffffffff0000000000000000000000012f',
  'hex',
);

const replica = { log: { path: '', fileBytes: 0, lastZxid: 0 } } as Replica;

/** A disk whose deletions a test can wait for. */
class WatchedDisk extends NodeDisk implements Disk {
  removed = 0;
  #wake: () => void = () => {};

  override removeLater(path: string, done: DiskDone): void {
    super.removeLater(path, (error) => {
      this.removed += 1;
      done(error);
      this.#wake();
    });
  }

  async untilRemoved(count: number): Promise<void> {
    while (this.removed < count) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}

test('a purge at the start and at every interval keeps the newest snapshots and their logs', async (t) => {
  const directory = temporaryDirectory(t);
  const add = (...zxids: number[]): void => {
    for (const zxid of zxids) {
      writeFileSync(join(directory, `snapshot.${zxid.toString(16)}`), snapshotBytes);
      writeFileSync(join(directory, `log.${(zxid + 1).toString(16)}`), '');
    }
  };
  add(1, 2, 3, 4, 5);
  const clock = new ManualClock();
  const disk = new WatchedDisk();
  const config = { ...defaultReplicaConfig.snapshot, purgeIntervalMs: 3_600_000 };
  const directories = { snapshots: directory, logs: directory, dataDir: '', dataLogDir: '' };
  const task = new PurgeTask({ clock, disk, replica }, config, directories, silentLog);
  task.start();
  await disk.untilRemoved(3);
  const kept = ['log.3', 'log.4', 'log.5', 'log.6', 'snapshot.3', 'snapshot.4', 'snapshot.5'];
  assert.deepEqual(readdirSync(directory).sort(), kept);
  add(6);
  clock.advance(3_600_000);
  await disk.untilRemoved(5);
  assert.ok(!readdirSync(directory).includes('snapshot.3'));
  task.close();
  assert.equal(clock.pendingCount, 0);
});

test('a purge keeps the logs that the backup lacks, until they are stored or space is short', async (t) => {
  const directory = temporaryDirectory(t);
  for (const zxid of [0x10, 0x20, 0x30, 0x40, 0x50, 0x60, 0x70]) {
    writeFileSync(join(directory, `snapshot.${zxid.toString(16)}`), snapshotBytes);
    writeFileSync(join(directory, `log.${(zxid + 1).toString(16)}`), Buffer.alloc(8192, 1));
  }
  const oldestLog = () => readdirSync(directory).sort()[0];
  const clock = new ManualClock();
  const disk = new WatchedDisk();
  const config = { ...defaultReplicaConfig.snapshot, purgeIntervalMs: 60_000 };
  const directories = { snapshots: directory, logs: directory, dataDir: '', dataLogDir: '' };
  const log = { path: '', fileBytes: 0, lastZxid: 0 };
  let storedZxid = 0x25;
  const busy = { log, isWritingSnapshot: true } as Replica;
  const parts = { clock, disk, replica: busy, storedZxid: () => storedZxid };
  new PurgeTask(parts, config, directories, silentLog).start();
  await disk.untilRemoved(1);
  assert.deepEqual([disk.removed, oldestLog()], [1, 'log.11']);

  storedZxid = 0x35;
  clock.advance(60_000);
  await disk.untilRemoved(3);
  assert.deepEqual([disk.removed, oldestLog()], [3, 'log.21']);

  disk.freeBytes = () => 1;
  log.fileBytes = 2 ** 40;
  clock.advance(1000);
  await disk.untilRemoved(7);
  assert.equal(oldestLog(), 'log.41');
});

test('a purge waits while a leader replaces the files', () => {
  const clock = new ManualClock();
  const disk = new NodeDisk();
  const listed: string[] = [];
  disk.list = (directory) => {
    listed.push(directory);
    return [];
  };
  const config = { ...defaultReplicaConfig.snapshot, purgeIntervalMs: 3_600_000 };
  const directories = { snapshots: 'snapshots', logs: 'none', dataDir: '', dataLogDir: '' };
  const replacing = { log: null as Replica['log'] };
  const ports = { clock, disk, replica: replacing as Replica };
  new PurgeTask(ports, config, directories, silentLog).start();
  clock.advance(5000);
  assert.deepEqual([...listed], []);
  replacing.log = replica.log;
  clock.advance(1000);
  assert.ok(listed.includes('snapshots'));
});

test('without a purge interval no file is deleted', () => {
  const clock = new ManualClock();
  const directories = { snapshots: '', logs: '', dataDir: '', dataLogDir: '' };
  const ports = { clock, disk: new NodeDisk(), replica };
  new PurgeTask(ports, defaultReplicaConfig.snapshot, directories, silentLog).start();
  assert.equal(clock.pendingCount, 0);
});

test('a growing log on a volume with little space starts a purge before its interval', async (t) => {
  const directory = temporaryDirectory(t);
  const clock = new ManualClock();
  const disk = new WatchedDisk();
  disk.freeBytes = () => 1;
  const config = { ...defaultReplicaConfig.snapshot, purgeIntervalMs: 3_600_000 };
  const directories = { snapshots: directory, logs: directory, dataDir: '', dataLogDir: '' };
  const log = { path: '', fileBytes: 0, lastZxid: 0 };
  const busy = { log, isWritingSnapshot: true } as Replica;
  new PurgeTask({ clock, disk, replica: busy }, config, directories, silentLog).start();
  for (const zxid of [1, 2, 3, 4]) {
    writeFileSync(
      join(directory, `snapshot.${zxid}`),
      Buffer.concat([
        snapshotBytes.subarray(0, 16),
        Buffer.alloc(8192, 1),
        snapshotBytes.subarray(16),
      ]),
    );
  }
  log.fileBytes = 100;
  clock.advance(1000);
  await disk.untilRemoved(1);
  assert.deepEqual(readdirSync(directory).sort(), ['snapshot.2', 'snapshot.3', 'snapshot.4']);
});
