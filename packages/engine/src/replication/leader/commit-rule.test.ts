import assert from 'node:assert/strict';
import test from 'node:test';
import { asZxid, makeZxid, type Zxid } from '@meerkat/protocol';
import * as fc from 'fast-check';
import { parseQuorumConfig } from '../../quorum/quorum-config.ts';
import { quorumVerifierOf } from '../../quorum/quorum-verifier.ts';
import { QuorumView } from '../../quorum/quorum-view.ts';
import { agreedZxid } from './commit-rule.ts';

/** Members 1 to n. Those in `observers` do not vote. */
function config(ids: readonly number[], version: number, more = ''): string {
  const lines = ids.map((id) => `server.${id}=host${id}:2888:3888`);
  return `${lines.join('\n')}\n${more}\nversion=${version.toString(16)}`;
}

function viewOf(current: string, next: string | null = null): QuorumView {
  const verifier = (text: string): ReturnType<typeof quorumVerifierOf> =>
    quorumVerifierOf(parseQuorumConfig(text));
  return new QuorumView(verifier(current), next === null ? null : verifier(next));
}

function agreed(
  acked: Readonly<Record<number, number>>,
  view: QuorumView,
  reconfigZxid: number | null = null,
): number {
  const map = new Map(Object.entries(acked).map(([sid, zxid]) => [Number(sid), asZxid(zxid)]));
  return agreedZxid(map, view, reconfigZxid === null ? null : asZxid(reconfigZxid));
}

const three = viewOf(config([1, 2, 3], 1));
const five = viewOf(config([1, 2, 3, 4, 5], 1));

test('transactions that a majority has are committed, and no others', () => {
  assert.equal(agreed({ 1: 9, 2: 7, 3: 5 }, three), 7);
  assert.equal(agreed({ 1: 9, 2: 9, 3: 0 }, three), 9);
  assert.equal(agreed({ 1: 9, 2: 8, 3: 7, 4: 6, 5: 5 }, five), 7);
});

test('a minority commits nothing, however far it is ahead', () => {
  assert.equal(agreed({ 1: 9 }, three), -1);
  assert.equal(agreed({ 1: 9, 2: 9 }, five), -1);
  assert.equal(agreed({}, three), -1);
});

test('servers without a vote do not count', () => {
  const view = viewOf(`${config([1, 2, 3], 1)}\nserver.4=host4:2888:3888:observer`);
  assert.equal(agreed({ 1: 9, 4: 9 }, view), -1);
  assert.equal(agreed({ 1: 9, 3: 4, 4: 9, 77: 9 }, view), 4);
});

test('with groups a majority of the weight in a majority of the groups commits', () => {
  const groups = 'group.1=1:2:3\ngroup.2=4:5:6\ngroup.3=7:8:9';
  const view = viewOf(config([1, 2, 3, 4, 5, 6, 7, 8, 9], 1, groups));
  assert.equal(agreed({ 1: 9, 2: 8, 4: 7, 5: 6 }, view), 6);
  assert.equal(agreed({ 1: 9, 2: 9, 3: 9, 4: 9, 7: 9 }, view), -1);
});

test('a server with weight zero does not count', () => {
  const weighted = 'group.1=1:2:3:4\nweight.1=1\nweight.2=1\nweight.3=1\nweight.4=0';
  const view = viewOf(config([1, 2, 3, 4], 1, weighted));
  assert.equal(agreed({ 1: 9, 4: 9 }, view), -1);
  assert.equal(agreed({ 1: 9, 2: 3, 4: 9 }, view), 3);
});

test('a reconfiguration and all later transactions need a quorum of both configurations', () => {
  const view = viewOf(config([1, 2, 3], 1), config([3, 4, 5], 20));
  // A quorum of the old configuration is enough for transactions before the change.
  assert.equal(agreed({ 1: 30, 2: 30, 3: 30 }, view, 20), 19);
  assert.equal(agreed({ 1: 30, 2: 18, 3: 18 }, view, 20), 18);
  // A quorum of the new configuration alone is not enough.
  assert.equal(agreed({ 3: 30, 4: 30, 5: 30 }, view, 20), -1);
  assert.equal(agreed({ 1: 30, 3: 30, 4: 20 }, view, 20), 20);
  assert.equal(agreed({ 1: 30, 2: 30, 4: 30, 5: 25 }, view, 20), 25);
});

test('no transaction is committed that a majority of either configuration lacks', async () => {
  const view = viewOf(config([1, 2, 3], 1), config([2, 3, 4, 5, 6], 50));
  const has = (acked: ReadonlyMap<number, Zxid>, ids: readonly number[], zxid: number): boolean =>
    ids.filter((id) => (acked.get(id) ?? -1) >= zxid).length * 2 > ids.length;
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.integer({ min: 1, max: 7 }), fc.integer({ min: 0, max: 100 }))),
      fc.constantFrom(null, 50),
      (entries, reconfigZxid) => {
        const acked = new Map(entries.map(([id, zxid]) => [id, asZxid(zxid)]));
        const zxid = agreedZxid(acked, view, reconfigZxid === null ? null : asZxid(50));
        if (zxid < 0) return;
        assert.ok(has(acked, [1, 2, 3], zxid));
        if (zxid >= 50 || reconfigZxid === null) assert.ok(has(acked, [2, 3, 4, 5, 6], zxid));
      },
    ),
  );
});

test('nothing is committed in an epoch without transactions', () => {
  assert.equal(agreed({ 1: makeZxid(3, 0), 2: makeZxid(3, 0), 3: 0 }, three), makeZxid(3, 0));
});
