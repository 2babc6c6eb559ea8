import type { ClusterBackup } from '../schemas/cluster.ts';
import type { Language } from './language.ts';
import { namesText } from './members.ts';
import { elapsedText, paragraph } from './wording.ts';

type Backup = Omit<ClusterBackup, 'explanation'>;

/** Says how old the backup is, how its last drill has ended, and where to find a remedy. */
export function backupText(backup: Backup, language: Language): string {
  const names = namesText(backup.failing, language);
  const failing = {
    en: `No archiver works on ${names}.`,
    zh: `${names} 上的归档程序未正常工作。`,
  }[language];
  const where = backup.failing[0] ?? backup.reportedBy;
  const remedy = {
    en: `For the reason, run meerkat doctor with the zoo.cfg on ${where}.`,
    zh: `请在 ${where} 上对 zoo.cfg 运行 meerkat doctor 以查看原因。`,
  }[language];
  const hasFailing = backup.failing.length > 0;
  return paragraph(
    [
      ageText(backup, language),
      drillText(backup, language),
      hasFailing ? failing : null,
      hasFailing || backup.level !== 'ok' ? remedy : null,
    ],
    language,
  );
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
      ? { en: 'Its first drill is overdue.', zh: '首次恢复演练已逾期。' }
      : {
          en: `A drill is overdue: the last was ${age} ago.`,
          zh: `恢复演练已逾期：上次在 ${age}前。`,
        };
  return {
    none: { en: 'No drill has tested it yet.', zh: '尚未进行恢复演练。' },
    passed: { en: `Its last drill passed ${age} ago.`, zh: `上次恢复演练于 ${age}前通过。` },
    failed: { en: `Its last drill failed ${age} ago.`, zh: `上次恢复演练于 ${age}前失败。` },
    overdue,
  }[drill][language];
}
