import type { ClusterBackup } from '../schemas/cluster.ts';
import type { Language } from './language.ts';
import { namesText } from './members.ts';
import { elapsedText, paragraph } from './wording.ts';

type Backup = Omit<ClusterBackup, 'explanation'>;

/**
 * Says how old the backup is, how its last restore test has ended, and what keeps it from working.
 */
export function backupText(backup: Backup, language: Language): string {
  const { failing, problems = [], drillProblem = null, onDataDisk = [] } = backup;
  const [down, near] = [failing, onDataDisk].map((names) => namesText(names, language));
  const reasons = [...new Set(problems.map(({ text }) => text))].map((text) => {
    const names = problems.filter((each) => each.text === text).map(({ member }) => member);
    return `${namesText(names, language)}: ${text}`;
  });
  const where = unexplainedAt(backup);
  const sentences = {
    en: [
      `No archiver works on ${down}.`,
      `For the reason, read the log of ${where}, and check whether the store hangs.`,
      `The store is on the same file system as the data of ${near}, so both can be lost together: mount another one there, or change the store.`,
    ],
    zh: [
      `${down} 上的归档程序未正常工作。`,
      `原因请查看 ${where} 的日志，并检查存储是否挂起。`,
      `备份存储与 ${near} 的数据位于同一文件系统，可能一同丢失：请在该处挂载其他文件系统，或更换存储。`,
    ],
  }[language];
  const [noArchiver = null, readLog = null, sameDisk = null] = sentences;
  const state = [
    ageText(backup, language),
    drillText(backup, language),
    drillProblem && asSentence(drillProblem),
  ];
  const faults = [
    failing.length > 0 ? noArchiver : null,
    ...reasons.map(asSentence),
    where === undefined ? null : readLog,
  ];
  // The age of a backup that has only begun to fail would read as good news.
  const isFaultFirst = backup.isFailing === true && backup.state !== 'tooOld';
  return paragraph(
    [
      ...(isFaultFirst ? [...faults, ...state] : [...state, ...faults]),
      onDataDisk.length > 0 ? sameDisk : null,
    ],
    language,
  );
}

/** Names the gravest problem of a backup that is not ok, for a headline. */
export function backupAlarm(
  { state, drill, failing, isFailing, onDataDisk }: Backup,
  language: Language,
): string {
  const say = (en: string, zh: string) => ({ en, zh })[language];
  if (drill === 'failed')
    return say("The backup's restore test has failed.", '备份的恢复演练失败。');
  if (state === 'tooOld') return say('The backup is too old.', '备份已过旧。');
  if (isFailing === true) return say('The backup fails.', '备份失败。');
  if (drill === 'overdue')
    return say("The backup's restore test is overdue.", '备份的恢复演练已逾期。');
  return onDataDisk?.length || failing.length === 0
    ? say("The backup is on a member's own disk.", '备份位于成员自己的磁盘上。')
    : say('Most members cannot back up.', '多数成员无法备份。');
}

/** Returns a member with a problem for which its archiver gives no reason. */
function unexplainedAt(backup: Backup): string | undefined {
  const { failing, problems = [], state, drill, drillProblem, reportedBy } = backup;
  if (failing.length > 0)
    return failing.find((name) => !problems.some(({ member }) => member === name));
  const isUnexplained =
    state === 'tooOld' || drill === 'overdue' || (drill === 'failed' && !drillProblem);
  return isUnexplained ? reportedBy : undefined;
}

function asSentence(text: string): string {
  return text.replace(/\.?$/, '.');
}

function ageText({ state, ageMs }: Backup, language: Language): string {
  if (ageMs === null) {
    return state === 'starting'
      ? { en: 'The backup is starting.', zh: '备份正在启动。' }[language]
      : { en: 'The backup has not caught up.', zh: '备份尚未追上当前数据。' }[language];
  }
  const age = elapsedText(ageMs, language);
  return {
    current: { en: `The backup is ${age} old.`, zh: `最新备份在 ${age}前。` },
    starting: {
      en: `The backup is ${age} old, and is starting again.`,
      zh: `最新备份在 ${age}前，备份正在重新启动。`,
    },
    tooOld: {
      en: `The backup is too old: it lacks the last ${age}.`,
      zh: `备份已过旧：缺少最近 ${age}的数据。`,
    },
  }[state][language];
}

function drillText({ drill, drillAgeMs, ageMs }: Backup, language: Language): string | null {
  if (drill === 'none' && ageMs === null) return null;
  const age = elapsedText(drillAgeMs ?? 0, language);
  const overdue =
    drillAgeMs === null
      ? { en: 'Its first restore test is overdue.', zh: '首次恢复演练已逾期。' }
      : {
          en: `A restore test is overdue: the last was ${age} ago.`,
          zh: `恢复演练已逾期：上次在 ${age}前。`,
        };
  return {
    none: { en: 'It has had no restore test yet.', zh: '尚未进行恢复演练。' },
    passed: { en: `Its last restore test passed ${age} ago.`, zh: `上次恢复演练于 ${age}前通过。` },
    failed: { en: `Its last restore test failed ${age} ago.`, zh: `上次恢复演练于 ${age}前失败。` },
    overdue,
  }[drill][language];
}
