import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterEvent, MemberState } from '@meerkat/api';
import { healthFindings, healthText, summaryText } from '@meerkat/api/text';
import { overdueSync } from '../../four-letter-words/monitor-word.ts';
import { answerText, type WordContext } from '../../four-letter-words/word-context.ts';
import { contactNotes } from '../../members/contact-report.ts';
import type { Silence } from '../../members/inquirer.ts';
import type { MemberFacts } from '../../members/member-facts.ts';
import { memberPlaces } from '../../members/member-places.ts';
import { bareReport, parseMntr } from '../../members/member-report.ts';
import { factsOf } from '../../members/testing/member-facts.ts';
import { type Unreached, waitNotes } from '../../members/wait-report.ts';
import { clusterEvents } from './absences.ts';
import { clusterHealth } from './cluster-health.ts';
import { clusterQuotas } from './cluster-memory.ts';
import { describeMembers } from './describe-members.ts';
import { confirmVoters } from './reliable-voters.ts';
import { crossCheck, type Survey } from './survey.ts';
import { withRates } from './with-rates.ts';

type Said = MemberState | [MemberState, Record<string, number>];

/** A survey of the members zk1, zk2 and so on. */
function surveyOf(said: readonly Said[], changes: Partial<MemberFacts> = {}): Survey {
  const servers = said.map((each, i) => `zk${i + 1}:1:2${each === 'observer' ? ':observer' : ''}`);
  const facts = factsOf(servers, changes);
  const members = memberPlaces(facts).map((place, index) => {
    const each = said[index] ?? 'unknown';
    const [state, figures] = typeof each === 'string' ? [each, {}] : each;
    const zxid =
      state === 'leader' || state === 'follower' ? (figures.zxid ?? 0x2_0000_0009) : null;
    return { ...place, ...bareReport(state), zxid, figures: new Map(Object.entries(figures)) };
  });
  return crossCheck({ timeMs: 0, facts, members }, null);
}

/** A Meerkat leader with these measurements of its learners 2 and 3. */
function measuring(figures: Record<string, number>): Said {
  const all = Object.entries({ '2_stuck_ms': 0, '3_stuck_ms': 0, ...figures });
  const named = all.map(([name, value]) => [`meerkat_member_${name}`, value] as const);
  return ['leader', { meerkat_leader_epoch: 2, ...Object.fromEntries(named) }];
}

const stoppable = (survey: Survey) =>
  describeMembers(survey).flatMap(({ id, stop }) => (stop.safe ? +id : []));
const causes = (survey: Survey) => describeMembers(survey).map(({ slow }) => slow?.cause ?? null);
const voters = (count: number) =>
  Array.from({ length: count }, (_, i) => `server.${i + 1}=zk${i + 1}:1:2\n`).join('');

/** Confirms a survey while the members give the reports of `later`. */
function confirmed(survey: Survey, later: Survey): Promise<Survey> {
  let attempts = 2;
  return confirmVoters(survey, {
    ask: async ({ id }) => later.members[id - 1] ?? bareReport('unknown'),
    pause: async () => attempts-- > 0,
  });
}

test('only voters that serve with a leader allow another one to stop', () => {
  assert.deepEqual(stoppable(surveyOf(['leader', 'follower', 'follower'])), [1, 2, 3]);
  for (const state of ['looking', 'read-only', 'unreachable', 'unknown', 'recovering'] as const) {
    assert.deepEqual(stoppable(surveyOf(['leader', 'follower', state])), [3], state);
  }
  assert.deepEqual(stoppable(surveyOf(['leader', 'follower', 'observer', 'observer'])), [3, 4]);
  assert.deepEqual(stoppable(surveyOf(['unreachable', 'follower', 'follower'])), []);
  const leaderless = surveyOf(['looking', 'looking', 'recovering', 'observer', 'observer']);
  assert.deepEqual(stoppable(leaderless), [3, 4, 5]);
});

test('the leader of an earlier epoch does not count', () => {
  assert.deepEqual(
    stoppable(surveyOf([['leader', { zxid: 0x1_0000_0020 }], 'leader', 'follower'])),
    [1],
  );
});

test('weights count, and so does a configuration that is only proposed', () => {
  const said = ['leader', 'follower', 'follower'] as const;
  const weighted = [`${voters(3)}group.1=1:2:3\nweight.2=5`];
  assert.deepEqual(stoppable(surveyOf(said, { configurations: weighted })), [1, 3]);
  assert.deepEqual(stoppable(surveyOf(said, { configurations: [voters(3), voters(2)] })), [3]);
});

test('without addresses, the leader knows its followers, but a follower has no evidence', () => {
  assert.deepEqual(stoppable(surveyOf([measuring({}), 'unknown', 'unknown'])), [1, 2, 3]);
  const [own, leader] = describeMembers(
    surveyOf(['follower', 'unknown', 'follower'], { leaderId: 2 }),
  );
  assert.deepEqual(
    [own?.stop.reason, leader?.state, leader?.stop.safe],
    ['noEvidence', 'leader', false],
  );
});

test('the follower of a Java leader counts when it has caught up', async () => {
  const behind = surveyOf(['leader', 'follower', ['follower', { zxid: 0x2_0000_0005 }]]);
  assert.equal(describeMembers(behind)[2]?.lagTransactions, 4);
  assert.deepEqual(stoppable(crossCheck(behind, behind)), [3]);
  assert.deepEqual(stoppable(await confirmed(behind, behind)), [3]);
  assert.deepEqual(
    stoppable(await confirmed(behind, surveyOf(['leader', 'follower', 'follower']))),
    [1, 2, 3],
  );
});

test('the answer to a ping from before the question confirms nothing', async () => {
  const acks = { '1_acks': 0, '2_acks': 0, '3_acks': 0 };
  const at = (pings: Record<string, number>) =>
    surveyOf([measuring({ ...acks, ...pings }), 'follower', 'follower']);
  const survey = at({ '2_pings': 7, '3_pings': 7, '3_pings_pending': 1 });
  assert.deepEqual(stoppable(await confirmed(survey, at({ '2_pings': 8, '3_pings': 8 }))), [3]);
  assert.deepEqual(
    stoppable(await confirmed(survey, at({ '2_pings': 9, '3_pings': 9 }))),
    [1, 2, 3],
  );
});

test('small differences, and the distance of all followers, make no member slow', () => {
  for (const [second, third] of [
    [0.5, 4],
    [30, 50],
  ] as const) {
    const leader = measuring({ '1_ack_ms': 0.4, '2_ack_ms': second, '3_ack_ms': third });
    assert.deepEqual(causes(surveyOf([leader, 'follower', 'follower'])), [null, null, null]);
  }
});

test('the disk of a leader can be slow, and the load of a Java follower is not guessed', () => {
  const leader = measuring({ '1_ack_ms': 20, '2_ack_ms': 1, '3_ack_ms': 9, '3_ping_ms': 8 });
  assert.deepEqual(causes(surveyOf([leader, 'follower', 'follower'])), [
    'disk',
    null,
    'loadOrNetwork',
  ]);
});

test('with a Java leader, the recent syncs of the members are compared', () => {
  const at = (count: number, leaderMs: number, followerMs: number) =>
    surveyOf([
      ['leader', { cnt_fsynctime: count, sum_fsynctime: leaderMs }],
      ['follower', { cnt_fsynctime: count, sum_fsynctime: followerMs }],
    ]);
  assert.deepEqual(causes(withRates({ ...at(110, 9010, 400), timeMs: 2000 }, at(100, 9000, 100))), [
    null,
    'disk',
  ]);
});

test('a waiting member gives its own reasons instead of a guess', () => {
  const textOf = (seemsUnlisted: boolean) => {
    const wait = { text: 'Why.', seemsUnlisted };
    const survey = surveyOf(['looking', 'unknown', 'unknown'], { wait });
    const members = describeMembers(survey);
    return healthText({ members, health: clusterHealth(members, survey.facts), nowMs: 0 }, 'en');
  };
  assert.equal(textOf(false).detail, '1 of 3 voters answers, 2 are needed. Why.');
  assert.deepEqual(textOf(true), {
    headline: 'zk1 does not seem to be part of the ensemble.',
    detail: 'Why.',
  });
});

test('the health is explained in English and in Chinese', () => {
  const survey = surveyOf(['looking', 'unreachable', 'unreachable'], { leaderlessSinceMs: 0 });
  const members = describeMembers(survey);
  const cluster = { members, health: clusterHealth(members, survey.facts), nowMs: 12_000 };
  assert.equal(cluster.health.level, 'critical');
  assert.deepEqual(healthText(cluster, 'en'), {
    headline: 'No leader for 12 s.',
    detail:
      '1 of 3 voters answers, 2 are needed. Start zk2 or zk3. If all run, check the network, and ask another member.',
  });
  assert.equal(
    healthText(cluster, 'zh').detail,
    '3 个投票成员中有 1 个响应，需要 2 个。请启动 zk2 或 zk3。如果已在运行，请检查网络，并询问其他成员。',
  );
});

function healthOf(survey: Survey): string {
  const members = describeMembers(survey);
  const health = clusterHealth(members, survey.facts);
  return `${health.level}: ${healthText({ members, health, nowMs: 0 }, 'en').headline}`;
}

function assessLoad(meerkat_cores: number, meerkat_tls_connections: number): string[] {
  const survey = surveyOf([['leader', { meerkat_cores, meerkat_tls_connections }], 'follower']);
  const members = describeMembers(survey);
  const cluster = { members, health: clusterHealth(members, survey.facts), nowMs: 0 };
  const { level, headline } = summaryText(cluster, 'en');
  assert.equal(headline.endsWith('A member is beyond the supported load.'), level === 'warning');
  return healthFindings(cluster, 'en').map(({ text }) => text.split('. ')[0] ?? '');
}

test('a member with less than half a core, or too many TLS clients, is a warning', () => {
  assert.deepEqual(assessLoad(0.25, 0), ['zk1 may use 0.25 of the 0.5 cores that a member needs']);
  assert.deepEqual(assessLoad(1, 12_001), [
    'zk1 may use 1 of the 1.3 cores that its 12,001 TLS clients need',
  ]);
});

test('a member at the edge of the supported load is no warning', () => {
  assert.deepEqual([assessLoad(0.5, 5000), assessLoad(2, 20_000)], [[], []]);
});

test('an overdue sync is a warning, and critical if the other voters are no quorum', () => {
  const hung = { meerkat_sync_overdue_seconds: 12 };
  const headline = 'zk1 has waited for its disk for 12 s.';
  assert.equal(
    healthOf(surveyOf([['leader', hung], 'follower', 'follower'])),
    `warning: ${headline}`,
  );
  assert.equal(
    healthOf(surveyOf([['leader', hung], ['follower', hung], 'follower'])),
    `critical: ${headline}`,
  );
  const alone = surveyOf([['standalone', hung]]);
  assert.equal(
    healthOf({ ...alone, facts: { ...alone.facts, configurations: [] } }),
    `critical: ${headline}`,
  );
});

test('a member that has left its role still reports its overdue sync', () => {
  const context = { view: { serving: false }, syncOverdueMs: () => 12_000 } as WordContext;
  const figures = Object.fromEntries(parseMntr(answerText(overdueSync, context)));
  assert.equal(
    healthOf(surveyOf(['leader', 'follower', ['looking', figures]])),
    'warning: zk3 has waited for its disk for 12 s.',
  );
});

function clusterOf(survey: Survey) {
  const members = describeMembers(survey);
  return { members, health: clusterHealth(members, survey.facts), nowMs: 0 };
}

test('the health of a new ensemble names only the voters that it waits for', () => {
  const founding = { awaited: ['zk2', 'zk3'], obstacles: '' };
  const wait = { text: '', seemsUnlisted: false, founding };
  const cluster = clusterOf(surveyOf(['looking', 'unknown', 'unknown'], { wait }));
  assert.deepEqual(healthText(cluster, 'en'), {
    headline: 'This new ensemble waits for zk2 and zk3.',
    detail: 'Run meerkat set-up there, or start them.',
  });
  assert.equal(healthText(cluster, 'zh').headline, '新集群正在等待 zk2 和 zk3。');
});

test('the health shows how far a synchronisation has come', () => {
  const detailOf = (leader: Said, figures: Record<string, number>) =>
    healthText(clusterOf(surveyOf([leader, 'looking', ['looking', figures]])), 'en').detail;
  const leader: Said = ['leader', { znode_count: 8000 }];
  const snapshot = { meerkat_sync_znodes: 2000 };
  assert.match(detailOf(leader, snapshot), /zk3 receives a snapshot: 2,000 znodes so far \(25 %\)/);
  assert.match(detailOf('looking', snapshot), /zk3 receives a snapshot: 2,000 znodes so far\./);
  assert.match(detailOf(leader, { meerkat_sync_zxid: 0x2_0000_0002 }), /0x200000002, with 7 to go/);
  assert.match(detailOf(leader, { meerkat_sync_zxid: 0x1_0000_0002 }), /it is at 0x100000002\./);
});

test("the console's headline is not green while the backup has a problem, and names it", () => {
  const cluster = clusterOf(surveyOf(['leader', 'follower', 'follower']));
  const facts = { ageMs: 0, drillAgeMs: 0, reportedBy: 'zk1', failing: [], explanation: '' };
  const backup = { ...facts, level: 'warning', state: 'tooOld', drill: 'none' } as const;
  const { level, headline } = summaryText({ ...cluster, backup: { ...backup, failing: [] } }, 'en');
  assert.deepEqual([level, headline], ['warning', 'All 3 members serve. The backup is too old.']);
  assert.equal(summaryText(cluster, 'en').level, 'ok');
});

test('an observer that is far behind is a warning', () => {
  const survey = surveyOf(['leader', 'follower', 'observer']);
  const summaryAt = (lag: number) => {
    const members = survey.members.map((each) => ({ ...each, zxid: each.isVoter ? 1 + lag : 1 }));
    return summaryText(clusterOf({ ...survey, members }), 'en');
  };
  assert.equal(summaryAt(10_000).level, 'ok');
  const { level, headline, detail } = summaryAt(20_000);
  assert.deepEqual([level, headline], ['warning', 'All 3 members serve, but zk3 is slow.']);
  assert.match(detail, /zk3 is 20,000 transactions behind/);
});

test('refused writes are the headline, and only while the quota is full', () => {
  const headlineAt = (used: number, refused: number): string => {
    const figures = {
      meerkat_data_bytes: used,
      meerkat_data_quota_bytes: 1000,
      meerkat_memory_refused_writes: refused,
    };
    const survey = surveyOf([['leader', figures], 'follower', 'follower']);
    const quotas = clusterQuotas(survey.members).map((each) => ({ ...each, largestSubtree: '/q' }));
    return summaryText({ ...clusterOf(survey), quotas }, 'en').headline;
  };
  const refusal =
    'Writes are refused: the data has filled the memory quota, and its largest subtree is /q. All 3 members serve.';
  const near = 'All 3 members serve. A limit is near: the memory quota.';
  assert.deepEqual(
    [headlineAt(995, 1), headlineAt(1001, 0), headlineAt(995, 0), headlineAt(900, 1)],
    [refusal, refusal, near, near],
  );
  assert.equal(headlineAt(100, 1), 'All 3 members serve.');
});

test('members that Curator does not find are marked, and stay healthy and free to stop', () => {
  const configurations = [`${voters(2)}server.3=zk3:1:2;2181`];
  const survey = surveyOf(['leader', 'follower', 'follower'], { configurations });
  const members = describeMembers(survey);
  assert.deepEqual(
    members.map((each) => each.isHiddenFromCurator),
    [true, true, undefined],
  );
  assert.equal(clusterHealth(members, survey.facts).level, 'ok');
  assert.deepEqual(stoppable(survey), [1, 2, 3]);
});

function eventOf(kind: ClusterEvent['kind'], member: string, timeMs: number): ClusterEvent {
  return { kind, member, timeMs, count: 1, session: null, durationMs: null };
}

/** Adds the events of the leader, newest first, and the failure of an inquiry to zk3. */
function withEvidence(survey: Survey, events: ClusterEvent[], cause?: Silence['cause']): Survey {
  const texts = new Map(contactNotes(events));
  const members = survey.members.map((each) =>
    each.state === 'leader' ? { ...each, texts } : each,
  );
  return { ...survey, members, silences: new Map(cause && [[3, { cause }]]) };
}

test('a member that is down is described by the evidence, with one remedy', () => {
  const detailOf = (
    events: ClusterEvent[],
    silence?: Silence['cause'],
    leader: Said = 'leader',
  ) => {
    const survey = withEvidence(surveyOf(['follower', leader, 'unreachable']), events, silence);
    return healthText(clusterOf(survey), 'en').detail;
  };
  const rest =
    'Run meerkat doctor on its machine, or read its log. Do not stop a voter that serves.';
  const lost = eventOf('memberLost', '3', -12_000);
  assert.equal(
    detailOf([lost], 'refused'),
    `zk3 is not running, or still loads its data: it refuses connections. The leader lost it 12 s ago. ${rest}`,
  );
  assert.match(
    detailOf([eventOf('leaderLost', '3', -5000)], 'silent'),
    /^zk3 does not answer, not even with a refusal: .* lost it 5 s ago/,
  );
  const unexplained = `zk3 does not answer. ${rest}`;
  assert.equal(detailOf([]), unexplained);
  assert.equal(detailOf([eventOf('memberJoined', '3', -9000), lost]), unexplained);
  assert.equal(detailOf([eventOf('leaderLost', '1', -9000), lost]), unexplained);
  assert.equal(detailOf([], 'refused', measuring({ '1_stuck_ms': 0 })), unexplained);
});

test('a follower shows the members that its leader has lost, and an old loss is no finding', () => {
  const own = [eventOf('leaderElected', '2', -50_000)];
  const ofLeader = [
    eventOf('memberJoined', '3', -9000),
    eventOf('memberLost', '3', -12_000),
    eventOf('memberJoined', '3', -40_000),
  ];
  const healthy = surveyOf(['follower', 'leader', 'follower'], { events: own });
  const survey = withEvidence(healthy, ofLeader, 'refused');
  assert.deepEqual(clusterEvents(survey), [...ofLeader.slice(0, 2), ...own]);
  assert.equal(healthText(clusterOf(survey), 'en').detail, 'One member can be stopped.');
  const leading = surveyOf(['leader', 'follower', 'follower'], { events: ofLeader });
  assert.deepEqual(clusterEvents(withEvidence(leading, ofLeader)), ofLeader);
});

test('a member that is cut off from the leader does not claim that there is none', () => {
  const headlineOf = (second: Said) => {
    const survey = surveyOf(['looking', second, 'unreachable'], { leaderlessSinceMs: -12_000 });
    return healthText(clusterOf(survey), 'en').headline;
  };
  assert.equal(headlineOf('follower'), 'zk1 has reached no leader for 12 s, but zk2 follows one.');
  assert.equal(headlineOf('looking'), 'No leader for 12 s.');
});

test('the cause of a wait follows the name of its member once, whichever member is asked', () => {
  const wait = { text: 'Why.', seemsUnlisted: false };
  for (const facts of [{ id: 1 }, { id: 3, wait }]) {
    const survey = surveyOf(['leader', 'follower', 'looking'], facts);
    const members = survey.members.map((each) => ({ ...each, texts: new Map(waitNotes(wait)) }));
    assert.equal(
      healthText(clusterOf({ ...survey, members }), 'en').detail,
      'zk3 has not joined a leader. Why. Do not stop a voter that serves.',
    );
  }
});

test('a member that reaches nobody is not told to start members that serve', () => {
  const waitOf = (said: Said[], unreached: Unreached, facts: Partial<MemberFacts> = {}) => {
    const survey = surveyOf(said, facts);
    const texts = new Map(waitNotes({ text: 'Start them.', seemsUnlisted: false }, unreached));
    const members = survey.members.map((each) => ({ ...each, texts }));
    return describeMembers({ ...survey, members })[2]?.wait;
  };
  const serving: Said[] = ['leader', 'follower', 'looking'];
  assert.equal(
    waitOf(serving, [
      [1, 'zk1:2'],
      [2, 'zk9:2'],
    ]),
    'Server 3 cannot reach server 1 at zk1:2 and server 2 at zk9:2, which serve. Server 1 has zk2:2 in its line server.2. If server 3 is meant to have the same, correct that line there, and restart it.',
  );
  const firewall =
    'Server 3 cannot reach server 1 at zk1:2, which serves. Check DNS and the firewalls between them.';
  assert.equal(waitOf(serving, [[1, 'zk1:2']]), firewall);
  const configurations = ['server.1=0.0.0.0:1:2\nserver.2=zk2:1:2\nserver.3=zk3:1:2'];
  assert.equal(waitOf(serving, [[1, 'zk1:2']], { configurations }), firewall);
  assert.match(waitOf(serving, [[1, 'zk1:7']], { configurations }) ?? '', /Server 1 has zk1:2 in/);
  assert.equal(waitOf(['looking', 'leader', 'looking'], [[2, 'zk9:2']]), 'Start them.');
  assert.equal(waitOf(['looking', 'unreachable', 'looking'], [[2, 'zk9:2']]), 'Start them.');
});

test('a slow disk has a remedy, and a member that is not busy is not called overloaded', () => {
  const detailOf = (figures: Record<string, number>) => {
    const leader = measuring({ '1_ack_ms': 1, '2_ack_ms': 1, '3_ack_ms': 9 });
    return healthText(clusterOf(surveyOf([leader, 'follower', ['follower', figures]])), 'en')
      .detail;
  };
  assert.match(detailOf({}), /disk is slow.* Give dataLogDir a fast disk of its own on zk3\./);
  const delayed = { meerkat_loop_delay_ms: 5 };
  assert.match(detailOf({ ...delayed, meerkat_busy_ratio: 0.95 }), /It is overloaded/);
  assert.doesNotMatch(detailOf({ ...delayed, meerkat_busy_ratio: 0.16 }), /overloaded|dataLogDir/);
});
