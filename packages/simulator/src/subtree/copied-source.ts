import { folderSource, memoryFile, type Source } from '@meerkat/archive';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/** Returns a copy of the present files of a member, like a backup that has stopped. */
export function copiedSource(member: EnsembleMember): Source {
  const { disk, snapshotDirectory: snapshots, logDirectory: logs } = member;
  const names = new Map([snapshots, logs].map((folder) => [folder, disk.list(folder)]));
  const files = new Map<string, Uint8Array>();
  for (const [folder, list] of names) {
    for (const name of list)
      files.set(`${folder}/${name}`, new Uint8Array(disk.contentOf(`${folder}/${name}`)));
  }
  const file = (path: string) => memoryFile(files.get(path) as Uint8Array);
  return folderSource(
    {
      list: (folder) => names.get(folder) ?? [],
      modifiedMs: () => 0,
      sizeBytes: (path) => file(path).sizeBytes(path),
      readRange: (path, position, length) => file(path).readRange(path, position, length),
      openForReading: (path, compression) => file(path).openForReading(path, compression),
    },
    { snapshots, logs },
  );
}
