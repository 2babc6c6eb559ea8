import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '@meerkat/world';
import { CrashingStore, type StoreOptions } from '../testing/crashing-store.ts';
import { forEachSeed } from '../testing/seed-range.ts';

function forEachRandom(run: (random: SeededRandom) => void): void {
  forEachSeed('STORAGE_SEEDS', 100, (seed) => run(new SeededRandom(seed)));
}

function drawOptions(random: SeededRandom, sync: boolean): StoreOptions {
  return {
    sync,
    preAllocBytes: [0, 1024, 4096, 65536][random.below(4)] as number,
    groupBytesMax: [2000, 16384, 1 << 20][random.below(3)] as number,
    sizeLimitBytes: random.percent(30) ? 8192 : -1,
  };
}

function liveThroughCrashes(random: SeededRandom, options: StoreOptions): CrashingStore {
  const store = new CrashingStore(random, options);
  for (let life = 0; life < 6; life++) {
    store.start();
    for (let acts = random.below(120); acts > 0; acts--) store.act();
    if (random.percent(20)) store.settle();
    assert.equal(store.failed, null);
    store.crash();
  }
  store.start();
  return store;
}

test('every transaction reported durable survives a crash at any point, and nothing is invented', () => {
  forEachRandom((random) => {
    liveThroughCrashes(random, drawOptions(random, true));
  });
});

test('without forceSync a crash leaves a valid earlier state', () => {
  forEachRandom((random) => {
    liveThroughCrashes(random, drawOptions(random, false));
  });
});

test('a failed sync or write is final, and loses nothing that was acknowledged', () => {
  let failures = 0;
  forEachRandom((random) => {
    const store = new CrashingStore(random, drawOptions(random, true));
    store.start();
    const faultAt = random.below(200);
    const kind = random.percent(50) ? 'sync' : 'write';
    store.disk.fault = (operation) => {
      const hit =
        operation.number >= faultAt && operation.kind === kind && operation.path.includes('/log.');
      return hit ? 'EIO' : null;
    };
    for (let acts = 150; acts > 0; acts--) store.act();
    const { acknowledged } = store;
    if (store.failed !== null) {
      failures++;
      store.settle();
      assert.equal(store.acknowledged, acknowledged);
    }
    store.crash();
    store.start();
  });
  assert.ok(failures > 0);
});

test('a full disk refuses writes, reports the error, and keeps acknowledged data', () => {
  let failures = 0;
  let snapshotFailures = 0;
  forEachRandom((random) => {
    const options = { ...drawOptions(random, true), preAllocBytes: 4096 };
    const store = new CrashingStore(random, {
      ...options,
      capacityBytes: 20_000 + random.below(100_000),
    });
    store.start();
    for (let acts = 200; acts > 0 && store.failed === null; acts--) store.act();
    if (store.failed !== null) {
      failures++;
      assert.equal(store.failed.code, 'ENOSPC');
    }
    snapshotFailures += store.snapshotFailures;
    store.crash();
    store.start();
  });
  assert.ok(failures > 0 && snapshotFailures > 0);
});
