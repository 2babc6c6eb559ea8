import { X509Certificate } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { normalize } from 'node:path';
import { fileLimits, readBytes, readText } from '@meerkat/protocol/node';
import {
  type Authorities,
  createAuthorities,
  expiryAfter,
  hasExpired,
  promoteAuthorities,
  readAuthorities,
} from './authorities.ts';
import { addressesOf, updateAddresses } from './client-properties.ts';
import { InitError, reasonOf } from './init-error.ts';
import { type InitFolder, writePrivateFile } from './init-folder.ts';
import {
  checkNewUsers,
  checkSubtrees,
  hasPorts,
  type Manifest,
  type Member,
  parseMembers,
  superuser,
  type Users,
} from './manifest.ts';
import {
  commonSettings,
  memberStores,
  updateMemberLines,
  writeMember,
  writeMemberCertificates,
  writeMemberTrust,
  writeToolProperties,
} from './member-files.ts';
import { asSuperuser } from './root-acl.ts';
import { readSettings, type Setting, withSetting, writeSettings } from './settings-file.ts';
import { checkOwnHost } from './shared-hosts.ts';
import { admit, expel } from './user-access.ts';
import {
  writeInstructions,
  writeUser,
  writeUserCertificate,
  writeUserTrust,
} from './user-files.ts';

/*
 * Changes of an existing folder. Each one writes the manifest last, so that the same command
 * completes it after an interruption.
 */

/**
 * Replaces the keys and certificates of all members and users.
 *
 * @returns when the new certificates expire
 */
export async function renewCertificates(
  folder: InitFolder,
  manifest: Manifest,
  days: number,
): Promise<Date> {
  const authorities = await authoritiesOf(folder, manifest);
  const expires = expiryAfter(days, authorities);
  for (const member of manifest.members) {
    await writeMemberCertificates(folder, member, authorities, expires);
    // Folders of earlier releases have none.
    await writeToolProperties(folder, member, manifest.members);
  }
  for (const name of [superuser, ...manifest.users]) {
    await writeUserCertificate(folder, name, authorities, expires);
  }
  return expires;
}

/**
 * Admits users to the running ensemble and writes their files.
 *
 * @throws InitError when a name is in use or the ensemble cannot be reached
 */
export async function addUsers(
  folder: InitFolder,
  added: Users,
  days: number,
  connectString: string,
): Promise<void> {
  const manifest = await folder.readManifest();
  const names = added.users;
  checkNewUsers(names, manifest.users);
  checkSubtrees({ ...manifest.subtrees, ...added.subtrees });
  const authorities = await authoritiesOf(folder, manifest);
  const expires = expiryAfter(days, authorities);
  try {
    await asSuperuser(folder, connectString, (zk) => admit(zk, added));
  } catch (error) {
    if (error instanceof InitError) throw error;
    throw new InitError(
      `Cannot add ${names.join(', ')} to the ACL of /: ${reasonOf(error)}. Start the ensemble, or pass its addresses with --server`,
    );
  }
  for (const name of names) {
    await writeUser(folder, name, authorities, expires, { ...manifest, ...added });
  }
  await folder.updateManifest({
    users: [...manifest.users, ...names],
    ...(added.subtrees && { subtrees: { ...manifest.subtrees, ...added.subtrees } }),
  });
}

/**
 * Blocks a user in the running ensemble, and takes it out of the manifest. Its directory stays.
 *
 * @throws InitError when it is unknown, or the ensemble cannot be reached
 */
export async function removeUser(
  folder: InitFolder,
  name: string,
  connectString: string,
): Promise<void> {
  const { users, subtrees } = await folder.readManifest();
  if (!users.includes(name)) {
    const expected =
      users.length === 0 ? 'but there are no users' : `expected one of ${users.join(', ')}`;
    throw new InitError(`Cannot remove a user: the name is "${name}", ${expected}`);
  }
  try {
    await asSuperuser(folder, connectString, (zk) => expel(zk, name));
  } catch (error) {
    throw new InitError(
      `Cannot remove ${name}: ${reasonOf(error)}. Start the ensemble, or pass its addresses with --server`,
    );
  }
  const { [name]: _removed, ...rest } = subtrees ?? {};
  await folder.updateManifest({
    users: users.filter((each) => each !== name),
    ...(subtrees && { subtrees: rest }),
  });
}

/** Puts a line into the zoo.cfg of every member. */
export async function changeSetting(folder: InitFolder, setting: Setting): Promise<void> {
  for (const { id } of (await folder.readManifest()).members) {
    const path = folder.member(id, 'zoo.cfg');
    await writeSettings(path, withSetting(readSettings(path), setting));
  }
}

/**
 * Writes the directories of further members. The zoo.cfg of each lists only the members before it,
 * so new members cannot be a quorum among themselves.
 *
 * @param text as for `parseMembers`
 * @returns the new members
 * @throws InitError when one is invalid, or has the host of a voter without ports of its own
 */
export async function addMembers(
  folder: InitFolder,
  text: string,
  days: number,
): Promise<Member[]> {
  const manifest = await folder.readManifest();
  const members = [...manifest.members];
  const added = parseMembers(text, members, nextId(folder, members), 'a part of --add-member');
  const parts = text.split(',');
  for (const [index, member] of added.entries()) {
    if (!hasPorts(parts[index] ?? '')) checkOwnHost(member, [...members, ...added.slice(0, index)]);
  }
  const write = await memberWriter(folder, manifest, days);
  for (const member of added) {
    members.push(member);
    await write(member, members);
  }
  await setMembers(folder, members);
  return added;
}

/** The id of a new member. The directory of a removed one may have its data, so it is skipped. */
export function nextId(folder: InitFolder, members: readonly Member[]): number {
  let id = Math.max(...members.map((member) => member.id)) + 1;
  while (existsSync(folder.member(id))) id++;
  return id;
}

/**
 * Returns a function that writes the directory of a further member. It gets the settings of an
 * existing one, and the files beside its zoo.cfg that these name, such as the key of a backup.
 *
 * @throws InitError when the authorities are missing or outdated
 */
export async function memberWriter(
  folder: InitFolder,
  manifest: Manifest,
  days: number,
): Promise<(member: Member, members: readonly Member[]) => Promise<void>> {
  const authorities = await authoritiesOf(folder, manifest);
  const expires = expiryAfter(days, authorities);
  const model = modelId(folder, manifest);
  const settings = commonSettings(folder, model);
  const keyStores = memberStores.map(({ keyStore }) => keyStore);
  const files = readdirSync(folder.member(model), { withFileTypes: true })
    .flatMap((entry) => (entry.isFile() && !keyStores.includes(entry.name) ? entry.name : []))
    .filter((name) => settings.some(({ value }) => normalize(value) === name));
  return async (member, members) => {
    for (const name of files) {
      const bytes = await readBytes(folder.member(model, name), fileLimits.storeBytesMax);
      await writePrivateFile(folder.member(member.id, name), bytes);
    }
    await writeMember(folder, member, members, authorities, expires, settings);
  };
}

/**
 * Takes a member out of the manifest and of all lists. Its directory stays.
 *
 * @throws InitError when it is unknown, or the only voter
 */
export async function removeMember(folder: InitFolder, id: number): Promise<void> {
  const manifest = await folder.readManifest();
  const members = manifest.members.filter((member) => member.id !== id);
  if (members.length === manifest.members.length) {
    const ids = members.map((member) => member.id).join(', ');
    throw new InitError(`Cannot remove a member: the id is ${id}, expected one of ${ids}`);
  }
  if (members.every(({ isObserver }) => isObserver)) {
    throw new InitError(`Cannot remove member ${id}: it is the only one that votes`);
  }
  await setMembers(folder, members);
}

/**
 * Writes the members into the files of those in the manifest and of all users, and then into the
 * manifest. The zoo.cfg of a member that leaves lacks its own line, so no server starts with it.
 */
export async function setMembers(folder: InitFolder, members: readonly Member[]): Promise<void> {
  const before = await folder.readManifest();
  for (const { id } of before.members) await updateMemberLines(folder, id, members);
  for (const own of members) {
    await updateAddresses(folder.member(own.id, 'client.properties'), addressesOf(members, own));
  }
  for (const name of [superuser, ...before.users]) {
    await updateAddresses(folder.user(name, 'client.properties'), addressesOf(members, name));
    await writeInstructions(folder, name, { ...before, members });
  }
  await folder.updateManifest({ members });
}

/** The steps that replace the authorities. The files of neighbouring steps work together. */
export const RotationStep = { trustBoth: 1, useNew: 2, forgetOld: 3 } as const;

/**
 * Writes the files of the next step that replaces the authorities, unless the latest step is not
 * confirmed yet. With expired authorities no member can confirm the first step, so the second one
 * follows at once.
 *
 * @returns the step whose files the members have to load
 */
export async function beginRotationStep(folder: InitFolder, days: number): Promise<number> {
  const step = await writeNextStep(folder, days);
  if (step !== RotationStep.trustBoth) return step;
  if (!hasExpired(await readAuthorities(folder, 'current'))) return step;
  await confirmRotationStep(folder, step);
  return writeNextStep(folder, days);
}

async function writeNextStep(folder: InitFolder, days: number): Promise<number> {
  const before = await folder.readManifest();
  if (before.rotation !== null && !before.rotation.isConfirmed) return before.rotation.step;
  await authoritiesOf(folder, before);
  const step = (before.rotation?.step ?? 0) + 1;
  const manifest = { ...before, rotation: { step, isConfirmed: false } };
  if (step === RotationStep.useNew) {
    await renewCertificates(folder, manifest, days);
  } else {
    if (step === RotationStep.trustBoth) await createAuthorities(folder, 'next');
    else await promoteAuthorities(folder);
    await writeTrust(folder, manifest);
  }
  await folder.writeManifest(manifest);
  return step;
}

/** Records that all members have loaded the files of a step. */
export function confirmRotationStep(folder: InitFolder, step: number): Promise<void> {
  const isLast = step === RotationStep.forgetOld;
  return folder.updateManifest({ rotation: isLast ? null : { step, isConfirmed: true } });
}

async function writeTrust(folder: InitFolder, manifest: Manifest): Promise<void> {
  const authorities = await readAuthorities(folder, 'current');
  for (const member of manifest.members) await writeMemberTrust(folder, member, authorities);
  for (const name of [superuser, ...manifest.users]) {
    await writeUserTrust(folder, name, authorities);
  }
}

/**
 * Reads the authorities and checks that they are the latest ones. Operators keep them elsewhere,
 * and an outdated copy would issue certificates that the members refuse.
 */
async function authoritiesOf(folder: InitFolder, manifest: Manifest): Promise<Authorities> {
  const usesNew = (manifest.rotation?.step ?? 0) >= RotationStep.useNew;
  const authorities = await readAuthorities(folder, usesNew ? 'next' : 'current');
  for (const { trustStore, authority } of memberStores) {
    const path = folder.member(modelId(folder, manifest), trustStore);
    const text = readText(path, fileLimits.storeBytesMax);
    const newest = new X509Certificate(text.slice(text.lastIndexOf('-----BEGIN')));
    if (authorities[authority].trusted.includes(newest.toString())) continue;
    throw new InitError(
      `Cannot use ${folder.authority()}: it lacks the newest authority of ${path}. Copy the latest version of the directory back`,
    );
  }
  return authorities;
}

/** The first member whose directory is complete. */
function modelId(folder: InitFolder, { members }: Manifest): number {
  return (members.find(({ id }) => folder.hasMember(id)) ?? members[0])?.id ?? 1;
}
