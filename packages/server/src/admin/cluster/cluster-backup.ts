import type { ClusterBackup } from '@meerkat/api';
import { backupText } from '@meerkat/api/text';
import { isOneMachine } from '../../base/member-names.ts';
import { adminLimits } from '../base/limits.ts';
import type { SurveyedMember } from './survey.ts';

type Member = Pick<SurveyedMember, 'name' | 'host' | 'figures' | 'texts'>;

/**
 * Sums up the `backupFigures` of all members; null if none has a backup. One archiver that works is
 * enough, and it has the latest news of the drills. If most fail, they may not see its store.
 */
export function clusterBackup(members: readonly Member[]): ClusterBackup | null {
  const backed = members.filter((member) => figureOf(member, 'current') !== null);
  const current = backed.filter((member) => has(member, 'current'));
  const candidates = current.length > 0 ? current : backed;
  const best = youngest(candidates, 'drill_age_seconds');
  if (best === undefined) return null;
  const started = backed.filter((member) => !has(member, 'starting'));
  const state = current.length > 0 ? 'current' : started.length > 0 ? 'tooOld' : 'starting';
  const drill = drillOf(best);
  // After a start, an archiver may wait for the members. A store that is down is a fault at once.
  const failing = backed.filter((member) =>
    started.includes(member) ? !has(member, 'archiver_up') : has(member, 'store_down'),
  );
  const onDataDisk = backed.filter((member) => has(member, 'on_data_disk'));
  const drillProblem = drill === 'failed' && best.texts?.get('meerkat_backup_drill_problem');
  const ageMs = ageMsOf(youngest(candidates, 'age_seconds') ?? best, 'age_seconds');
  const isFarBehind =
    (ageMs ?? 0) >= adminLimits.backupCriticalMs ||
    backed.every((member) => has(member, 'spool_full'));
  const isCritical = drill === 'failed' || (state === 'tooOld' && isFarBehind);
  const faults = [
    state === 'tooOld',
    drill === 'overdue',
    2 * failing.length > backed.length,
    onDataDisk.length > 0 && !isOneMachine(members.map(({ host }) => host)),
  ];
  const backup = {
    level: isCritical ? 'critical' : faults.includes(true) ? 'warning' : 'ok',
    state,
    ageMs,
    drill,
    drillAgeMs: ageMsOf(best, 'drill_age_seconds'),
    reportedBy: best.name,
    failing: failing.map(({ name }) => name),
    ...(failing.length === backed.length && { isFailing: true }),
    problems: failing.flatMap(({ name, texts }) => {
      const text = texts?.get('meerkat_backup_problem');
      return text === undefined ? [] : { member: name, text };
    }),
    ...(drillProblem && { drillProblem }),
    onDataDisk: onDataDisk.map(({ name }) => name),
  } satisfies Omit<ClusterBackup, 'explanation'>;
  return { ...backup, explanation: backupText(backup, 'en') };
}

function drillOf(member: Member): ClusterBackup['drill'] {
  if (has(member, 'drill_failed')) return 'failed';
  if (has(member, 'drill_overdue')) return 'overdue';
  return figureOf(member, 'drill_age_seconds') === null ? 'none' : 'passed';
}

function youngest(members: readonly Member[], age: string): Member | undefined {
  const ageOf = (member: Member) => figureOf(member, age) ?? Number.MAX_VALUE;
  return members.toSorted((a, b) => ageOf(a) - ageOf(b))[0];
}

function ageMsOf(member: Member, age: string): number | null {
  const seconds = figureOf(member, age);
  return seconds === null ? null : Math.round(1000 * seconds);
}

function has(member: Member, flag: string): boolean {
  return figureOf(member, flag) === 1;
}

function figureOf({ figures }: Member, name: string): number | null {
  return figures.get(`meerkat_backup_${name}`) ?? null;
}
