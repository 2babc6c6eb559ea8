import { setTimeout as delay } from 'node:timers/promises';
import { isServing } from '@meerkat/api/text';
import { certificatesOf } from '../../members/certificate-report.ts';
import { memberLimits } from '../../members/limits.ts';
import { type MemberPlace, memberPlaces } from '../../members/member-places.ts';
import { MemberProbe } from '../../members/member-probe.ts';
import { bareReport, type MemberReport, parseReport } from '../../members/member-report.ts';
import { adminLimits } from '../base/limits.ts';
import { SharedRuns } from '../base/shared-runs.ts';
import type { Admin } from '../channel/admin.ts';
import type { OtherMembers } from '../inquiries/other-members.ts';
import type { SampleFeed } from '../metrics/sample-feed.ts';
import { confirmVoters } from './reliable-voters.ts';
import { crossCheck, type Survey } from './survey.ts';
import { withRates } from './with-rates.ts';

/** Surveys the members on demand. Their load does not depend on the number of visitors. */
export class Surveyor {
  readonly #admin: Admin;
  readonly #feed: SampleFeed;
  readonly #others: OtherMembers;
  readonly #recentRuns = new SharedRuns(() => this.#survey(false));
  readonly #freshRuns = new SharedRuns(async () => {
    // The probe is open to all addresses. The pause bounds the rate at which members are asked.
    await delay(adminLimits.surveyPauseMs);
    return await this.#survey(true);
  });
  #last: { readonly survey: Survey; readonly startMs: number } | null = null;

  constructor(admin: Admin, feed: SampleFeed, others: OtherMembers) {
    this.#others = others;
    this.#admin = admin;
    this.#feed = feed;
  }

  /** Returns a survey of the last two seconds, or a newer one while the ensemble changes. */
  async recent(): Promise<Survey> {
    const last = this.#lastWithin(adminLimits.surveyAgeMs);
    if (last !== null && this.#isSettled(last)) return last;
    return this.#lastWithin(adminLimits.unsettledSurveyAgeMs) ?? (await this.#recentRuns.current());
  }

  /** Returns a survey that begins after this call, with confirmed voters. */
  fresh(): Promise<Survey> {
    return this.#freshRuns.next();
  }

  /** Lets `recent` show a change that has just been made. */
  forget(): void {
    this.#last = null;
  }

  #lastWithin(ageMs: number): Survey | null {
    const last = this.#last;
    return last !== null && performance.now() - last.startMs < ageMs ? last.survey : null;
  }

  #isSettled({ members, timeMs }: Survey): boolean {
    const eventMs = this.#feed.latest().facts.events[0]?.timeMs ?? 0;
    return eventMs < timeMs && members.every(({ state }) => isServing(state));
  }

  async #survey(confirms: boolean): Promise<Survey> {
    const [startMs, timeMs] = [performance.now(), Date.now()];
    const { facts, operations, report: own } = await this.#askSelf();
    // Inquiries need this member's main thread.
    const isRunning = !['recovering', 'stopping', 'stalled'].includes(own.state);
    const inquire = (id: number) => this.#others.askText(id, 'report');
    const probe = new MemberProbe(facts, this.#admin.settings, isRunning ? inquire : null);
    const asked = await Promise.all(
      memberPlaces(facts).map(async (place) => ({
        ...place,
        ...(place.id === facts.id ? own : await probe.ask(place)),
      })),
    );
    const lacksAnswers = asked.some(({ state }) => state === 'unreachable');
    const silences =
      (lacksAnswers && isRunning && (await inTime(this.#admin.main.ask('silences')))) || undefined;
    // A dial that has just failed may have shown an expired certificate.
    const hasNews = certificatesOf(own) !== null && lacksAnswers;
    const { texts } = hasNews ? (await this.#askSelf()).report : own;
    const members = asked.map((each) =>
      each.id === facts.id && texts ? { ...each, texts } : each,
    );
    const previous = this.#lastWithin(adminLimits.comparedSurveyAgeMs);
    const survey = crossCheck(
      withRates({ timeMs, facts, operations, members, silences }, previous),
      previous,
    );
    this.#last = { survey, startMs };
    return confirms ? await this.#confirm(survey, probe) : survey;
  }

  #confirm(survey: Survey, probe: MemberProbe): Promise<Survey> {
    const { id, tickTimeMs } = survey.facts;
    // A leader sends pings twice per tick.
    const endMs = performance.now() + tickTimeMs / 2 + memberLimits.memberTimeoutMs;
    return confirmVoters(survey, {
      ask: async (place: MemberPlace) =>
        place.id === id ? (await this.#askSelf()).report : await probe.ask(place),
      pause: async () =>
        performance.now() < endMs && (await delay(adminLimits.surveyPauseMs, true)),
    });
  }

  /** Asks the main thread. It counts as stalled if it does not answer in time. */
  async #askSelf(): Promise<Pick<Survey, 'facts' | 'operations'> & { report: MemberReport }> {
    const { main, health } = this.#admin;
    const answer = await inTime(main.ask('ownReport'));
    const { state } = health;
    const facts = answer?.facts ?? this.#feed.latest().facts;
    const disk = new Map([['meerkat_sync_overdue_seconds', health.syncOverdueMs / 1000]]);
    const isApart = state === 'recovering' || state === 'stopping';
    if (isApart || answer === null)
      return { facts, report: { ...bareReport(isApart ? state : 'stalled'), figures: disk } };
    const report = parseReport(answer.srvr);
    const figures = new Map([...report.figures, ...answer.figures, ...disk]);
    const { version } = this.#admin.settings;
    return { facts, operations: answer.operations, report: { ...report, version, figures } };
  }
}

/** Returns an answer of the main thread; null if it fails or is late. */
export function inTime<Answer>(answer: Promise<Answer>): Promise<Answer | null> {
  const late = delay(memberLimits.memberTimeoutMs, null, { ref: false });
  return Promise.race([answer.catch(() => null), late]);
}
