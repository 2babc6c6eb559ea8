import type { Cluster } from '@meerkat/api';
import { bytesText, elapsedText } from '@meerkat/api/text';
import { ageLimitMs, drillLimitMs } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { completeCommands } from '../../../base/command-line.ts';
import { storeCommand } from '../../../past/store-commands.ts';
import type { BackupState, StoredRange } from '../probes/backup.ts';
import { assessed, critical, type Finding, ok, orOk, warning } from './finding.ts';
import { thresholds } from './thresholds.ts';

/**
 * Checks the archiver, the store, its gaps, and the last drill.
 *
 * @param member the path of zoo.cfg, for the commands in remedies
 */
export function checkBackup(backup: BackupState | null, nowMs: number, member?: string): Finding[] {
  const complete = (text: string) => completeCommands(text, { member });
  return [...findingsOf(backup, nowMs), ...sharedDisk(backup)].map((finding) => ({
    ...finding,
    measured: complete(finding.measured),
    remedy: finding.remedy && complete(finding.remedy),
  }));
}

function findingsOf(backup: BackupState | null, nowMs: number): Finding[] {
  if (backup === null) {
    return [
      warning(
        'this member has no backup',
        'Run meerkat backup enable with --folder. Without an ensemble folder, add backup.store=<folder or s3://bucket/folder> to zoo.cfg, and restart the member. For ZooKeeper, see docs/guides/backup.md#back-up-zookeeper.',
      ),
    ];
  }
  const { status, ranges } = backup;
  const archiver = assessed(archiverState(backup, nowMs), ofBackup);
  if (ranges === null) return [archiver];
  if (ranges instanceof Error) {
    return [
      archiver,
      critical(
        ranges.message.replace(/\.$/, ''),
        "The doctor needs the archiver's user and environment.",
      ),
    ];
  }
  // The probe is an empty object, which even a full store accepts.
  const writable = status?.state === 'spooling' || backup.isWriteUntested ? '' : 'is writable and ';
  return [
    archiver,
    ...orOk([...gapsOf(ranges), ...lostEnd(backup)], `the store ${writable}has no gap`),
    assessed(lastDrill(ranges, backup, nowMs), ofBackup),
  ];
}

function ofBackup({ backup }: Cluster) {
  return backup?.level;
}

function archiverState({ status, isSupervised }: BackupState, nowMs: number): Finding {
  const start = isSupervised
    ? "The server runs it for backup.store: restart the server if the key is new. Otherwise read the server's log, and check whether the store hangs."
    : 'Set backup.store in zoo.cfg and restart the member, or start `meerkat backup run <zoo.cfg>`. To end the backup, remove backup.id from dataDir.';
  if (status === null) return warning('the archiver has written no status', start);
  const { state, problem, updatedMs, completeMs, spoolBytes, isSpoolFull } = status;
  const ageMs = Math.max(0, nowMs - (completeMs ?? updatedMs));
  const limitMs = ageLimitMs(status.intervalMs);
  const report = ageMs >= thresholds.backupCriticalMs || isSpoolFull ? critical : warning;
  if (nowMs - updatedMs >= limitMs) {
    return report(`the archiver last ran ${elapsedText(nowMs - updatedMs, 'en')} ago`, start);
  }
  const remedy = problem ?? `Read the ${isSupervised ? "server's log" : 'output of the archiver'}.`;
  const age =
    completeMs === null
      ? 'the backup has not caught up'
      : `the backup is ${elapsedText(ageMs, 'en')} old`;
  if (state === 'spooling') {
    return report(
      `${age}; ${bytesText(spoolBytes)} wait in the ${isSpoolFull ? 'full ' : ''}spool`,
      remedy,
    );
  }
  const isWell = completeMs !== null && ageMs < limitMs && problem === null;
  return isWell ? ok(age) : report(age, remedy);
}

function* gapsOf(ranges: readonly StoredRange[]): Generator<Finding> {
  for (const [i, { fromZxid }] of ranges.entries()) {
    const endZxid = ranges[i - 1]?.throughZxid;
    if (endZxid === undefined || fromZxid <= endZxid + 1) continue;
    yield warning(
      `the backup has a gap between ${formatZxid(endZxid)} and ${formatZxid(fromZxid)}`,
      'Set backup.store on every member, or keep an archiver running beside each.',
    );
  }
}

function* sharedDisk(backup: BackupState | null): Generator<Finding> {
  if (!backup?.status?.isOnDataDisk) return;
  const measured = "the store is on the same file system as this member's data";
  yield backup.isOneMachine
    ? ok(`${measured}, which is enough only for a trial`)
    : warning(measured, `Mount a shared file system at ${backup.store}, or change the store.`);
}

function* lostEnd({ status, lostAfterZxid }: BackupState): Generator<Finding> {
  if (lostAfterZxid === undefined) return;
  yield critical(
    `the store ends at ${formatZxid(lostAfterZxid)}, but the archiver has stored through ${formatZxid(status?.storedZxid ?? 0)}`,
    'Run `meerkat backup now <zoo.cfg>` while the member has the logs, and find out what removes objects.',
  );
}

function lastDrill(
  ranges: readonly StoredRange[],
  { store, keyFile, status, isSupervised, drillIntervalMs }: BackupState,
  nowMs: number,
): Finding {
  const command = `\`${storeCommand(['backup', 'drill'], { store }, keyFile)}\``;
  const remedy =
    isSupervised && drillIntervalMs !== null
      ? `Read the logs of the members, or run ${command}. One of them should run a restore test soon after the first backup, and then after each backup.drillInterval.`
      : `Run ${command} every night, or let the servers do it with backup.store and backup.drillInterval.`;
  const limitMs = drillLimitMs(drillIntervalMs ?? null);
  if (status?.drill) {
    const { endedMs, problem } = status.drill;
    const when = `${elapsedText(nowMs - endedMs, 'en')} ago`;
    if (problem !== null)
      return critical(
        `the last restore test failed ${when}`,
        `${problem} Afterwards, run ${command}.`,
      );
    if (nowMs - endedMs <= limitMs) return ok(`the last restore test passed ${when}`);
  }
  const last = ranges.flatMap(({ fullBackups }) => fullBackups).findLast(({ drilled }) => drilled);
  if (last === undefined) return warning('the backup has had no restore test', remedy);
  const ageMs = Math.max(0, nowMs - last.createdMs);
  const measured = `the last full backup with a restore test is ${elapsedText(ageMs, 'en')} old`;
  // A drill saves nothing if there were no transactions.
  const isCurrent =
    ageMs <= limitMs || (!status?.drill && last.zxid === ranges.at(-1)?.throughZxid);
  return isCurrent ? ok(measured) : warning(measured, remedy);
}
