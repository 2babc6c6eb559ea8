/**
 * Keeps a folder and the record of its running ensemble in step. A command first updates the
 * folder, and publishes it after its change. The manifest with the higher revision counts.
 */

import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { BadVersionError } from '@meerkat/client';
import { hostAsJavaPrintsIt, type QuorumConfig } from '@meerkat/engine';
import { isSecretKey } from '@meerkat/server/offline';
import type { Change } from '../base/change.ts';
import { setMembers } from './change-ensemble.ts';
import { type EnsembleRecord, type StoredManifest, trustHash } from './ensemble-record.ts';
import { InitError } from './init-error.ts';
import type { InitFolder } from './init-folder.ts';
import {
  formatManifest,
  formerOf,
  isSameHost,
  type Manifest,
  type Member,
  memberOfLine,
  revisionOf,
} from './manifest.ts';
import { modelOf, writeMemberDirectory } from './member-files.ts';
import { blockRemovedMembers } from './removed-members.ts';
import { readSettings, valuesOf, writeSettings } from './settings-file.ts';
import {
  conflictingKeys,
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
 * @param change gets a line for each difference
 * @throws InitError when the authorities have changed
 */
export async function updateFolder(
  folder: InitFolder,
  record: EnsembleRecord,
  change: Change,
): Promise<void> {
  const own = await folder.readManifest();
  const stored = await record.manifest();
  if ((folder.use.server ?? folder.use.clientConfiguration) !== undefined)
    requireCommonMember(folder, own, await record.config(), stored?.manifest.former ?? []);
  const isBehind = stored !== null && revisionOf(stored.manifest) > revisionOf(own);
  if (isBehind && stored.trust !== trustHash(folder.trusted(own, 'members'))) {
    throw new InitError(
      `Cannot use ${folder.path}: another copy of it has replaced the authorities since. Use that copy, or see docs/guides/maintenance.md#rebuild-a-lost-folder`,
    );
  }
  const latest = await updateUsers(folder, record.zk, stored, change);
  const config = await record.config();
  // Without a record, only the configuration shows that another folder has removed a member.
  const members = withRunning(latest, config).filter(
    ({ id, stage }) => stored !== null || stage === 'joining' || config.members.has(id),
  );
  const removed = latest.members.filter(({ id }) => !members.some((each) => each.id === id));
  const former = [...(latest.former ?? []), ...removed.map(formerOf)];
  const manifest = { ...latest, members, ...(former.length > 0 && { former }) };
  await updateDirectories(folder, record, { own, manifest }, change);
  if (!isEqual(manifest, own)) {
    const hosts = manifest.members.map(({ host }) => host).join(', ');
    const lists = `Members: ${hosts}. Users: ${manifest.users.join(', ') || 'none'}`;
    const write = () => setMembers(folder, manifest.members, manifest);
    if (await change.step(`update ${folder.path}. ${lists}`, write))
      change.print(`Updated ${folder.path}. ${lists}.`);
    else await folder.writeManifest(manifest);
  } else if (isBehind) await folder.writeManifest(manifest);
  await publish(folder, record, stored, change);
  const manifests = [manifest, own, stored?.manifest ?? own] as const;
  await blockRemovedMembers(folder, record.zk, { manifests, config }, change);
}

/** @throws InitError when another operator has made a change since `updateFolder` */
export async function publishFolder(
  folder: InitFolder,
  record: EnsembleRecord,
  change: Change,
): Promise<void> {
  await publish(folder, record, await record.manifest(), change);
}

/** An option may name another ensemble that accepts the identity, as a trial of the folder does. */
function requireCommonMember(
  folder: InitFolder,
  own: Manifest,
  config: QuorumConfig,
  former: readonly Pick<Member, 'id' | 'host'>[],
): void {
  const hasLeft = ({ id, host }: Member) =>
    former.some((each) => each.id === id && each.host === host);
  const isRunning = ({ id, host, quorumPort }: Member): boolean =>
    (config.members.get(id)?.addresses ?? []).some(
      (address) => isSameHost(address.host, host) && address.quorumPort === quorumPort,
    );
  if (own.members.some((member) => isRunning(member) || hasLeft(member))) return;
  // A standalone server has no lines to compare.
  if (config.members.size === 0 && own.members.length === 1) return;
  throw new InitError(
    `Cannot use ${folder.path}: the ensemble that answers has none of its members. Name the folder of that ensemble with --folder, or leave --server and --client-configuration out`,
  );
}

async function updateDirectories(
  folder: InitFolder,
  record: EnsembleRecord,
  { own, manifest }: Record<'own' | 'manifest', Manifest>,
  change: Change,
): Promise<void> {
  for (const member of manifest.members) {
    const settings = await record.settings(member.id);
    const write = () =>
      writeMemberDirectory(folder, member, manifest.members, modelOf(folder, own), settings);
    const exists =
      existsSync(folder.member(member.id, 'zoo.cfg')) ||
      (await change.step(`write ${folder.member(member.id)}`, write));
    if (exists && settings !== null) await updateSettings(folder, member.id, settings, change);
  }
  for (const name of manifest.users.filter((each) => !existsSync(folder.user(each))))
    await change.step(`write ${folder.user(name)}`, () =>
      writeUserDirectory(folder, name, manifest),
    );
}

async function publish(
  folder: InitFolder,
  record: EnsembleRecord,
  stored: StoredManifest | null,
  change: Change,
): Promise<void> {
  const own = await folder.readManifest();
  const trust = trustHash(folder.trusted(own, 'members'));
  if (stored?.trust === trust && !stored.isRestored && isEqual(stored.manifest, own)) return;
  const conflict = new InitError(
    'Cannot record the change: another operator has just made one. Run the same command again',
  );
  if (stored !== null && revisionOf(stored.manifest) > revisionOf(own)) throw conflict;
  const next = { ...own, revision: revisionOf(own) + 1 };
  await change.step(`record the members and users of ${folder.path} in the ensemble`, async () => {
    await record.writeManifest(next, trust, stored).catch((error: unknown) => {
      throw error instanceof BadVersionError ? conflict : error;
    });
    await folder.writeManifest(next);
  });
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
      result.set(line.id, { ...running, ...(known?.keysTag && { keysTag: known.keysTag }) });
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
  change: Change,
): Promise<void> {
  const base = readRevision(folder.member(id));
  if ((base?.revision ?? 0) > record.revision) return;
  const path = folder.member(id, 'zoo.cfg');
  const settings = readSettings(path);
  const recorded = new Map(Object.entries(record.values));
  const conflicts = conflictingKeys(record, settings, base);
  const keys = outdatedKeys(record, settings, base).filter((key) => !conflicts.includes(key));
  const valuesAt = (key: string) =>
    [valuesOf(settings), recorded].map((each) => valueText(key, each.get(key)));
  for (const key of conflicts) {
    const [own, now] = valuesAt(key);
    change.print(
      `Conflict: ${key} in ${path} stays ${own}, as you have edited it, but the member has since got ${now}. Put that value into the file, or apply yours with meerkat set-up --revert ${key}`,
    );
  }
  if (keys.length > 0 && !change.isDryRun)
    await writeSettings(path, withRecorded(settings, record, keys));
  const secrets = keys.filter((key) => isSecretKey(key) && recorded.has(key));
  for (const key of keys) {
    const [old, now] = valuesAt(key);
    if (!secrets.includes(key)) change.mark();
    change.print(
      secrets.includes(key)
        ? `${path} lacks the present ${key}. Copy it from the zoo.cfg on the member's machine.`
        : `${change.isDryRun ? 'Would update' : 'Updated'} ${key} in ${path}: ${old} -> ${now}`,
    );
  }
  // With the old copy, `meerkat set-up` refuses the outdated secret, and the conflicting value.
  if (secrets.length + conflicts.length === 0 && !change.isDryRun)
    await writeRevision(folder.member(id), record);
}

function isEqual(one: Manifest, other: Manifest): boolean {
  const plain = (manifest: Manifest): unknown =>
    JSON.parse(formatManifest({ removed: [], ...manifest, revision: 0 }));
  return isDeepStrictEqual(plain(one), plain(other));
}
