import assert from 'node:assert/strict';
import test from 'node:test';
import {
  foundingText,
  type LeaderWait,
  PeerState,
  parseMember,
  parseQuorumConfig,
  QuorumView,
  quorumVerifierOf,
  type VoterContact,
} from '@meerkat/engine';
import { createLog } from '../logging/create-log.ts';
import { logEnsemble } from './ensemble-log.ts';
import { leaderWaitText, seemsUnlisted, waitOf as statusOf } from './wait-text.ts';

const linesOf = (...ids: number[]) => ids.map((id) => `server.${id}=zk${id}:2888:3888`).join('\n');

/** The wait of server 3, which knows the same of servers 1 and 2. */
function waitOf(contact: Partial<VoterContact>, more: Partial<LeaderWait> = {}): LeaderWait {
  return {
    waitedMs: 9000,
    self: parseMember(3, 'zk3:2888:3888'),
    view: new QuorumView(quorumVerifierOf(parseQuorumConfig(linesOf(1, 2, 3)), null)),
    phase: 'election',
    leaderId: null,
    hasJoined: true,
    wasListed: false,
    filesText: null,
    voters: [1, 2].map((sid) => ({ sid, failure: null, vote: null, ...contact })),
    ...more,
  };
}

function voteOf(state: PeerState, ...ids: number[]): Partial<VoterContact> {
  return { vote: { state, leader: 2, configText: linesOf(...ids), ageMs: 2000 } };
}

/** The status of a member that serves, and has started with a fourth line. */
function statusAt(myId: number, wasListed = false) {
  const ensemble = { myId, members: parseQuorumConfig(linesOf(1, 2, 3, 4)), removedSelf: null };
  const context = { ensemble, membership: { wasListed } };
  return statusOf({ view: waitOf({}).view, leaderWait: null, context });
}

test('a member without a Kerberos ticket does not blame the others', () => {
  const leaderWait = waitOf({ failure: 'closed by the peer' }, { hasJoined: false });
  const ensemble = { myId: 3, members: parseQuorumConfig(linesOf(1, 2, 3)), removedSelf: null };
  const context = { ensemble, membership: { wasListed: false } };
  const wait = statusOf({ view: leaderWait.view, leaderWait, context }, 'no KDC');
  assert.match(wait?.text ?? '', /^Server 3 gets no Kerberos ticket: no KDC\. Check that it/);
  assert.doesNotMatch(wait?.text ?? '', /reconfig|refus/);
  assert.equal(wait?.seemsUnlisted, false);
});

test('each cause of a wait has its own words and remedy', () => {
  assert.equal(
    leaderWaitText(waitOf({ failure: 'ECONNREFUSED' })),
    'Start server 1 and server 2, or open the election port there. Server 3 needs 2 of the voters 1, 2, 3. Of the others, server 1 at zk1:3888 refuses the connection; server 2 at zk2:3888 refuses the connection.',
  );
  for (const [wait, expected] of [
    [waitOf({ failure: 'ETIMEDOUT' }), /^Check the machine.*does not answer in time/],
    [waitOf({ failure: 'ENOTFOUND' }), /^Correct the host.*does not resolve/],
    [waitOf({ failure: 'EHOSTUNREACH' }), /^Check the route.*\(EHOSTUNREACH\)/],
    [waitOf({ failure: 'closed' }), /^Look for a refusal.*closes it/],
    [waitOf({ failure: 'noReturn' }), /^Check that .* can reach.*does not connect back/],
    [waitOf({}), /^Look for a frozen.*connected, but silent/],
    [waitOf(voteOf(PeerState.leading, 1, 2, 3)), /port, zk1:2888.*leads \(heard 2 s ago\)/],
    [waitOf({}, { leaderId: 2, phase: 'discovery' }), /port, zk2:2888.*an epoch of server 2/],
    [waitOf({}, { filesText: 'server 1 is empty' }), /^Server 1 is empty\. /],
  ] as const) {
    assert.match(leaderWaitText(wait), expected);
    assert.equal(seemsUnlisted(wait), false);
  }
});

test('a new member advises its reconfig, and not to start the others', () => {
  for (const wait of [
    waitOf({ failure: 'closed' }, { hasJoined: false }),
    waitOf({ failure: 'noReturn' }, { hasJoined: false }),
    waitOf(voteOf(PeerState.following, 1, 2), { hasJoined: false }),
  ]) {
    assert.match(
      leaderWaitText(wait),
      /reconfig -add '3=zk3:2888:3888:participant;<clientPort>'.* or Curator uses only/,
    );
    assert.doesNotMatch(leaderWaitText(wait), /Start /);
  }
  assert.equal(seemsUnlisted(waitOf({ failure: 'ECONNREFUSED' }, { hasJoined: false })), false);
});

test('a new member that follows before its reconfig says that it is not listed', () => {
  assert.equal(statusAt(3), null);
  assert.equal(statusAt(4)?.seemsUnlisted, true);
  assert.match(statusAt(4)?.text ?? '', /not in the configuration.*reconfig -add '4=zk4:/);
});

test('a member logs its first election, and each report of its wait', () => {
  const lines: string[] = [];
  const write = (line: string): number => lines.push(line);
  const log = createLog({ format: 'json', level: 'info', write, monotonicMs: () => 0 });
  const events = logEnsemble(log, 3, { onRole() {}, onEnsembleFailed() {}, onMembersChanged() {} });
  events.onFirstElection?.();
  events.onWaiting?.(waitOf({}));
  events.onWaiting?.(waitOf({}));
  assert.equal(lines.length, 3);
  assert.match(lines[0] ?? '', /server 3 is looking for a leader/);
  assert.match(lines[2] ?? '', /server 3 has had no leader for 9 s\. Look .* Server 3 needs 2 of/);
});

const founding = { hasJoined: false, filesText: `${foundingText} servers 1, 2` };

test('a new ensemble names only the voters that it waits for', () => {
  const text = 'This new ensemble waits for zk1 and zk2. Run meerkat set-up there, or start them.';
  const wait = waitOf({ failure: 'ECONNREFUSED' }, founding);
  assert.equal(leaderWaitText(wait), text);
  const lines: string[] = [];
  const write = (line: string): number => lines.push(line);
  const log = createLog({ format: 'json', level: 'info', write, monotonicMs: () => 0 });
  const events = logEnsemble(log, 3, { onRole() {}, onEnsembleFailed() {}, onMembersChanged() {} });
  events.onEnsembleNotice('waiting', null, founding.filesText);
  assert.deepEqual(lines, []);
});

test('a new ensemble names a real obstacle, and does not take it for a missing reconfig', () => {
  for (const [failure, obstacle] of [
    ['ENOTFOUND', /start them\. Of the others, .* does not resolve\. Correct the host/],
    ['closed', /start them\. Of the others, .* closes it\. Look for a refusal/],
  ] as const) {
    const text = leaderWaitText(waitOf({ failure }, founding));
    assert.match(text, obstacle);
    assert.doesNotMatch(text, /reconfig|needs|Files/);
  }
});

test('a former member advises to stop it, and not to add it', () => {
  const removed = { self: parseMember(4, 'zk4:2888:3888'), wasListed: true };
  for (const text of [
    statusAt(4, true)?.text ?? '',
    leaderWaitText(waitOf(voteOf(PeerState.following, 1, 2, 3), removed)),
    leaderWaitText(waitOf(voteOf(PeerState.following, 1, 2))),
    leaderWaitText(waitOf({ failure: 'closed' })),
  ]) {
    assert.match(text, /removed or replaced[.,] stop it/i);
    assert.doesNotMatch(text, /reconfig/);
  }
});
