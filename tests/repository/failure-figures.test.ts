import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { repositoryRoot } from '../support/paths.ts';

const load = (file: string): Promise<unknown> =>
  import(pathToFileURL(join(repositoryRoot, 'bench/failures', file)).href);
const { figuresOf } = (await load('figures.mjs')) as {
  figuresOf: (trial: object) => Record<string, number>;
};
const { worseGroups, hadNoQuorumToGoTo } = (await load('comparison.mjs')) as {
  worseGroups: (own: object[], others: object[], isAllowed?: () => boolean) => object[];
  hadNoQuorumToGoTo: (situation: object, holder: object) => boolean;
};

/** @param seconds of each event after the beginning of the fault */
function holder(seconds: Record<string, number>, timeoutMs = 4000): object {
  const all = Object.entries({ locked: -1, ...seconds });
  const events = all.map(([type, at]) => ({ type, atMs: at * 1000 }));
  return { library: 'Curator', role: 'follower', timeoutMs, events };
}

const kept = holder({ disconnected: 3, connected: 5 });
const lost = holder({ disconnected: 3, 'gave-up': 7 });

test('a session is kept only if its client ends connected and with its lock', () => {
  const holders = [holder({}), kept, lost, holder({ taken: 5 }), holder({ disconnected: 3 })];
  const figures = figuresOf({ holders, endMs: 30_000 });
  assert.deepEqual([figures.lost, figures.disconnects], [3, 3]);
});

test('the time in which several locks have two holders counts once', () => {
  const holders = [
    holder({ taken: 6, disconnected: 10 }),
    holder({ taken: 4, disconnected: 8 }),
    holder({ disconnected: 3, taken: 12, expired: 20 }),
    holder({ taken: 29 }),
  ];
  assert.equal(figuresOf({ holders, endMs: 30_000 }).twoHoldersSeconds, 7);
});

test('groups of equal clients are compared by losing no session, some or all', () => {
  assert.equal(worseGroups([kept, lost], [kept, kept]).length, 1);
  assert.equal(worseGroups([lost, lost], [kept, lost]).length, 1);
  assert.equal(worseGroups([lost], [kept, holder({ expired: 9 }, 6000)]).length, 1);
  assert.equal(worseGroups([lost, lost, kept], [kept, kept, lost]).length, 0);
  assert.equal(worseGroups([lost], [kept], () => true).length, 0);
});

test('a loss is allowed only if the library gives up after a disconnect without a quorum', () => {
  const outage = { leavesNoQuorum: true, durationMs: 6000 };
  assert.ok(hadNoQuorumToGoTo(outage, lost));
  assert.ok(!hadNoQuorumToGoTo({ durationMs: 6000 }, lost));
  assert.ok(!hadNoQuorumToGoTo(outage, holder({ disconnected: 7, 'gave-up': 11 })));
  assert.ok(!hadNoQuorumToGoTo(outage, holder({ disconnected: 3, expired: 7 })));
});
