import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseQuorumConfig } from '../../quorum/quorum-config.ts';
import { quorumVerifierOf } from '../../quorum/quorum-verifier.ts';
import { QuorumView } from '../../quorum/quorum-view.ts';
import { type LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import { QuorumRounds } from './quorum-rounds.ts';

const text = [1, 2, 3, 4, 5].map((id) => `server.${id}=h${id}:2888:3888:participant;2181`);
const view = new QuorumView(quorumVerifierOf(parseQuorumConfig(text.join('\n')), null));

function link(sid: number, answeredRound: number, type = 'participant'): LearnerHandler {
  return {
    stage: LearnerStage.serving,
    type,
    sid,
    contact: { pings: { answered: answeredRound } },
  } as LearnerHandler;
}

test('a round is sent when it is requested, once for all requests', () => {
  const rounds = new QuorumRounds();
  assert.equal(rounds.isDue, false);
  assert.equal(rounds.request(), 1);
  assert.equal(rounds.request(), 1);
  assert.equal(rounds.isDue, true);
  rounds.onPingSent();
  assert.equal(rounds.isDue, false);
  assert.equal(rounds.isAwaited, true);
  // A round that was sent before does not confirm this request.
  assert.equal(rounds.request(), 2);
});

test('a round is confirmed by a quorum of voters including the leader', () => {
  const rounds = new QuorumRounds();
  rounds.request();
  rounds.onPingSent();
  assert.equal(rounds.countAnswers(1, [link(2, 0), link(3, 0)], view), false);
  assert.equal(
    rounds.countAnswers(1, [link(2, 1), link(9, 1), link(3, 1, 'observer')], view),
    false,
  );
  assert.equal(rounds.countAnswers(1, [link(2, 1), link(3, 1)], view), true);
  assert.equal(rounds.confirmed, 1);
  assert.equal(rounds.isAwaited, false);
  assert.equal(rounds.countAnswers(1, [link(2, 1), link(3, 1)], view), false);
});

test('answers without a PING do not confirm later rounds', () => {
  const rounds = new QuorumRounds();
  rounds.request();
  rounds.onPingSent();
  rounds.countAnswers(1, [link(2, 7), link(3, 7)], view);
  assert.equal(rounds.confirmed, 1);
});

test('the number of unanswered rounds is limited', () => {
  const rounds = new QuorumRounds();
  let sent = 0;
  for (let i = 0; i < 1000; i++) {
    rounds.request();
    if (!rounds.isDue) continue;
    rounds.onPingSent();
    sent++;
  }
  assert.ok(sent > 1 && sent < 100);
  assert.ok(rounds.isAwaited);
  rounds.countAnswers(1, [link(2, sent), link(3, sent)], view);
  assert.equal(rounds.isDue, true);
});
