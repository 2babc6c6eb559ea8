/**
 * The trial of an ensemble folder is an ensemble folder of its own, in the directory `local`. Its
 * files name only the members on this machine, and it has its own authorities. So a command on the
 * trial cannot reach the real members, and no certificate that it issues opens them.
 *
 * Its client ports have the real certificates, and trust the real users too.
 */
import { existsSync } from 'node:fs';
import { readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { createAuthorities, expiryAfter, readAuthorities } from '../../folder/authorities.ts';
import { addressesOf, updateAddresses } from '../../folder/client-properties.ts';
import { InitFolder, writePrivateFile } from '../../folder/init-folder.ts';
import { type Manifest, type Member, superuser } from '../../folder/manifest.ts';
import { writeMemberCertificates, writeToolProperties } from '../../folder/member-files.ts';
import { folderOfTrial, trialName } from '../../folder/trial.ts';
import { writeUserCertificate, writeUserDirectory } from '../../folder/user-files.ts';
import type { EnsemblePlan } from './ensemble-plan.ts';

/** An ensemble folder and its trial. */
export interface Trial {
  readonly real: InitFolder;
  readonly trial: InitFolder;
}

/** Returns the trial of a folder, or that which the path names itself; null for any other path. */
export function trialOf(path: string): Trial | null {
  const real = folderOfTrial(path) ?? new InitFolder(path);
  return real.hasManifest ? { real, trial: new InitFolder(join(real.path, trialName)) } : null;
}

/** Gives the directories of a trial of 0.7.0, which have only a number, the names of a folder. */
export async function renameMembers(trial: InitFolder, count: number): Promise<void> {
  for (let id = 1; id <= count; id++) {
    const former = join(trial.path, `${id}`);
    if (existsSync(former) && !existsSync(trial.member(id))) await rename(former, trial.member(id));
  }
}

/**
 * Writes the certificates, users and manifest of a trial. It takes the real users only once, as its
 * data does.
 *
 * @param models the real members, in the order of the plan
 */
export async function writeTrial(
  { real, trial }: Trial,
  models: readonly Member[],
  plan: EnsemblePlan,
): Promise<Manifest> {
  const realManifest = await real.readManifest();
  const { users, subtrees } = realManifest;
  const before = trial.hasManifest
    ? await trial.readManifest()
    : { users, ...(subtrees && { subtrees }) };
  const members = plan.members.map(({ member }) => member);
  const manifest = { ...before, members, rotation: null };
  await createAuthorities(trial, 'current');
  const authorities = await readAuthorities(trial, 'current');
  const expires = expiryAfter(certificateDays, authorities);
  const trusted = real.trusted(realManifest, 'clients') + authorities.clients.cert;
  for (const [index, member] of members.entries()) {
    const path = (name: string): string => trial.member(member.id, name);
    await writeMemberCertificates(trial, member, authorities, expires);
    const realStore = real.member(models[index]?.id ?? 0, 'server.pem');
    await writePrivateFile(path('server.pem'), await readFile(realStore));
    await writePrivateFile(path('clients-ca.pem'), trusted);
    await writePrivateFile(path('members-ca.pem'), authorities.members.cert);
    await writeToolProperties(trial, member, members);
    await updateAddresses(path('client.properties'), addressesOf(members, member));
  }
  for (const name of [superuser, ...manifest.users]) {
    await writeUserDirectory(trial, name, manifest);
    await writeUserCertificate(trial, name, authorities, expires);
  }
  await trial.writeManifest(manifest);
  return manifest;
}

/** Each start issues new ones. */
const certificateDays = 365;
