import { Purge } from '@meerkat/engine';
import { demand } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/**
 * Purges old snapshots and logs of a member, as a server does periodically, and checks the
 * remaining files. Returns false if a purge is running or the member is down.
 */
export function purgeFiles(
  member: EnsembleMember,
  retainCount: number,
  logEvent: (text: string) => void,
): boolean {
  if (!member.isUp || member.isPurging) return false;
  const before = dataFilesOf(member);
  const { isServing, roleSinceMs } = member;
  let isWhole = true;
  const purge = new Purge(member.disk, {
    onPurged: (count) => {
      member.isPurging = false;
      logEvent(`${count} old files of ${member.id} are purged`);
      // A member that takes over a leader's history removes files of its own.
      if (!isWhole || !isServing || member.roleSinceMs !== roleSinceMs) return;
      checkPurged(member, before, retainCount);
    },
    onPurgeFailed: (path, error) => {
      isWhole = false;
      logEvent(`${path} cannot be purged: ${error.message}`);
    },
  });
  member.isPurging = true;
  const { snapshotDirectory, logDirectory, replica } = member;
  return purge.start(snapshotDirectory, logDirectory, retainCount, replica?.damagedSnapshots);
}

/** The files of a member that a purge may remove, by name. */
interface DataFiles {
  readonly snapshots: readonly string[];
  readonly logs: readonly string[];
}

/** Returns the snapshots and logs on a member's disk. */
function dataFilesOf({ disk, snapshotDirectory, logDirectory }: EnsembleMember): DataFiles {
  const inOrder = (directory: string, kind: string): string[] =>
    disk
      .list(directory)
      .filter((name) => name.startsWith(kind))
      .sort((a, b) => zxidIn(a) - zxidIn(b));
  return {
    snapshots: inOrder(snapshotDirectory, 'snapshot.'),
    logs: inOrder(logDirectory, 'log.'),
  };
}

/**
 * Checks that a purge keeps the configured number of snapshots and every log that may have a
 * transaction after the oldest of them, and deletes all other files.
 *
 * @throws Violation when a file is missing or was kept
 */
function checkPurged(member: EnsembleMember, before: DataFiles, retainCount: number): void {
  // Damaged snapshots do not count, so an unknown number of additional ones is kept.
  if (member.hasDamagedFiles || before.snapshots.length === 0) return;
  const from = zxidIn(before.snapshots.slice(-retainCount)[0] as string);
  // One zxid can have a plain and a compressed snapshot.
  const snapshots = before.snapshots.filter((name) => zxidIn(name) >= from);
  const firstLog = before.logs.findLastIndex((name) => zxidIn(name) <= from);
  const kept = new Set([...snapshots, ...before.logs.slice(Math.max(0, firstLog))]);
  const after = dataFilesOf(member);
  const present = new Set([...after.snapshots, ...after.logs]);
  for (const name of [...before.snapshots, ...before.logs]) {
    demand(
      kept.has(name) === present.has(name),
      'a purge deletes all unneeded files, and no others',
      () => {
        const what = kept.has(name) ? 'has lost' : 'still has';
        return `${member.id} ${what} ${name}; it had ${[...before.snapshots, ...before.logs].join()}`;
      },
    );
  }
}

function zxidIn(name: string): number {
  return Number.parseInt(name.slice(name.indexOf('.') + 1), 16);
}
