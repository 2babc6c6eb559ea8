import { type ArchivedMember, ArchiveError, memoryFile } from '@meerkat/archive';
import { readChainFile, readHistoryId } from '@meerkat/engine';
import { asZxid } from '@meerkat/protocol';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/**
 * Returns a simulated member as another process sees it. Its reads do not count as the member's
 * disk operations, at which faults are injected.
 *
 * @param hasMntr whether it reports `unbrokenFrom`, a history id and a chain, which Java does not
 * @param files replaces the content of its files
 */
export function archivedMember(
  member: EnsembleMember,
  hasMntr: boolean,
  files?: { contentOf(path: string): Uint8Array },
): ArchivedMember {
  const file = (path: string) => memoryFile((files ?? member.disk).contentOf(path));
  const smallFiles = {
    readSmallFile: (path: string) =>
      member.disk.sizeBytes(path) < 0 ? null : member.disk.contentOf(path),
  };
  return {
    id: String(member.id),
    folders: { snapshots: member.snapshotDirectory, logs: member.logDirectory, history: 'history' },
    disk: {
      list: (directory) => member.disk.list(directory),
      sizeBytes: (path) => member.disk.sizeBytes(path),
      readRange: (path, position, length) => file(path).readRange(path, position, length),
      openForReading: (path, compression) => file(path).openForReading(path, compression),
    },
    async ask() {
      if (!member.isServing || member.isPaused) throw new ArchiveError('The member does not serve');
      return {
        isLeader: member.role === 'leading',
        zxid: asZxid(member.lastProcessedZxid),
        epoch: hasMntr ? member.replica?.member?.epoch : undefined,
        unbrokenFrom: hasMntr ? (member.replica?.member?.unbrokenFrom ?? null) : null,
        ...(hasMntr && {
          history: readHistoryId(smallFiles, member.snapshotDirectory),
          chain: readChainFile(smallFiles, member.logDirectory)?.chain ?? undefined,
        }),
      };
    },
  };
}
