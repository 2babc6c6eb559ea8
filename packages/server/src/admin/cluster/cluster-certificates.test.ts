import assert from 'node:assert/strict';
import { test } from 'node:test';
import { certificateFindings, handoverRefusal, stopText, summaryText } from '@meerkat/api/text';
import type { CertificateReport } from '../../members/certificate-report.ts';
import { memberPlaces } from '../../members/member-places.ts';
import { bareReport, type MemberReport } from '../../members/member-report.ts';
import { factsOf } from '../../members/testing/member-facts.ts';
import { clusterCertificates } from './cluster-certificates.ts';
import { clusterHealth } from './cluster-health.ts';
import { describeMembers } from './describe-members.ts';
import { stopAdvice } from './stop-advice.ts';
import type { Survey } from './survey.ts';

const dayMs = 86_400_000;

/** The report of a member whose certificate ends in some days, and is due for `dueDays`. */
function ending(days: number, changes: Partial<CertificateReport> = {}, dueDays = 30) {
  const endMs = days * dayMs;
  const own = { subject: 'CN=zk', isAuthority: false, isEnforced: true };
  const report: CertificateReport = {
    own: [{ ...own, endMs, dueMs: endMs - dueDays * dayMs }],
    users: [],
    linksUntilMs: endMs,
    rejoinsUntilMs: endMs,
    hasUnusableFiles: false,
    refused: [],
    ...changes,
  };
  return { texts: new Map([['meerkat_certificates', JSON.stringify(report)]]) };
}

/** A survey at the time 0 of the members zk1, which leads, zk2 and so on. */
function surveyOf(...reports: Partial<MemberReport>[]): Survey {
  const facts = factsOf(reports.map((_, i) => `zk${i + 1}:1:2`));
  const members = memberPlaces(facts).map((place, index) => ({
    ...place,
    ...bareReport(index === 0 ? 'leader' : 'follower'),
    zxid: 1,
    ...reports[index],
  }));
  return { timeMs: 0, facts, members };
}

/** The level, the headline, and the findings that are not ok. */
function summaryOf(survey: Survey): string {
  const [members, certificates] = [describeMembers(survey), clusterCertificates(survey)];
  const health = clusterHealth(members, survey.facts, certificates);
  const cluster = { members, certificates, health, nowMs: 0 };
  const { level, headline } = summaryText(cluster, 'en');
  const findings = certificateFindings(cluster, 'en').filter((each) => each.level !== 'ok');
  return [`${level}: ${headline}`, ...findings.map(({ text }) => text)].join(' ');
}

const stoppable = (survey: Survey) =>
  describeMembers(survey).flatMap(({ id, stop }) => (stop.safe ? +id : []));

const [valid, expired] = [ending(300), ending(-1)];
const healthy = 'ok: All 3 members serve.';

test('a certificate of any member is a warning when it is due, and keeps no member from stopping', () => {
  assert.equal(summaryOf(surveyOf(valid, valid, valid)), healthy);
  const survey = surveyOf(valid, ending(5), valid);
  assert.match(
    summaryOf(survey),
    /^warning: .* expires soon\. .* of zk2 expires on 1970-01-06, in 5 d/,
  );
  assert.deepEqual(stoppable(survey), [1, 2, 3]);
});

test('with expired certificates, the health is critical, and only force stops a member', () => {
  const survey = surveyOf(expired, expired, expired);
  assert.match(summaryOf(survey), /^critical: All 3 members serve\. A certificate has expired/);
  assert.deepEqual(stoppable(survey), []);
  assert.deepEqual(stopAdvice(survey, 2).missing, ['zk1', 'zk2', 'zk3']);
  assert.equal(stopAdvice(survey, 2, true).safe, true);
});

test('a member with a valid certificate needs a valid leader and a valid quorum to join again', () => {
  assert.deepEqual(stoppable(surveyOf(valid, valid, expired)), []);
  assert.deepEqual(stoppable(surveyOf(valid, valid, valid, valid, expired)), [1, 2, 3, 4]);
  assert.deepEqual(stoppable(surveyOf(expired, valid, valid, valid, valid)), []);
});

test('a certificate that ends during the restart counts as expired', () => {
  assert.deepEqual(stoppable(surveyOf(valid, ending(30_000 / dayMs), valid)), []);
});

test('the files decide whether a member can join again, not the certificate in use', () => {
  const renewed = ending(-1, { rejoinsUntilMs: 300 * dayMs });
  assert.deepEqual(stoppable(surveyOf(valid, renewed, valid)), [2]);
  assert.deepEqual(stoppable(surveyOf(renewed, valid, valid)), [1]);
  assert.deepEqual(stoppable(surveyOf(valid, ending(300, { rejoinsUntilMs: -1 }), valid)), [1, 3]);
});

test('expired certificates forbid a handover, also if the quorum needs the leader', () => {
  const whyOf = (survey: Survey) => handoverRefusal(describeMembers(survey))?.why;
  assert.match(whyOf(surveyOf(expired, expired, { state: 'unreachable' })) ?? '', /zk1 and zk2/);
  assert.match(whyOf(surveyOf(valid, expired)) ?? '', /of zk2 has expired/);
  assert.equal(whyOf(surveyOf(valid, valid, { state: 'unreachable' })), undefined);
});

test('the certificates in use decide about a handover, not the files', () => {
  const refusalOf = (leader: Partial<MemberReport>) =>
    handoverRefusal(describeMembers(surveyOf(leader, valid, valid)));
  assert.match(refusalOf(ending(-1, { rejoinsUntilMs: 300 * dayMs }))?.remedy ?? '', /restart zk1/);
  assert.equal(refusalOf(ending(300, { rejoinsUntilMs: -1 })), null);
});

const answerOf = (survey: Survey, id: number) =>
  stopText({ name: `zk${id}`, stop: stopAdvice(survey, id) }, 'en').sentence;

test('unusable files are a warning, and only force stops their member', () => {
  const survey = surveyOf(ending(300, { hasUnusableFiles: true }), valid, valid);
  assert.equal(summaryOf(survey), 'warning: All 3 members serve. TLS files cannot be used.');
  assert.deepEqual(stoppable(survey), [2, 3]);
  assert.match(answerOf(survey, 1), /^Do not stop zk1\. The TLS files of zk1 are damaged/);
  assert.equal(stopAdvice(survey, 1, true).safe, true);
});

test('members that have not loaded their renewed files are told to restart, not to renew', () => {
  const renewed = ending(-1, { rejoinsUntilMs: 300 * dayMs });
  assert.match(answerOf(surveyOf(renewed, renewed, expired), 2), /Renew the certificates first/);
  assert.match(answerOf(surveyOf(renewed, renewed, renewed), 2), /restart zk1 and zk3 first/);
});

test('a refusal names the member alone if new files of its own would end it', () => {
  assert.deepEqual(stopAdvice(surveyOf(valid, expired, valid, valid, expired), 2).missing, ['zk2']);
  assert.deepEqual(stopAdvice(surveyOf(valid, expired, expired), 2).missing, ['zk2', 'zk3']);
});

test('an expired certificate for clients alone keeps no member from stopping', () => {
  const plain = ending(-1, { linksUntilMs: null, rejoinsUntilMs: null });
  assert.match(summaryOf(surveyOf(plain, plain, plain)), /^critical/);
  assert.deepEqual(stoppable(surveyOf(plain, plain, plain)), [1, 2, 3]);
});

test('a member that was refused as expired is named only while it cannot be asked', () => {
  const refusing = ending(300, { refused: [[3, -dayMs]] });
  assert.match(
    summaryOf(surveyOf(refusing, valid, { state: 'unreachable' })),
    /^critical: .* A certificate of zk3 expired/,
  );
  assert.equal(summaryOf(surveyOf(refusing, valid, {})), healthy);
});

test('a short-lived certificate is not due, and ZooKeeper reports none', () => {
  const shortLived = surveyOf(ending(1, {}, 0.1), valid, {});
  assert.equal(summaryOf(shortLived), healthy);
  assert.deepEqual(stoppable(shortLived), [1, 2, 3]);
});

test('a user of any member is named once, and is neither critical nor an obstacle', () => {
  const using = (days: number, dueMs: number | null) =>
    ending(300, { users: [{ subject: 'CN=orders', endMs: days * dayMs, dueMs }] });
  const survey = surveyOf(valid, using(5, 0), using(-1, 0));
  assert.match(summaryOf(survey), /^warning: .* expired on 1969-12-31: CN=orders\.$/);
  assert.deepEqual(stoppable(survey), [1, 2, 3]);
  assert.equal(summaryOf(surveyOf(valid, using(-1, null), valid)), healthy);
});

test('the headline has the level of a limit, as the exit code of status has', () => {
  const survey = surveyOf({}, {}, {});
  const members = describeMembers(survey);
  const disk = {
    kind: 'disk',
    level: 'critical',
    used: 95,
    max: 100,
    path: '/',
    children: null,
  } as const;
  const cluster = { members, health: clusterHealth(members, survey.facts), nowMs: 0 };
  const { level, headline } = summaryText({ ...cluster, limits: [disk] }, 'en');
  assert.deepEqual(
    [level, headline],
    ['critical', 'All 3 members serve. A limit is near: disk space.'],
  );
});
