import { ArchiveError, RestoredLine } from '@meerkat/archive';
import { isVoter, readCurrentEpoch, versionDirectory } from '@meerkat/engine';
import { NodeDisk } from '@meerkat/server';
import { poll } from '../../base/poll.ts';
import { printLine } from '../../base/run-operation.ts';
import { readConfigurationInForce } from '../../machine/configuration-in-force.ts';
import { findRunningMember, findRunningVoters } from '../../machine/running-members.ts';
import { noFullBackupError, openRepository, storeSource } from '../open-repository.ts';
import { localMember } from './local-member.ts';
import { runRestore } from './run-restore.ts';

/**
 * Gives a stopped member without data the latest state in its `backup.store`. All members can do so
 * in any order, or at once: the first one begins the restore, and the others take its snapshot.
 * It waits while a voter runs without that snapshot, since that one may have later writes.
 *
 * @param waitMs the time for the other members
 * @throws ArchiveError
 */
export async function restoreLatest(file: string, waitMs: number): Promise<void> {
  const { config } = readConfigurationInForce(file);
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
  let [first, unrestored] = [serverId, ''];
  const repository = await openRepository(store, keyFile);
  const isDone = await poll(waitMs, async () => {
    // Before the store, since a member is ready there before it starts.
    const voters = await findRunningVoters(config);
    const line = await repository.currentLine();
    if (line === null) throw noFullBackupError(store, keyFile);
    const isUnused = (await (await storeSource(line)).logs()).length === 0;
    // A restore lacks the writes of members that have served since, so the operator must choose.
    const isLatest = isUnused && (await line.rivals()).length === 0;
    const restore = isLatest ? await RestoredLine.of(line) : null;
    // After the store, since a restore that is in use then shows a leader.
    const running = await findRunningMember(config);
    if (running !== null) {
      printLine(`Nothing is restored, because ${running}.`);
      return true;
    }
    const ready = (await restore?.ready()) ?? [];
    const names = voters.flatMap((id) => (ready.includes(id) ? [] : `member ${id}`)).join(' and ');
    if (names !== '' && unrestored === '')
      printLine(`Waiting for ${names} to stop. Run this command there too.`);
    unrestored = names;
    if (unrestored !== '') return false;
    if (restore !== null) {
      await runRestore(file, { ...options, as: restore.name }).catch(async (error: unknown) => {
        if ((await findRunningMember(config)) === null) throw error;
      });
    } else {
      first = await (repository.settings.onlyFrom === null
        ? RestoredLine.claim(line, serverId)
        : RestoredLine.claimWithoutConditions(line, serverId));
      if (first !== serverId) return false;
      await runRestore(file, { ...options, at: { kind: 'latest' } });
    }
    return true;
  });
  if (isDone) return;
  if (unrestored !== '') {
    throw new ArchiveError(
      `Cannot restore: ${unrestored} may have writes that the backup lacks, and did not stop. If a member has data, run set-up here without --restore, and follow meerkat status there. To give those writes up, stop it first.`,
    );
  }
  throw new ArchiveError(
    `Cannot restore: member ${first} has begun, and not finished. Run this command there again. If that machine is gone, first run here: \`meerkat restore ${file} --at latest --apply\``,
  );
}
