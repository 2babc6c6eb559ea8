import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import {
  type Authorities,
  createAuthorities,
  expiryAfter,
  type Purpose,
  promoteAuthorities,
  readAuthorities,
} from './authorities.ts';
import { certificatesIn } from './certificates.ts';
import { addressesOf, updateAddresses } from './client-properties.ts';
import { InitError } from './init-error.ts';
import { type InitFolder, writePrivateFile } from './init-folder.ts';
import {
  formerOf,
  type Manifest,
  type Member,
  parseMembers,
  superuser,
  withNewKeys,
} from './manifest.ts';
import {
  clientPartLike,
  memberStores,
  modelOf,
  updateMemberLines,
  writeMemberCertificates,
  writeMemberDirectory,
  writeToolProperties,
} from './member-files.ts';
import { readSettings, type Setting, withSetting, writeSettings } from './settings-file.ts';
import { writeInstructions, writeUserCertificate } from './user-files.ts';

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

/** Puts lines into the zoo.cfg of every member. */
export async function changeSettings(
  folder: InitFolder,
  settings: readonly Setting[],
): Promise<void> {
  for (const { id } of (await folder.readManifest()).members) {
    const path = folder.member(id, 'zoo.cfg');
    await writeSettings(path, settings.reduce(withSetting, readSettings(path)));
  }
}

/**
 * Parses further members. They get no id that was used: its directory or machine may have its data.
 * A host such as `zk5` gets the id 5 if it can, so that its directory has its name.
 *
 * @param others the members whose ports they must not have
 */
export function newMembers(
  folder: InitFolder,
  { members, former = [] }: Pick<Manifest, 'members' | 'former'>,
  text: string,
  subject: string,
  others: readonly Member[] = members,
): Member[] {
  let id = Math.max(...[...members, ...former].map((member) => member.id)) + 1;
  const named = Number(/^zk(\d\d?)(?:[.:]|$)/i.exec(text)?.[1]);
  if (named > id) id = named;
  while (existsSync(folder.member(id))) id++;
  const [first] = members as [Member];
  const { adopted, clientPort, quorumPort, electionPort, adminPort = 8080 } = first;
  if (adopted === undefined) return withNewKeys(parseMembers(text, others, id, subject));
  const ports = { clientPort, quorumPort, electionPort, adminPort };
  return parseMembers(text, others, id, subject, ports).map((member) => ({
    ...member,
    adopted,
    clientPart: clientPartLike(first, member),
  }));
}

/**
 * Returns a function that completes the directory of a member, with the settings of another one.
 *
 * @throws InitError when the authorities are missing or outdated
 */
export async function memberWriter(
  folder: InitFolder,
  manifest: Manifest,
  days: number,
): Promise<(member: Member, members: readonly Member[]) => Promise<void>> {
  const authorities = manifest.members[0]?.adopted ? null : await authoritiesOf(folder, manifest);
  const expires = authorities && expiryAfter(days, authorities);
  const model = modelOf(folder, manifest);
  return async (member, members) => {
    // The model keeps the key of a plain port that `reconfig` has closed.
    const isTlsOnly = member.adopted === 'tls' && member.clientPart?.startsWith(';;');
    const settings = model.settings.filter(
      ({ key }) => !(isTlsOnly && /^clientPort(Address)?$/.test(key)),
    );
    if (!folder.hasMember(member.id)) {
      await writeMemberDirectory(folder, member, members, { ...model, settings });
    }
    if (authorities && expires) await writeMemberCertificates(folder, member, authorities, expires);
  };
}

/**
 * Writes the members into the files of those in the manifest and of all users, and then into the
 * manifest. The zoo.cfg of a member that leaves lacks its own line, so no server starts with it.
 *
 * @param rest replaces the other fields of the manifest
 */
export async function setMembers(
  folder: InitFolder,
  members: readonly Member[],
  rest?: Manifest,
): Promise<void> {
  const before = await folder.readManifest();
  const isStaying = ({ id }: Pick<Member, 'id'>) => members.some((member) => member.id === id);
  const former = [...(before.former ?? []), ...before.members]
    .filter((member) => !isStaying(member))
    .map(formerOf);
  const manifest = { ...(rest ?? { ...before, ...(former.length > 0 && { former }) }), members };
  for (const { id } of before.members) await updateMemberLines(folder, id, members);
  for (const own of members) {
    await updateAddresses(folder.member(own.id, 'client.properties'), addressesOf(members, own));
  }
  for (const name of [superuser, ...manifest.users]) {
    await updateAddresses(folder.user(name, 'client.properties'), addressesOf(members, name));
    if (!members[0]?.adopted) await writeInstructions(folder, name, manifest);
  }
  await folder.writeManifest(manifest);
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
  const manifest = await folder.readManifest();
  const hasExpired = memberStores.some(({ authority }) => {
    const present = certificatesIn(folder.trusted(manifest, authority)).at(-2) ?? '';
    return Date.parse(new X509Certificate(present).validTo) < Date.now();
  });
  if (!hasExpired) return step;
  await confirmRotationStep(folder, step);
  return writeNextStep(folder, days);
}

/**
 * Makes the checks of `beginRotationStep`, and writes nothing.
 *
 * @returns the step that it begins with
 */
export async function checkRotationStep(folder: InitFolder, days: number): Promise<number> {
  const manifest = await folder.readManifest();
  const { rotation } = manifest;
  if (rotation !== null && !rotation.isConfirmed) return rotation.step;
  requireOwnAuthorities(manifest);
  const step = (rotation?.step ?? 0) + 1;
  if (step === RotationStep.trustBoth) return step;
  const next = { ...manifest, rotation: { step, isConfirmed: false } };
  const authorities = await authoritiesOf(folder, next);
  if (step === RotationStep.useNew) expiryAfter(days, authorities);
  return step;
}

async function writeNextStep(folder: InitFolder, days: number): Promise<number> {
  const before = await folder.readManifest();
  if (before.rotation !== null && !before.rotation.isConfirmed) return before.rotation.step;
  requireOwnAuthorities(before);
  const step = (before.rotation?.step ?? 0) + 1;
  const manifest = { ...before, rotation: { step, isConfirmed: false } };
  if (step === RotationStep.useNew) {
    await renewCertificates(folder, manifest, days);
  } else {
    // No step needs the old keys, so these may be lost.
    if (step === RotationStep.trustBoth) await createAuthorities(folder, 'next');
    else await authoritiesOf(folder, manifest).then(() => promoteAuthorities(folder));
    await writeTrust(folder, manifest, step === RotationStep.trustBoth);
  }
  await folder.writeManifest(manifest);
  return step;
}

/** Records that all members have loaded the files of a step. */
export function confirmRotationStep(folder: InitFolder, step: number): Promise<void> {
  const isLast = step === RotationStep.forgetOld;
  return folder.updateManifest({ rotation: isLast ? null : { step, isConfirmed: true } });
}

/** Lets all members and users trust the newest authorities. */
async function writeTrust(
  folder: InitFolder,
  manifest: Manifest,
  keepsOld: boolean,
): Promise<void> {
  const newest = await readAuthorities(folder, 'next');
  const textOf = (purpose: Purpose): string => {
    const [old, { cert }] = [keepsOld ? folder.trusted(manifest, purpose) : '', newest[purpose]];
    return isNewest(cert, old) ? old : old + cert;
  };
  const texts = { members: textOf('members'), clients: textOf('clients') };
  for (const { id } of manifest.members) {
    for (const { trustStore, authority } of memberStores) {
      await writePrivateFile(folder.member(id, trustStore), texts[authority]);
    }
  }
  for (const name of [superuser, ...manifest.users]) {
    await writePrivateFile(folder.user(name, 'ca.pem'), texts.clients);
  }
}

/**
 * Reads the authorities and checks that they are the latest ones. Operators keep them elsewhere,
 * and an outdated copy would issue certificates that the members refuse.
 */
export async function authoritiesOf(folder: InitFolder, manifest: Manifest): Promise<Authorities> {
  requireOwnAuthorities(manifest);
  const newest = await readAuthorities(folder, 'next');
  for (const { trustStore, authority } of memberStores) {
    const trusted = folder.trusted(manifest, authority);
    // The first step may have been interrupted before it wrote the trust stores.
    const current = manifest.rotation === null ? await readAuthorities(folder, 'current') : newest;
    if ([newest, current].some((each) => isNewest(each[authority].cert, trusted))) continue;
    throw new InitError(
      `Cannot use ${folder.authority()}: it lacks the newest authority of ${folder.member(folder.modelId(manifest), trustStore)}. Copy the latest version of the directory back`,
    );
  }
  const usesNew = (manifest.rotation?.step ?? 0) >= RotationStep.useNew;
  return usesNew ? newest : readAuthorities(folder, 'current');
}

function isNewest(cert: string, trusted: string): boolean {
  const last = certificatesIn(trusted).at(-1);
  return last !== undefined && new X509Certificate(last).toString() === cert;
}

/** @throws InitError for an adopted ensemble */
function requireOwnAuthorities({ members }: Manifest): void {
  if (!members[0]?.adopted) return;
  throw new InitError(
    'Cannot change users or certificates: this ensemble was adopted, so its folder has no authorities. Keep issuing passwords and certificates as you did for ZooKeeper: see docs/reference/security.md',
  );
}
