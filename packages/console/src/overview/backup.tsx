import type { Cluster } from '@meerkat/api';
import { backupText } from '@meerkat/api/text';
import { language } from '../language/translate.ts';
import { Notice } from '../widgets/status.tsx';
import { Prose } from '../widgets/values.tsx';

/** The age of the backup and its last drill; nothing for an ensemble without a backup. */
export function Backup({ cluster: { backup } }: { cluster: Cluster }) {
  if (backup === undefined) return null;
  const isSettled = backup.state === 'current' && backup.failing.length === 0;
  const tone = backup.level === 'ok' && !isSettled ? 'info' : backup.level;
  return (
    <Notice tone={tone}>
      <Prose text={backupText(backup, language.value)} />
    </Notice>
  );
}
