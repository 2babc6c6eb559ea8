import { ArchiveError, RestoredLine, resolvePoint, subtreeAt } from '@meerkat/archive';
import { isVoter, readCurrentEpoch, versionDirectory } from '@meerkat/engine';
import { NodeDisk, readConfigurationFile } from '@meerkat/server';
import { poll } from '../base/poll.ts';
import { printLine } from '../base/run-operation.ts';
import {
  noFullBackupError,
  openLine,
  openRepository,
  storeSource,
} from '../source/open-repository.ts';
import { localMember } from './local-member.ts';
import { runRestore } from './run-restore.ts';
import { findRunningMember } from './running-members.ts';

/**
 * Gives a stopped member without data the latest state in its `backup.store`. All members can do so
 * in any order, or at once: the first one begins the restore, and the others take its snapshot.
 *
 * @param waitMs the time for another member to begin
 * @throws ArchiveError
 */
export async function restoreLatest(file: string, waitMs: number): Promise<void> {
  const { config } = readConfigurationFile(file, process.env);
  const { store, keyFile } = config.backup;
  const { ensemble, serverId, dataDir } = config.replica;
  if (store === null) throw new ArchiveError(`Cannot restore: ${file} has no backup.store.`);
  const options = { source: store, apply: true, startsMember: true };
  if (localMember(file, config).interruptedEpoch() !== null) {
    return runRestore(file, { ...options, at: { kind: 'latest' } });
  }
  if (readCurrentEpoch(new NodeDisk(), `${dataDir}/${versionDirectory}`) > 0) {
    return printLine('Nothing is restored, because this member has data.');
  }
  if (ensemble !== null && !isVoter(ensemble.members, serverId)) {
    return printLine('An observer needs no restore: it copies the tree from the leader.');
  }
  let first = serverId;
  const repository = await openRepository(store, keyFile);
  const isDone = await poll(waitMs, async () => {
    const line = await repository.currentLine();
    if (line === null) throw noFullBackupError(store, keyFile);
    const isUnused = (await (await storeSource(line)).logs()).length === 0;
    const restore = isUnused ? await RestoredLine.of(line) : null;
    // After the store, since a restore that is in use then shows a leader.
    const running = await findRunningMember(config);
    if (running !== null) printLine(`Nothing is restored, because ${running}.`);
    else if (restore !== null) {
      await runRestore(file, { ...options, as: restore.name }).catch(async (error: unknown) => {
        if ((await findRunningMember(config)) === null) throw error;
      });
    } else {
      first = await RestoredLine.claim(line, serverId);
      if (first !== serverId) return false;
      await runRestore(file, { ...options, at: { kind: 'latest' } });
    }
    return true;
  });
  if (isDone) return;
  throw new ArchiveError(
    `Cannot restore: member ${first} has begun, and not finished. Run this command there again. If that machine is gone, first run here: \`meerkat restore ${file} --at latest --apply\``,
  );
}

/** Returns the latest data of a znode in the `backup.store` of a zoo.cfg; null if it has none. */
export async function storedData(file: string, path: string): Promise<Uint8Array | null> {
  const { store, keyFile } = readConfigurationFile(file, process.env).config.backup;
  const source = await storeSource((await openLine(store ?? '', keyFile)).line);
  const { zxid } = await resolvePoint(source, { kind: 'latest' });
  return (await subtreeAt(source, path, zxid, { depth: 0 })).get(path)?.data ?? null;
}
