/**
 * Keeps a folder and the record of its running ensemble in step. A command first updates the
 * folder, and publishes it after its change. The manifest with the higher revision counts.
 */
import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { BadVersionError } from '@meerkat/client';
import { hostAsJavaPrintsIt, type QuorumConfig } from '@meerkat/engine';
import { isSecretKey } from '@meerkat/server/offline';
import { setMembers } from './change-ensemble.ts';
import { type EnsembleRecord, type StoredManifest, trustHash } from './ensemble-record.ts';
import { InitError } from './init-error.ts';
import type { InitFolder } from './init-folder.ts';
import {
  formatManifest,
  type Manifest,
  type Member,
  memberOfLine,
  revisionOf,
} from './manifest.ts';
import { modelOf, writeMemberDirectory } from './member-files.ts';
import { readSettings, valuesOf, writeSettings } from './settings-file.ts';
import {
  outdatedKeys,
  readRevision,
  type SettingsRecord,
  valueText,
  withRecorded,
  writeRevision,
} from './settings-record.ts';
import { updateUsers } from './update-users.ts';
import { writeUserDirectory } from './user-files.ts';

/**
 * Gives a folder the members, users and settings that other operators have changed. New directories
 * have no keys until a renewal.
 *
 * @param print gets a line for each change
 * @throws InitError when the authorities have changed
 */
export async function updateFolder(
  folder: InitFolder,
  record: EnsembleRecord,
  print: (line: string) => void,
): Promise<void> {
  const own = await folder.readManifest();
  const stored = await record.manifest();
  const isBehind = stored !== null && revisionOf(stored.manifest) > revisionOf(own);
  if (isBehind && stored.trust !== trustHash(folder.trusted(own, 'members'))) {
    throw new InitError(
      `Cannot use ${folder.path}: another copy of it has replaced the authorities since. Use that copy, or see docs/guides/maintenance.md#rebuild-a-lost-folder`,
    );
  }
  const latest = await updateUsers(folder, record.zk, stored, print);
  const config = await record.config();
  // Without a record, only the configuration shows that another folder has removed a member.
  const members = withRunning(latest, config).filter(
    ({ id, stage }) => stored !== null || stage === 'joining' || config.members.has(id),
  );
  const removed = latest.members.filter(({ id }) => !members.some((each) => each.id === id));
  const former = [...(latest.former ?? []), ...removed.map(({ id, host }) => ({ id, host }))];
  const manifest = { ...latest, members, ...(former.length > 0 && { former }) };
  for (const member of manifest.members) {
    const settings = await record.settings(member.id);
    if (!existsSync(folder.member(member.id, 'zoo.cfg')))
      await writeMemberDirectory(folder, member, manifest.members, modelOf(folder, own), settings);
    if (settings !== null) await updateSettings(folder, member.id, settings, print);
  }
  for (const name of manifest.users) {
    if (!existsSync(folder.user(name))) await writeUserDirectory(folder, name, manifest);
  }
  if (!isEqual(manifest, own)) {
    await setMembers(folder, manifest.members, manifest);
    const hosts = manifest.members.map(({ host }) => host).join(', ');
    print(
      `Updated ${folder.path}. Members: ${hosts}. Users: ${manifest.users.join(', ') || 'none'}.`,
    );
  } else if (isBehind) await folder.writeManifest(manifest);
  await publish(folder, record, stored);
}

/** @throws InitError when another operator has made a change since `updateFolder` */
export async function publishFolder(folder: InitFolder, record: EnsembleRecord): Promise<void> {
  await publish(folder, record, await record.manifest());
}

async function publish(
  folder: InitFolder,
  record: EnsembleRecord,
  stored: StoredManifest | null,
): Promise<void> {
  const own = await folder.readManifest();
  const trust = trustHash(folder.trusted(own, 'members'));
  if (stored?.trust === trust && !stored.isRestored && isEqual(stored.manifest, own)) return;
  const conflict = new InitError(
    'Cannot record the change: another operator has just made one. Run the same command again',
  );
  if (stored !== null && revisionOf(stored.manifest) > revisionOf(own)) throw conflict;
  const next = { ...own, revision: revisionOf(own) + 1 };
  await record.writeManifest(next, trust, stored).catch((error: unknown) => {
    throw error instanceof BadVersionError ? conflict : error;
  });
  await folder.writeManifest(next);
}

/** Adds the changes of `reconfig` and of earlier releases. A member that is to leave stays out. */
function withRunning({ members, former = [] }: Manifest, config: QuorumConfig): Member[] {
  const result = new Map(members.map((member) => [member.id, member]));
  for (const line of config.members.values()) {
    const known = result.get(line.id);
    if (known === undefined && former.some(({ id }) => id === line.id)) continue;
    const running = memberOfLine(line, members[0] as Member);
    const addressOf = ({ host, quorumPort, electionPort }: Member): string =>
      `${hostAsJavaPrintsIt(host)}:${quorumPort}:${electionPort}`;
    if (running === null) continue;
    if (known === undefined || addressOf(known) !== addressOf(running))
      result.set(line.id, running);
    // `meerkat member` completes an unfinished addition.
    else if (known.stage !== 'joining')
      result.set(line.id, { ...known, isObserver: running.isObserver });
  }
  return [...result.values()].sort((a, b) => a.id - b.id);
}

async function updateSettings(
  folder: InitFolder,
  id: number,
  record: SettingsRecord,
  print: (line: string) => void,
): Promise<void> {
  const base = readRevision(folder.member(id));
  if ((base?.revision ?? 0) > record.revision) return;
  const path = folder.member(id, 'zoo.cfg');
  const settings = readSettings(path);
  const recorded = new Map(Object.entries(record.values));
  const keys = outdatedKeys(record, settings, base);
  if (keys.length > 0) await writeSettings(path, withRecorded(settings, record, keys));
  const secrets = keys.filter((key) => isSecretKey(key) && recorded.has(key));
  for (const key of keys) {
    const [old, now] = [valuesOf(settings), recorded].map((each) => valueText(key, each.get(key)));
    print(
      secrets.includes(key)
        ? `${path} lacks the present ${key}. Copy it from the zoo.cfg on the member's machine.`
        : `Updated ${key} in ${path}: ${old} -> ${now}`,
    );
  }
  // With the old copy, `meerkat set-up` refuses the outdated secret.
  if (secrets.length === 0) await writeRevision(folder.member(id), record);
}

function isEqual(one: Manifest, other: Manifest): boolean {
  const plain = (manifest: Manifest): unknown =>
    JSON.parse(formatManifest({ removed: [], ...manifest, revision: 0 }));
  return isDeepStrictEqual(plain(one), plain(other));
}
