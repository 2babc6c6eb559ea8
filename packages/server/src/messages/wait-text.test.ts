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

test('the remedy asks for no more members than the quorum lacks', () => {
  const view = new QuorumView(quorumVerifierOf(parseQuorumConfig(linesOf(1, 2, 3, 4, 5)), null));
  const remedyWith = (...looking: number[]) => {
    const voters = [1, 2, 4, 5].map((sid) => ({
      sid,
      failure: looking.includes(sid) ? null : 'ECONNREFUSED',
      vote: null,
      ...(looking.includes(sid) && voteOf(PeerState.looking, 1, 2, 3, 4, 5)),
    }));
    return leaderWaitText(waitOf({}, { view, voters }));
  };
  assert.match(remedyWith(), /Start 2 of the servers 1, 2, 4, 5, or open/);
  assert.match(remedyWith(5), /Start server 1 or server 2 or server 4, or open/);
});

test('each cause of a wait has its own words and remedy', () => {
  assert.equal(
    leaderWaitText(waitOf({ failure: 'ECONNREFUSED' })),
    'Server 3 needs 2 of the voters 1, 2, 3. Of the others, server 1 at zk1:3888 refuses the connection; server 2 at zk2:3888 refuses the connection. Start server 1 or server 2, or open the election port there.',
  );
  for (const [wait, expected] of [
    [waitOf({ failure: 'ETIMEDOUT' }), /does not answer in time\. Check the machine/],
    [waitOf({ failure: 'ENOTFOUND' }), /does not resolve\. Correct the host/],
    [waitOf({ failure: 'EHOSTUNREACH' }), /\(EHOSTUNREACH\)\. Check the route/],
    [waitOf({ failure: 'closed' }), /closes it\. Look for a refusal/],
    [waitOf({ failure: 'noReturn' }), /does not connect back\. Check .* reach zk3:3888.* frozen/],
    [waitOf({}), /connected, but silent\. Look for a frozen/],
    [waitOf(voteOf(PeerState.leading, 1, 2, 3)), /leads \(heard 2 s ago\).*port, zk1:2888/],
    [waitOf({}, { leaderId: 2, phase: 'discovery' }), /an epoch of server 2.*port, zk2:2888/],
    [waitOf({}, { leaderId: 3, phase: 'discovery' }), /is elected.*its quorum port, zk3:2888/],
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
  assert.match(lines[2] ?? '', /server 3 has had no leader for 9 s\. Server 3 needs 2 of.* Look /);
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
  ]) {
    assert.match(text, /removed or replaced[.,] stop it/i);
    assert.doesNotMatch(text, /reconfig/);
  }
});

test('a member is never told to stop unless the others serve without it', () => {
  for (const contact of [
    { failure: 'noReturn' },
    { failure: 'closed' },
    { failure: 'ECONNRESET' },
    voteOf(PeerState.looking, 1, 2),
  ])
    assert.doesNotMatch(leaderWaitText(waitOf(contact)), /stop|removed/i);
});

test('voters with different faults give one remedy, after the states of all', () => {
  const voters = ['ETIMEDOUT', 'ECONNREFUSED'].map((failure, at) => ({
    sid: at + 1,
    failure,
    vote: null,
  }));
  assert.match(
    leaderWaitText(waitOf({}, { voters })),
    /in time; server 2 .* the connection\. Start server 2, or open the election port there\.$/,
  );
});

const peersAt = (bound: string, others: string) => ({
  boundAddresses: [bound],
  addressOf: () => others,
});

test('a member on loopback beside remote voters says so first', () => {
  const peers = peersAt('127.0.1.1', '192.0.2.1');
  const ensemble = { myId: 3, members: parseQuorumConfig(linesOf(1, 2, 3)), removedSelf: null };
  const context = { ensemble, membership: { wasListed: false } };
  for (const leaderWait of [
    waitOf({ failure: 'noReturn' }, { hasJoined: false }),
    waitOf({ failure: 'ECONNREFUSED' }),
    waitOf({ failure: 'ECONNREFUSED' }, founding),
  ]) {
    const { text, ...rest } =
      statusOf({ view: leaderWait.view, leaderWait, context }, null, peers) ?? {};
    assert.match(text ?? '', /^Server 3 listens for members on 127\.0\.1\.1.* zk3 .*\/etc\/hosts/);
    assert.doesNotMatch(text ?? '', /reconfig|Start |set-up/);
    assert.deepEqual(rest, { seemsUnlisted: false });
  }
  const self = parseMember(3, 'localhost:2888:3888');
  assert.match(leaderWaitText(waitOf({}, { self, hasJoined: false }), peers), /line server\.3/);
});

test('loopback is not blamed on one machine, behind a proxy, or with a port on all addresses', () => {
  const down = { failure: 'ECONNREFUSED' };
  const self = parseMember(3, '127.0.0.1:2888:3888');
  for (const text of [
    leaderWaitText(waitOf(down), peersAt('127.0.0.1', '127.0.0.2')),
    leaderWaitText(waitOf(down, { self }), peersAt('127.0.0.1', '192.0.2.1')),
    leaderWaitText(waitOf(down), peersAt('::', '192.0.2.1')),
  ])
    assert.match(text, /^Server 3 needs .* zk1:3888 \([\d.]+\) refuses .* Start server 1/);
});

/** A voter with a vote for server 2, whose lines differ from those of server 3 by a replacement. */
function voterOf(sid: number, state: PeerState, from = '', to = ''): VoterContact {
  const configText = linesOf(1, 2, 3).replace(from, to);
  return { sid, failure: null, vote: { state, leader: 2, configText, ageMs: 2000 } };
}

test('a line with a wrong port names the member that has it, and both ports', () => {
  const textOf = (voters: VoterContact[], leaderId: number | null) =>
    leaderWaitText(waitOf({}, { voters, leaderId, phase: leaderId ? 'discovery' : 'election' }));
  const moved = ['zk2:2888', 'zk2:2999'] as const;
  const leader = voterOf(2, PeerState.leading, ...moved);
  for (const leaderId of [2, null]) {
    assert.equal(
      textOf([voterOf(1, PeerState.following, ...moved), leader], leaderId),
      'Server 3 has the quorum port 2888 in its line server.2, but server 2 listens on 2999. Correct that line on server 3, and restart it.',
    );
  }
  assert.match(
    textOf([voterOf(1, PeerState.looking, 'zk3:2888', 'zk3:2999')], 3),
    /^Server 1 has the quorum port 2999 in its line server.3, but server 3 listens on 2888\./,
  );
  const refused = { sid: 2, failure: 'ECONNREFUSED', vote: null };
  assert.match(
    textOf([voterOf(1, PeerState.following, 'zk2:2888:3888', 'zk2:2888:3999'), refused], null),
    /^Server 3 has the election port 3888 in its line server.2, but the members that serve have 3999/,
  );
  // Server 1 follows with the same line as server 3, so a proxy forwards that port.
  assert.match(textOf([voterOf(1, PeerState.following), leader], 2), /^Server 3 waits for an/);
});

test('without a follower, a port behind a proxy is not called wrong', () => {
  const mapped = ['zk2:2888:3888', 'zk2:12888:13888'] as const;
  const dead = { ...voterOf(2, PeerState.looking, ...mapped), failure: 'ECONNREFUSED' };
  const text = leaderWaitText(waitOf({}, { voters: [dead], leaderId: null, phase: 'election' }));
  assert.match(text, /^Server 3 needs .* Start server 2/);
  const voters = [voterOf(2, PeerState.leading, ...mapped)];
  assert.match(
    leaderWaitText(waitOf({}, { voters, leaderId: 2, phase: 'discovery' })),
    /Unless a proxy forwards that port, correct .* Server 3 waits for/,
  );
});

test('a member that is cut off from a leader that others follow blames only the link', () => {
  const textOf = (state: PeerState) => {
    const voters = [voterOf(1, state), { sid: 2, failure: 'ETIMEDOUT', vote: null }];
    return leaderWaitText(waitOf({}, { voters }));
  };
  assert.match(
    textOf(PeerState.following),
    /^Server 3 is cut off from the leader: .* Check the firewalls and the network between server 3 and server 2\.$/,
  );
  assert.match(textOf(PeerState.looking), /Check the machine of server 2/);
});
