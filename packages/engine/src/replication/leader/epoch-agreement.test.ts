import assert from 'node:assert/strict';
import test from 'node:test';
import { parseQuorumConfig } from '../../quorum/quorum-config.ts';
import { quorumVerifierOf } from '../../quorum/quorum-verifier.ts';
import { QuorumView } from '../../quorum/quorum-view.ts';
import { EpochAgreement } from './epoch-agreement.ts';

const text = [1, 2, 3, 4, 5].map((id) => `server.${id}=host${id}:2888:3888`).join('\n');

/** Member 3 leads, and all voters are intact. */
function begin(view = new QuorumView(quorumVerifierOf(parseQuorumConfig(text)))): EpochAgreement {
  return new EpochAgreement(3, (sids) => {
    const tracker = view.newTracker();
    for (const sid of sids) tracker.addAck(sid);
    return tracker.hasAllQuorums() ? 'continues' : 'refused';
  });
}

test('a fork skips epochs, and stays one when intact voters accept it later', () => {
  const agreement = new EpochAgreement(3, (sids) => {
    if (sids.has(1)) return 'continues';
    return sids.has(2) ? 'forks' : 'refused';
  });
  for (const sid of [3, 2]) agreement.addAcceptedEpoch(sid, 4, true);
  for (const sid of [3, 1]) agreement.addAcceptance(sid);
  assert.deepEqual([agreement.epoch, agreement.isAccepted, agreement.isFork], [45, true, true]);
});

test('the epoch is one more than the last one accepted by any member of a quorum', () => {
  const agreement = begin();
  agreement.addAcceptedEpoch(3, 4, true);
  agreement.addAcceptedEpoch(1, 7, true);
  assert.equal(agreement.isChosen, false);
  agreement.addAcceptedEpoch(2, 0, true);
  assert.equal(agreement.isChosen, true);
  assert.equal(agreement.epoch, 8);
});

test('a server that comes after the epoch is chosen does not change it', () => {
  const agreement = begin();
  for (const sid of [3, 1, 2]) agreement.addAcceptedEpoch(sid, 4, true);
  agreement.addAcceptedEpoch(5, 90, true);
  assert.equal(agreement.epoch, 5);
});

test('a server without a vote does not affect the epoch', () => {
  const agreement = begin();
  agreement.addAcceptedEpoch(3, 4, true);
  for (const sid of [6, 7, 8]) agreement.addAcceptedEpoch(sid, 99, false);
  assert.equal(agreement.isChosen, false);
  assert.equal(agreement.epoch, 5);
});

test('no epoch is agreed on without the leader itself', () => {
  const agreement = begin();
  for (const sid of [1, 2, 4, 5]) agreement.addAcceptedEpoch(sid, 4, true);
  assert.equal(agreement.isChosen, false);
  for (const sid of [1, 2, 4, 5]) agreement.addAcceptance(sid);
  assert.equal(agreement.isAccepted, false);
  agreement.addAcceptedEpoch(3, 1, true);
  agreement.addAcceptance(3);
  assert.ok(agreement.isChosen && agreement.isAccepted);
});

test('a server that comes twice counts once', () => {
  const agreement = begin();
  agreement.addAcceptedEpoch(3, 1, true);
  for (let i = 0; i < 5; i++) agreement.addAcceptedEpoch(1, i, true);
  assert.equal(agreement.isChosen, false);
  agreement.addAcceptance(3);
  for (let i = 0; i < 5; i++) agreement.addAcceptance(1);
  assert.equal(agreement.isAccepted, false);
});

test('during a reconfiguration an epoch needs a quorum of both configurations', () => {
  const verifierOf = (ids: readonly number[], version: number) => {
    const lines = ids.map((id) => `server.${id}=host${id}:2888:3888`);
    return quorumVerifierOf(parseQuorumConfig([...lines, `version=${version}`].join('\n')));
  };
  const view = new QuorumView(verifierOf([1, 2, 3], 1), verifierOf([3, 4, 5], 2));
  const agreement = begin(view);
  for (const sid of [1, 2, 3]) {
    agreement.addAcceptedEpoch(sid, 4, true);
    agreement.addAcceptance(sid);
  }
  assert.equal(agreement.isChosen, false);
  assert.equal(agreement.isAccepted, false);
  agreement.addAcceptedEpoch(4, 7, true);
  agreement.addAcceptance(4);
  assert.ok(agreement.isChosen && agreement.isAccepted);
  assert.equal(agreement.epoch, 8);
});

test('an acceptance counts beside a later voter when it was confirmed after that one has come', () => {
  const agreement = begin();
  const asked: string[] = [];
  const accept = (sid: number) => {
    const askToConfirm = (arrival: number) => asked.push(`${sid} after ${arrival}`);
    const link = { confirmedArrival: 0, askToConfirm };
    agreement.addAcceptance(sid, link);
    agreement.askToConfirm();
    return link;
  };
  for (const sid of [3, 1, 2, 4]) agreement.addAcceptedEpoch(sid, 4, true);
  agreement.addAcceptance(3);
  const early = accept(1);
  agreement.addAcceptedEpoch(5, 4, true);
  assert.deepEqual(asked, []);
  accept(5);
  assert.deepEqual(asked, ['1 after 2']);
  early.confirmedArrival = 1;
  assert.equal(agreement.isAccepted, false);
  early.confirmedArrival = 2;
  assert.equal(agreement.isAccepted, true);
});

test('late voters do not fork while an intact one only has to confirm its acceptance', () => {
  const agreement = new EpochAgreement(3, (sids) => {
    if (sids.has(1) && sids.size >= 3) return 'continues';
    return sids.has(4) && sids.has(5) ? 'forks' : 'refused';
  });
  const intact = { confirmedArrival: 0, askToConfirm: () => {} };
  for (const sid of [3, 1, 2, 4, 5]) agreement.addAcceptedEpoch(sid, 4, true);
  agreement.addAcceptance(1, intact);
  for (const sid of [3, 4, 5]) agreement.addAcceptance(sid);
  assert.equal(agreement.isAccepted, false);
  intact.confirmedArrival = 2;
  assert.deepEqual([agreement.isAccepted, agreement.isFork], [true, false]);
});

test('the acceptance of a voter that cannot be asked again counts beside a later voter', () => {
  const agreement = begin();
  for (const sid of [3, 1, 2, 4]) agreement.addAcceptedEpoch(sid, 4, true);
  for (const sid of [3, 1, 4]) agreement.addAcceptance(sid);
  assert.equal(agreement.isAccepted, true);
});
