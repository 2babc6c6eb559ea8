import { basename } from 'node:path';
import { counted } from '@meerkat/api/text';
import { type RecoveryReport, StorageError } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import type { DataFiles, FileEntry } from '../probes/data-files.ts';
import { critical, type Finding, orOk, warning } from './finding.ts';

/** Checks that the server could start from its files, and that no other user can change them. */
export function checkDataFiles(files: DataFiles): Finding[] {
  const { recovery, entries } = files;
  const ofEntries = entryRules.flatMap(({ matches, problem, remedy }) => {
    const [first, ...others] = entries.filter(matches);
    const more = others.length > 0 ? `, and ${others.length} more` : '';
    return first === undefined ? [] : warning(`${first.path} ${problem}${more}`, remedy);
  });
  if (recovery instanceof Error) return [failedRecovery(recovery), ...ofEntries];
  const replayed = counted(recovery.replay?.recordCount ?? 0, 'transaction');
  return orOk(
    [...recoveryProblems(recovery, files), ...ofEntries],
    `${basename(recovery.files[0] ?? '')} and ${replayed} lead to ${formatZxid(recovery.lastZxid)}`,
  );
}

function failedRecovery(error: Error): Finding {
  if (error instanceof StorageError) {
    return critical(error.message.replace(`. ${error.remedy}`, ''), error.remedy);
  }
  return warning(error.message, "Run the doctor as the server's user, and check the disk.");
}

function* recoveryProblems(
  recovery: RecoveryReport,
  { entries, digestMismatches }: DataFiles,
): Generator<Finding> {
  const isBusy = (file: string) => entries.some((entry) => entry.path === file && entry.isBusy);
  if (recovery.files.length === 0) {
    yield warning(
      `${recovery.directories.snapshots} has no data`,
      'Unless the server is new, check dataDir and the working directory.',
    );
  }
  for (const { file, reason } of recovery.skippedSnapshots) {
    if (isBusy(file)) continue;
    yield warning(
      `${file} cannot be used: ${reason}`,
      'Keep the older files until there is a new snapshot, and check the disk.',
    );
  }
  for (const { file, offset } of recovery.repairs) {
    if (isBusy(file)) continue;
    yield warning(
      `${file} has a torn end at offset ${offset}, as after a crash`,
      'The next start removes it.',
    );
  }
  if (digestMismatches > 0) {
    yield critical(
      `the tree differs from the digests of ${counted(digestMismatches, 'transaction')}`,
      'Take the state from the leader or a backup: docs/doctor.md#a-member-has-another-tree.',
    );
  }
}

const hasModes = process.platform !== 'win32';

const entryRules: readonly {
  matches: (entry: FileEntry) => boolean;
  problem: string;
  remedy: string;
}[] = [
  {
    matches: ({ path, isBusy }) => !isBusy && /^unfinished-|\.tmp$/.test(basename(path)),
    problem: 'is left over from an interrupted write',
    remedy: 'Remove it if it is still there after the next start.',
  },
  {
    matches: ({ path }) => /^log\.[\da-f]+\./.test(basename(path)),
    problem: 'is a copy that a server would read as a log',
    remedy: 'Move it away, or rename it to replace the original.',
  },
  {
    matches: ({ uid, folderUid }) => uid !== folderUid,
    problem: 'has another owner than its directory',
    remedy: "Give all files to the server's user with chown -R.",
  },
  {
    matches: ({ mode }) => (mode & 0o600) !== 0o600,
    problem: 'is not readable and writable for its owner',
    remedy: 'Use chmod u+rw.',
  },
  {
    matches: ({ mode }) => hasModes && (mode & 0o002) !== 0,
    problem: 'can be changed by every user',
    remedy: 'Use chmod o-rwx.',
  },
];
