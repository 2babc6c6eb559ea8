import { ArchiveError, type Repository } from '@meerkat/archive';
import { readIdentity, writeIdentity } from '@meerkat/archive/member-files';
import { openStore } from '@meerkat/archive/node';
import { commandLine } from '../../base/command-line.ts';
import { type JoinOptions, settingsOf } from './init-backup.ts';
import { LocalMember } from './local-member.ts';

/**
 * Joins a restored member to the store in which the restore has begun a line, so that its archiver
 * needs no further step, also on a new disk. A member that has joined another store stays there:
 * the source may be a temporary copy of it.
 *
 * @returns advice if the member was not joined; otherwise null
 */
export async function continueBackup(
  file: string,
  repository: Repository,
  options: Pick<JoinOptions, 'keyFile' | 'clientConfiguration'>,
): Promise<string | null> {
  const member = new LocalMember(file);
  const store = repository.objects.store.address;
  const joined = (member.configured ?? readIdentity(member.dataDir))?.store ?? store;
  const join = commandLine(['backup', 'join', file], {
    store,
    'key-file': options.keyFile,
  });
  try {
    if ((await openStore(joined)).address !== store) {
      return (
        `The archiver writes to ${joined}, which lacks this restore. To continue there, run ` +
        `\`${newLineCommand(file)}\` on one member. To move to the source, run \`${join}\` on each.`
      );
    }
    const settings = settingsOf(member, { ...options, store });
    writeIdentity(member.dataDir, { ...settings, storeId: repository.settings.id });
    return null;
  } catch (error) {
    if (!(error instanceof ArchiveError)) throw error;
    return `This member cannot back up yet. ${error.message} Add it to \`${join}\`.`;
  }
}

/** Returns the advice after a restore that no store has. */
export function adviceWithoutStore(file: string, dataDir: string): string {
  if (readIdentity(dataDir) !== null)
    return `The backup lacks this restore. Continue it with \`${newLineCommand(file)}\`.`;
  const join = commandLine(['backup', 'join', file], { 'new-timeline': true });
  return `If this ensemble has a backup, continue it with \`${join} --store <store>\`.`;
}

function newLineCommand(file: string): string {
  return commandLine(['backup', 'init', file], { 'new-timeline': true });
}
