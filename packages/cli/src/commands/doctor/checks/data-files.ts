import { basename } from 'node:path';
import { counted } from '@meerkat/api/text';
import {
  isWorthReporting,
  type RecoveryReport,
  type SetAsideFiles,
  StorageError,
  setAsideText,
} from '@meerkat/engine';
import { asZxid, counterOf, formatZxid, type Zxid } from '@meerkat/protocol';
import { MemoryShortError } from '@meerkat/server/offline';
import type { DataFiles, FileEntry } from '../../../past/files/data-files.ts';
import { critical, type Finding, ok, orOk, skipped, warning } from './finding.ts';

/** The last transaction of the running server before its files were read. */
export interface ServedTransaction {
  readonly zxid: number;
  /** Waits for a slow disk, and returns whether the logs lead to it from `fromZxid` by then. */
  readonly isLogged: (fromZxid: Zxid) => Promise<boolean>;
}

/**
 * Checks that the server could start from its files, and that no other user can change them.
 *
 * @param served null if the running server has not told its zxid, or need not have logged it
 */
export async function checkDataFiles(
  files: DataFiles,
  served: ServedTransaction | null = null,
): Promise<Finding[]> {
  const { recovery, entries } = files;
  const ofEntries = entryRules.flatMap(({ matches, problem, remedy }) => {
    const [first, ...others] = entries.filter(matches);
    const more = others.length > 0 ? `, and ${others.length} more` : '';
    return first === undefined ? [] : warning(`${first.path} ${problem}${more}`, remedy);
  });
  const setAside = setAsideFindings(files.setAside.filter(isWorthReporting));
  if (recovery instanceof Error) return [failedRecovery(recovery), ...ofEntries, ...setAside];
  const replayed = counted(recovery.replay?.recordCount ?? 0, 'transaction');
  const ofEnd = served === null ? [] : await missingEnd(recovery, served);
  const findings = orOk(
    [...ofEnd, ...recoveryProblems(recovery, files), ...ofEntries],
    `${basename(recovery.files[0] ?? '')} and ${replayed} lead to ${formatZxid(recovery.lastZxid)} (row ${files.row} of the start)`,
  );
  return [...findings, ...setAside];
}

/** Each failure of a leader can leave a cut, so only the last one is shown, and is no warning. */
function setAsideFindings(all: readonly SetAsideFiles[]): Finding[] {
  const cuts = all.filter(({ kind }) => kind === 'cut');
  const earlier = cuts.length > 1 ? `. There are ${cuts.length - 1} earlier directories` : '';
  return all.flatMap((files) => {
    if (files.kind === 'cut') return files === cuts.at(-1) ? ok(setAsideText(files) + earlier) : [];
    return warning(setAsideText(files), 'Remove them when you are sure that no write is missing.');
  });
}

/** A zxid with the counter 0 is the start of an epoch, and in no log. */
async function missingEnd(
  { lastZxid }: RecoveryReport,
  { zxid, isLogged }: ServedTransaction,
): Promise<Finding[]> {
  const endZxid = asZxid(Math.max(0, lastZxid));
  if (zxid <= endZxid || counterOf(asZxid(zxid)) === 0 || (await isLogged(endZxid))) return [];
  return [
    critical(
      `the files lead only to ${formatZxid(endZxid)}, but the server is at ${formatZxid(zxid)}: a log was deleted, or is not being written`,
      'Do not restart the server. Meerkat writes its tree again within seconds, or logs why it cannot. With ZooKeeper, export the tree first.',
    ),
  ];
}

function failedRecovery(error: Error): Finding {
  if (error instanceof MemoryShortError) {
    const remedy =
      'Give the member more memory, or run the doctor on a copy of its files elsewhere.';
    return skipped(error.message, remedy);
  }
  if (error instanceof StorageError) {
    return critical(error.fault, error.remedy);
  }
  return warning(error.message, "Run the doctor as the server's user, and check the disk.");
}

function* recoveryProblems(
  recovery: RecoveryReport,
  { entries, digestMismatches, doubt }: DataFiles,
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
  if (doubt !== null) yield critical(doubt.fault, doubt.remedy);
  else if (digestMismatches > 0) {
    yield warning(
      `the tree differed from the digests of ${counted(digestMismatches, 'transaction')}, but a server would start with it`,
      'Compare it with another member or a backup: docs/guides/monitoring.md#a-member-has-another-tree.',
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
