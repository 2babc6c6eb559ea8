import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeZxid } from '@meerkat/protocol';
import type { Candidate } from '../../election/index.ts';
import { SmallFiles } from '../testing/small-files.ts';
import { ForeignDisk } from './foreign-disk.ts';
import { ForeignVoters, type RunningEpoch } from './foreign-voters.ts';

const directory = '/data/version-2';

/** A role in epoch 3 after ten transactions. The test decides when a quorum answers. */
class Epoch implements RunningEpoch {
  readonly epoch = 3;
  newestZxid: number = makeZxid(3, 10);
  readonly asked: (() => void)[] = [];

  confirmQuorum(onConfirmed: () => void): void {
    this.asked.push(onConfirmed);
  }
}

function votersOn(disk: SmallFiles, found: string[] = []): ForeignVoters {
  const voters = new ForeignVoters(disk.disk, ({ leader, peerEpoch }, epoch) => {
    found.push(`${leader} of ${peerEpoch} in ${epoch}`);
  });
  voters.load(directory);
  return voters;
}

function candidate(leader: number, peerEpoch: number, counter: number): Candidate {
  return { leader, peerEpoch, zxid: makeZxid(peerEpoch, counter) };
}

test('a voter in a later epoch is foreign once a quorum confirms the running one', () => {
  const found: string[] = [];
  const disk = new SmallFiles();
  const voters = votersOn(disk, found);
  const epoch = new Epoch();
  const ahead = candidate(1, 100, 0);
  voters.onCandidate(ahead, epoch);
  voters.onCandidate(ahead, epoch);
  assert.equal(epoch.asked.length, 1);
  assert.equal(voters.isForeign(ahead), false);
  epoch.asked[0]?.();
  assert.equal(voters.isForeign(ahead), true);
  assert.equal(voters.isForeign(candidate(1, 100, 1)), false);
  assert.equal(voters.isForeign(candidate(2, 100, 0)), false);
  assert.deepEqual(found, ['1 of 100 in 3']);
  assert.equal(votersOn(disk).isForeign(ahead), true);
  assert.deepEqual([...disk.files.values()], ['format 1\nserver 1 epoch 100 at 0x6400000000\n']);
});

test('a foreign voter is remembered after a restart, whatever its epoch is', () => {
  // The last of these epochs have zxids of 14 hexadecimal digits.
  for (const peerEpoch of [100, 0xfffff, 0x100000, 0x1ffc53, 0x1fffff]) {
    const disk = new SmallFiles();
    const ahead = candidate(1, peerEpoch, 2);
    const epoch = new Epoch();
    votersOn(disk).onCandidate(ahead, epoch);
    epoch.asked[0]?.();
    assert.equal(votersOn(disk).isForeign(ahead), true, `epoch ${peerEpoch}`);
  }
});

test('a listed voter counts again at the same zxid once it has gained the history id', () => {
  for (const id of ['lacking', 'unknown', 'synchronised'] as const) {
    const disk = new SmallFiles();
    const ahead = candidate(1, 4, 2);
    const epoch = new Epoch();
    votersOn(disk).onCandidate(ahead, epoch, id);
    epoch.asked[0]?.();
    const restarted = votersOn(disk);
    restarted.onCandidate(ahead, null, 'lacking');
    restarted.onCandidate(ahead, null, 'unknown');
    assert.equal(restarted.isForeign(ahead), true);
    // A copy of this ensemble that has run elsewhere may have had the id all along.
    restarted.onCandidate(ahead, null, 'synchronised');
    assert.equal(restarted.isForeign(ahead), id !== 'lacking');
    assert.equal(votersOn(disk).isForeign(ahead), id !== 'lacking');
  }
});

test('a voter in the running epoch is foreign if it has transactions that the leader never proposed', () => {
  const voters = votersOn(new SmallFiles());
  const epoch = new Epoch();
  voters.onCandidate(candidate(1, 3, 10), epoch);
  voters.onCandidate(candidate(1, 2, 999), epoch);
  assert.equal(epoch.asked.length, 0);
  // A follower may only be behind: it has everything from before the answer of the quorum.
  voters.onCandidate(candidate(1, 3, 12), epoch);
  epoch.newestZxid = makeZxid(3, 12);
  epoch.asked[0]?.();
  assert.equal(voters.isForeign(candidate(1, 3, 12)), false);
  voters.onCandidate(candidate(1, 3, 13), epoch);
  epoch.asked[1]?.();
  assert.equal(voters.isForeign(candidate(1, 3, 13)), true);
});

test('voters are not checked while this member is in no epoch, or if they have no database', () => {
  const voters = votersOn(new SmallFiles());
  const epoch = new Epoch();
  voters.onCandidate(candidate(1, 100, 0), null);
  voters.onCandidate({ leader: 1, peerEpoch: 100, zxid: -1 }, epoch);
  assert.equal(epoch.asked.length, 0);
  assert.equal(voters.isForeign(candidate(1, 100, 0)), false);
});

test('a foreign voter is removed when it returns with another disk, or the ensemble reaches its epoch', () => {
  const disk = new SmallFiles();
  const voters = votersOn(disk);
  const epoch = new Epoch();
  for (const leader of [1, 2]) {
    voters.onCandidate(candidate(leader, 100 + leader, 0), epoch);
    epoch.asked.at(-1)?.();
  }
  assert.equal(voters.isForeignLearner(1, 101), true);
  assert.equal(voters.isForeignLearner(1, 3), false);
  // A vote for another candidate says nothing about the voter's history.
  voters.onCandidate({ leader: 1, peerEpoch: 101, zxid: -1 }, null);
  assert.equal(voters.isForeignLearner(1, 101), true);
  voters.onCandidate(candidate(1, 3, 4), null);
  assert.equal(voters.isForeignLearner(1, 101), false);
  assert.equal(votersOn(disk).isForeign(candidate(2, 102, 0)), true);
  const reached = { epoch: 101, newestZxid: makeZxid(101, 0), confirmQuorum: () => {} };
  voters.onEpoch(reached);
  assert.equal(voters.isForeign(candidate(2, 102, 0)), true);
  voters.onEpoch({ ...reached, epoch: 102, newestZxid: makeZxid(102, 0) });
  assert.equal(voters.isForeign(candidate(2, 102, 0)), false);
  assert.deepEqual([...disk.files], []);
});

test('unreadable lines of the list are ignored', () => {
  const disk = new SmallFiles();
  const text = 'server 1 epoch 100 at 0x6400000000\nserver 2 epoch x at 0x1\n\nserver 3\n';
  disk.files.set(`${directory}/foreignVoters`, text);
  const voters = votersOn(disk);
  assert.equal(voters.isForeign(candidate(1, 100, 0)), true);
  assert.equal(voters.isForeignLearner(2, 1000), false);
  assert.equal(voters.isForeignLearner(3, 1000), false);
});

test('a disk is foreign when an earlier epoch runs for longer than a leader without a quorum can last', () => {
  const disk = new ForeignDisk(1000);
  assert.equal(disk.onEarlierEpochRunning(3, 0), false);
  assert.equal(disk.onEarlierEpochRunning(3, 1000), false);
  // Another leader may be cut off as well.
  assert.equal(disk.onEarlierEpochRunning(4, 1001), false);
  assert.equal(disk.onEarlierEpochRunning(4, 2001), false);
  assert.equal(disk.isProved, false);
  assert.equal(disk.onEarlierEpochRunning(4, 2002), true);
  assert.equal(disk.onEarlierEpochRunning(4, 3000), false);
  assert.equal(disk.isProved, true);
  disk.onJoined();
  assert.equal(disk.isProved, false);
});
