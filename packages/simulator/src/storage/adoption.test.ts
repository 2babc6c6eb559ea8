import assert from 'node:assert/strict';
import test from 'node:test';
import {
  announceAdoption,
  finishAdoption,
  snapshotBytes,
  snapshotFileName,
  TransactionLog,
  truncateLog,
} from '@meerkat/engine';
import { asZxid } from '@meerkat/protocol';
import { ManualClock, SeededRandom, SimulatedDisk } from '@meerkat/world';
import { recover } from '../members/plain-recovery.ts';
import { logOptions, ModelState, recoveryOptions } from '../testing/model-state.ts';

const directories = {
  dataDir: '/data',
  dataLogDir: '/logs',
  snapshots: '/data/version-2',
  logs: '/logs/version-2',
};
/** Thrown where the power is cut. */
class PowerCut extends Error {}

test('a snapshot from the leader replaces the history atomically, at every crash point', () => {
  // The member has snapshot 3, transactions 4 to 20 in three logs, and snapshot 15. The leader
  // sends snapshot 10.
  let crashes = 0;
  for (const snapshots of [[3], [3, 15], [3, 10], [3, 10, 15]]) {
    for (let at = 0; at < 200; at++) {
      const random = new SeededRandom(at);
      const { clock, disk } = oldHistory(snapshots);
      const isOver = adoptUntil(clock, disk, at);
      const after = disk.crash(random);
      finishAdoption(after, '/data', '/logs');
      const state = new ModelState();
      const { lastZxid } = recover(after, withLogDirectory, state);
      const isNew = state.nodes.has('/n39');
      assert.equal(lastZxid, isNew ? 10 : lastZxid, `a mixture after operation ${at}`);
      if (!isNew) assert.ok(lastZxid >= 10, `neither after operation ${at}`);
      if (isOver) {
        assert.ok(isNew);
        break;
      }
      crashes++;
    }
  }
  assert.ok(crashes > 30, `${crashes}`);
});

test('a program that does not know the marker recovers no mixture either', () => {
  let crashes = 0;
  for (const snapshots of [[3], [3, 15], [3, 10], [3, 10, 15], [15]]) {
    for (let at = 0; at < 200; at++) {
      const { clock, disk } = oldHistory(snapshots);
      const isOver = adoptUntil(clock, disk, at);
      const after = disk.crash(new SeededRandom(at));
      const state = new ModelState();
      const { lastZxid } = recover(after, withLogDirectory, state);
      const isNew = state.nodes.has('/n39');
      if (isNew)
        assert.equal(lastZxid, 10, `a mixture of ${snapshots.join()} after operation ${at}`);
      if (isOver) {
        assert.ok(isNew);
        break;
      }
      crashes++;
    }
  }
  assert.ok(crashes > 30, `${crashes}`);
});

test('a marker without its snapshot keeps the old history up to the zxid from the leader', () => {
  const { disk } = oldHistory([3]);
  assert.equal(announceAdoption(disk, directories, asZxid(12), false), 12);
  finishAdoption(disk, '/data', '/logs');
  assert.equal(recover(disk, withLogDirectory, new ModelState()).lastZxid, 12);
  disk.place('/data/version-2/adopting', new TextEncoder().encode('0x3 and more'));
  finishAdoption(disk, '/data', '/logs');
  assert.equal(recover(disk, withLogDirectory, new ModelState()).lastZxid, 12);
});

test('a later snapshot stays until it is replaced if the logs do not lead to the new one', () => {
  // Snapshot 40 came from an earlier leader, and is the only copy of the transactions after 20.
  const { clock, disk } = oldHistory([3, 40]);
  assert.equal(announceAdoption(disk, directories, asZxid(30), false), null);
  const after = disk.crash(new SeededRandom(1));
  finishAdoption(after, '/data', '/logs');
  assert.equal(recover(after, withLogDirectory, new ModelState()).lastZxid, 40);
  announceAdoption(after, directories, asZxid(30), false);
  place(clock, after, 30);
  finishAdoption(after, '/data', '/logs');
  assert.deepEqual(after.list(directories.snapshots), ['snapshot.1e']);
});

test('a history that ends before the snapshot of a leader stays beside it', () => {
  const { clock, disk } = oldHistory([3]);
  const before = disk.list(directories.logs);
  announceAdoption(disk, directories, asZxid(30), false);
  assert.deepEqual(disk.list(directories.snapshots), ['snapshot.3']);
  place(clock, disk, 30);
  finishAdoption(disk, '/data', '/logs');
  assert.deepEqual(disk.list(directories.logs), before);
  assert.equal(recover(disk, withLogDirectory, new ModelState()).lastZxid, 30);
});

test('a history that begins with a snapshot can be truncated right after it', () => {
  const { disk } = oldHistory([3]);
  const { removed } = truncateLog(disk, directories.snapshots, directories.logs, asZxid(3));
  assert.equal(removed.length, 3);
  assert.equal(recover(disk, withLogDirectory, new ModelState()).lastZxid, 3);
});

const withLogDirectory = { ...recoveryOptions, dataLogDir: '/logs' };

function oldHistory(snapshots: readonly number[]): { clock: ManualClock; disk: SimulatedDisk } {
  const clock = new ManualClock();
  const disk = new SimulatedDisk(clock);
  disk.makeDirectory(directories.snapshots);
  disk.makeDirectory(directories.logs);
  for (const zxid of snapshots) {
    const state = new ModelState();
    state.last = asZxid(zxid);
    disk.place(`${directories.snapshots}/${snapshotName(zxid)}`, snapshotBytes(state.source, true));
  }
  for (const [from, to] of [
    [4, 9],
    [10, 15],
    [16, 20],
  ] as const) {
    writeLog(clock, disk, from, to);
  }
  return { clock, disk };
}

function writeLog(clock: ManualClock, disk: SimulatedDisk, from: number, to: number): void {
  const log = new TransactionLog(
    disk,
    { ...logOptions, directory: directories.logs, lastZxid: asZxid(from - 1) },
    {
      onGroupDurable: () => {},
      onLogFailed: (error) => assert.fail(error),
      onSlowSync: () => {},
    },
    clock,
  );
  for (let zxid = from; zxid <= to; zxid++) ModelState.append(log, asZxid(zxid), 20);
  log.close(() => {});
  clock.advance(10);
}

/** Adopts a snapshot for at most that many disk operations. Returns whether it finished. */
function adoptUntil(clock: ManualClock, disk: SimulatedDisk, operations: number): boolean {
  const first = disk.operationCount;
  disk.fault = ({ number }) => {
    if (number - first >= operations) throw new PowerCut();
    return null;
  };
  try {
    announceAdoption(disk, directories, asZxid(10), false);
    place(clock, disk, 10);
    finishAdoption(disk, '/data', '/logs');
    return true;
  } catch (error) {
    if (!(error instanceof PowerCut)) throw error;
    return false;
  }
}

/** Renames a snapshot to its final name, as the snapshot writer does. */
function place(clock: ManualClock, disk: SimulatedDisk, zxid: number): void {
  const state = new ModelState();
  state.last = asZxid(zxid);
  state.nodes.set('/n39', 'new');
  const temporary = `${directories.snapshots}/${snapshotName(zxid)}.tmp`;
  disk.replaceSmallFile(temporary, snapshotBytes(state.source, true));
  disk.renameLater(temporary, `${directories.snapshots}/${snapshotName(zxid)}`, () => {});
  clock.advance(10);
}

function snapshotName(zxid: number): string {
  return snapshotFileName(asZxid(zxid), 'none');
}

test('an untrusted history is removed completely, including its oldest files', () => {
  const { clock, disk } = oldHistory([3]);
  announceAdoption(disk, directories, asZxid(30), true);
  place(clock, disk, 30);
  finishAdoption(disk, '/data', '/logs');
  assert.deepEqual(disk.list(directories.snapshots), ['snapshot.1e']);
  assert.deepEqual(disk.list(directories.logs), ['chain']);
});
