import { adminLimits } from '../base/limits.ts';
import type { Survey, SurveyedMember } from './survey.ts';

/**
 * Adds recent figures for members that report only totals, like Java's, from the differences to the
 * previous survey.
 */
export function withRates(survey: Survey, previous: Survey | null): Survey {
  if (previous === null || survey.timeMs <= previous.timeMs) return survey;
  const seconds = (survey.timeMs - previous.timeMs) / 1000;
  const members = survey.members.map((member): SurveyedMember => {
    const before = previous.members.find(({ id }) => id === member.id);
    if (before === undefined || member.figures.has('meerkat_server_id')) return member;
    const figures = new Map(member.figures);
    const growth = (name: string): number =>
      (figures.get(name) ?? Number.NaN) - (before.figures.get(name) ?? Number.NaN);
    const [packets, syncs] = [growth('packets_received'), growth('cnt_fsynctime')];
    const syncMs = growth('sum_fsynctime');
    // The previous survey is that of the last visitor, however long ago that was.
    const isRecent = seconds <= adminLimits.recentSeconds;
    if (packets >= 0 && isRecent) figures.set('meerkat_requests_per_second', packets / seconds);
    if (syncs >= syncsMin && syncMs >= 0) figures.set('meerkat_fsync_ms', syncMs / syncs);
    return { ...member, figures };
  });
  return { ...survey, members };
}

/** The average of fewer syncs says little about a disk. */
const syncsMin = 5;
