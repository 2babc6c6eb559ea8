/** Reads the backup store of a member that is not installed yet. */

import { Repository, resolvePoint, subtreeAt } from '@meerkat/archive';
import { openStore } from '@meerkat/archive/node';
import { parseQuorumConfig, type QuorumConfig } from '@meerkat/engine';
import { settingsPath } from '@meerkat/server/members';
import { settingsPaths, settingsTextOf } from '@meerkat/server/record';
import { parseRevision, type SettingsRecord } from '../../folder/settings-record.ts';
import { asUser, type User } from '../../machine/service-user.ts';
import { hasRepository, lineIn, openCodec, storeSource } from '../../past/open-repository.ts';
import type { MemberDirectory } from './member-directory.ts';

/** The latest members in a backup, and the settings of one of them, as far as it has them. */
export interface StoredBackup {
  readonly members: QuorumConfig | null;
  readonly settings: SettingsRecord | null;
}

/** Returns null if no backup has begun in the store. @throws ArchiveError */
export async function readBackup(
  address: string,
  { id, config }: MemberDirectory,
  user: User,
): Promise<StoredBackup | null> {
  // Only root can read the key in the directory, and on NFS only the user can read the store.
  const codec = openCodec(config.backup.keyFile);
  const znodes = await asUser(user, async () => {
    const store = await openStore(address);
    if (!(await hasRepository(store))) return null;
    const repository = await Repository.open(store, codec);
    const begun = await Promise.all((await repository.lines()).map((line) => line.hasBegun()));
    if (!begun.includes(true)) return null;
    const source = await storeSource(await lineIn(repository, address, config.backup.keyFile));
    const { zxid } = await resolvePoint(source, { kind: 'latest' });
    return subtreeAt(source, '/zookeeper', zxid, { depth: 2 });
  });
  if (znodes === null) return null;
  const members = Buffer.from(znodes.get('/zookeeper/config')?.data ?? []).toString();
  const settings = settingsPaths(id)
    .flatMap((path) => znodes.get(path) ?? [])
    .map(({ data, acl }) =>
      settingsTextOf(
        data,
        acl.map((entry) => entry.id),
      ),
    )
    .find((text) => text !== '');
  return {
    members: members ? parseQuorumConfig(members) : null,
    settings: settings ? parseRevision(settings, settingsPath(id)) : null,
  };
}
