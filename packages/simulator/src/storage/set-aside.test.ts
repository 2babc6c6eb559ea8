import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  defaultLimits,
  listSetAside,
  SetAside,
  type SetAsideKind,
  trimSetAside,
} from '@meerkat/engine';
import { ManualClock, SimulatedDisk } from '@meerkat/world';

const parents = { dataDir: '/data', dataLogDir: '/logs' };

function diskWith(...kinds: SetAsideKind[]): SimulatedDisk {
  const disk = new SimulatedDisk(new ManualClock());
  for (const kind of kinds) {
    const aside = new SetAside(disk, kind, parents);
    for (const path of ['/data/version-2/snapshot.0', '/logs/version-2/log.1']) {
      disk.place(path, new Uint8Array(50));
      aside.move(path);
    }
  }
  return disk;
}

function remaining(disk: SimulatedDisk, limits: object): string[] {
  trimSetAside(disk, parents, { ...defaultLimits, ...limits });
  return listSetAside(disk, parents).map(({ kind, number }) => `${kind} ${number}`);
}

test('files are set aside in the data directory that they come from', () => {
  assert.deepEqual(listSetAside(diskWith('cut', 'replaced'), parents)[1], {
    kind: 'replaced',
    number: 2,
    directories: ['/data/version-2.replaced-2', '/logs/version-2.replaced-2'],
    files: ['/data/version-2.replaced-2/snapshot.0', '/logs/version-2.replaced-2/log.1'],
    sizeBytes: 100,
  });
});

test('beyond the limits old cuts go first, and the newest of each kind stays', () => {
  const disk = diskWith('replaced', 'replaced', 'cut', 'cut', 'cut');
  assert.equal(remaining(disk, { setAsideMax: 5, setAsideBytesMax: 500 }).length, 5);
  assert.deepEqual(remaining(disk, { setAsideMax: 4 }), [
    'replaced 1',
    'replaced 2',
    'cut 4',
    'cut 5',
  ]);
  assert.deepEqual(remaining(disk, { setAsideBytesMax: 300 }), [
    'replaced 1',
    'replaced 2',
    'cut 5',
  ]);
  assert.deepEqual(remaining(disk, { setAsideBytesMax: 0 }), ['replaced 2', 'cut 5']);
  assert.deepEqual(disk.list('/logs'), ['version-2', 'version-2.cut-5', 'version-2.replaced-2']);
});
