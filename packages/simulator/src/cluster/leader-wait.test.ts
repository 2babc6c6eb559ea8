import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PeerState } from '@meerkat/engine';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';

function contactsOf({ replica }: EnsembleMember): unknown[] | undefined {
  const voters = replica?.member?.leaderWait?.voters;
  return voters?.map(({ failure, vote }) => failure ?? vote?.state ?? 'silent');
}

test('a waiting member knows of each voter why it does not count', () => {
  const cluster = new ScriptedCluster({ voters: 5 });
  const member = cluster.member(4);
  cluster.fabric.setBlocked(member.host, cluster.member(2).host, true);
  cluster.member(3).start();
  member.start();
  cluster.advance(8000);
  const refused = 'connection refused';
  assert.deepEqual(contactsOf(member), [refused, 'ETIMEDOUT', PeerState.looking, refused]);
  assert.equal(member.replica?.member?.leaderWait?.hasJoined, false);
});

test('a vote from before the wait does not hide that a voter is silent', () => {
  const cluster = new ScriptedCluster().start();
  const member = cluster.first('following');
  assert.equal(contactsOf(member), undefined);
  cluster.isolate(member);
  cluster.until(() => member.role === 'looking');
  cluster.advance(100);
  // It has closed the link to its leader.
  assert.deepEqual(contactsOf(member), ['silent', 'closed']);
});

test('a member reports its wait from its start, at growing intervals, until it serves', () => {
  const cluster = new ScriptedCluster();
  const member = cluster.member(1);
  const reports: number[] = [];
  member.onWaiting = (waitedMs) => reports.push(Math.round(waitedMs / 1000));
  member.start();
  cluster.advance(220_000);
  assert.deepEqual(reports, [0, 3, 9, 21, 45, 93, 153, 213]);
  cluster.start(2, 3).advance(100_000);
  assert.equal(reports.length, 8);
});
