/** Members of a release before 0.8.0, which lack fields in their claims. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { served, start, write } from '../testing/wrong-disks.ts';

/** Hides fields in all that a member sends. The set can change while the member runs. */
function hideFields(cluster: ScriptedCluster, id: number, fields: ReadonlySet<string>): void {
  const { fabric } = cluster;
  const networkOf = fabric.networkOf.bind(fabric);
  fabric.networkOf = (host, clock) => {
    const network = networkOf(host, clock);
    if (host !== cluster.member(id).host) return network;
    const send = network.send.bind(network);
    network.send = (stream, bytes, from, to) => {
      let text = Buffer.from(bytes.subarray(from, to)).toString('latin1');
      for (const field of fields) text = text.replaceAll(`"${field}"`, `"${field.toUpperCase()}"`);
      return send(stream, Buffer.from(text, 'latin1'), 0, text.length);
    };
    return network;
  };
}

for (const [release, missing] of [
  ['0.6.0', ['answersEarly']],
  ['0.3.0', ['answersEarly', 'ownEpoch']],
] as const) {
  test(`a leader refuses a learner of ${release}, which joins after its upgrade`, () => {
    const cluster = new ScriptedCluster();
    cluster.expectRefusal(/Meerkat before 0\.7\.0/);
    const hidden = new Set<string>(missing);
    hideFields(cluster, 1, hidden);
    write(cluster.start(2, 3), '/before');
    start(cluster, 1);
    assert.deepEqual(served(cluster, '/before'), [2, 3]);
    assert.match(cluster.notices.join('\n'), /runs Meerkat before 0\.7\.0.*Upgrade it/);
    hidden.clear();
    write(cluster, '/after');
    assert.deepEqual(served(cluster, '/before'), [1, 2, 3]);
  });
}

test('a learner refuses a leader of 0.7.0, and joins after its upgrade', () => {
  const skipped = { service: 'A quorum waits until its outdated member is upgraded.' };
  const cluster = new ScriptedCluster({ skipped });
  cluster.expectRefusal(/Meerkat before 0\.8\.0/);
  const hidden = new Set<string>();
  hideFields(cluster, 3, hidden);
  write(cluster.start(), '/before');
  cluster.crash([cluster.member(1)]);
  write(cluster, '/missed');
  hidden.add('passwords').add('confirmsSyncs');
  start(cluster, 1);
  assert.ok(!served(cluster, '/before').includes(1));
  assert.match(cluster.notices.join('\n'), /runs Meerkat before 0\.8\.0, upgrade it/);
  hidden.clear();
  write(cluster, '/after');
  assert.deepEqual(served(cluster, '/missed'), [1, 2, 3]);
});

test('a write that only a member of 0.3.0 still has waits for its upgrade', () => {
  const skipped = { service: 'A quorum waits until its outdated member is upgraded.' };
  const cluster = new ScriptedCluster({ skipped });
  cluster.expectRefusal(/history cannot be identified/);
  const hidden = new Set<string>();
  hideFields(cluster, 1, hidden);
  write(cluster.start(), '/first');
  cluster.crash([cluster.member(2)]);
  cluster.advanceTicks(10);
  write(cluster, '/missed');
  cluster.crash([cluster.member(1), cluster.member(3)]);
  hidden.add('answersEarly').add('ownEpoch');
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/first'), []);
  assert.match(cluster.notices.join('\n'), /history cannot be identified/);
  hidden.clear();
  write(cluster, '/after');
  assert.deepEqual(served(cluster, '/missed'), [1, 2]);
});
