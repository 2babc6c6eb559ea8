import { bytesText } from '@meerkat/api/text';
import type { FullBackup } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { timeText } from '../../base/time-text.ts';

type Listed = Pick<FullBackup, 'zxid' | 'createdMs' | 'sizeBytes' | 'drilled'>;

/** Returns a line for each full backup of a range, and explains those that look alike. */
export function fullBackupLines(backups: readonly Listed[]): string[] {
  const zxids = backups.flatMap(({ zxid, drilled }) => (drilled ? [] : zxid));
  const note =
    '    Members that begin at the same time each store a full backup. A restore needs only one.';
  return [...backups.map(fullBackupText), ...(new Set(zxids).size < zxids.length ? [note] : [])];
}

function fullBackupText({ zxid, createdMs, sizeBytes, drilled }: Listed): string {
  const facts = [
    timeText(createdMs),
    bytesText(sizeBytes),
    drilled ? 'restore tested' : 'not tested',
  ];
  return `    full backup ${formatZxid(zxid)}, ${facts.join(', ')}`;
}
