import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { createAuthorities, expiryAfter, readAuthorities } from '../../folder/authorities.ts';
import { InitError } from '../../folder/init-error.ts';
import { InitFolder } from '../../folder/init-folder.ts';
import { checkNewUsers, type Manifest, superuser } from '../../folder/manifest.ts';
import {
  memberStores,
  writeMemberCertificates,
  writeMemberDirectory,
} from '../../folder/member-files.ts';
import { writeFirstDatabase } from '../../folder/root-acl.ts';
import type { Setting } from '../../folder/settings-file.ts';
import { revised, writeRevision } from '../../folder/settings-record.ts';
import { writeUserCertificate, writeUserDirectory } from '../../folder/user-files.ts';
import { requireOwnDirectory } from '../../machine/file-owner.ts';

/**
 * Creates the folder of a new ensemble. It gets its name only when it is complete.
 *
 * @param settings further lines of each zoo.cfg
 * @returns when the certificates expire
 * @throws InitError when the folder exists or a user is invalid; the error of the file system
 */
export async function createEnsemble(
  folder: InitFolder,
  manifest: Manifest,
  days: number,
  settings: readonly Setting[] = [],
): Promise<Date> {
  checkCreation(folder, manifest);
  const path = resolve(folder.path);
  await mkdir(dirname(path), { recursive: true });
  const draft = new InitFolder(await mkdtemp(`${path}.incomplete-`));
  try {
    const expires = await writeFiles(draft, manifest, days, settings);
    // Fails if another command has put files there in the meantime.
    await rename(draft.path, path);
    return expires;
  } finally {
    await rm(draft.path, { recursive: true, force: true });
  }
}

/** @throws InitError when the folder exists or a user is invalid */
export function checkCreation(folder: InitFolder, { users }: Manifest): void {
  checkNewUsers(users, []);
  requireOwnDirectory(folder.path);
  if (!existsSync(resolve(folder.path))) return;
  throw new InitError(
    `Cannot create ${folder.path}: it exists, and is never overwritten. Use another --folder, or change its ensemble with \`meerkat user\`, \`meerkat member\` or \`meerkat certificates\``,
  );
}

async function writeFiles(
  folder: InitFolder,
  manifest: Manifest,
  days: number,
  settings: readonly Setting[],
): Promise<Date> {
  const { members, users } = manifest;
  await folder.protect();
  await createAuthorities(folder, 'current');
  const authorities = await readAuthorities(folder, 'current');
  const expires = expiryAfter(days, authorities);
  const files = new Map(
    memberStores.map(({ trustStore, authority }) => [trustStore, authorities[authority].cert]),
  );
  for (const member of members) {
    const lines = await writeMemberDirectory(folder, member, members, { settings, files });
    await writeRevision(folder.member(member.id), revised(null, lines));
    await writeMemberCertificates(folder, member, authorities, expires);
  }
  for (const name of [superuser, ...users]) {
    await writeUserDirectory(folder, name, manifest);
    await writeUserCertificate(folder, name, authorities, expires);
  }
  const voters = members.filter(({ isObserver }) => !isObserver);
  const dataDirectories = voters.map(({ id }) => folder.member(id, 'data'));
  await writeFirstDatabase(folder, manifest, dataDirectories);
  await folder.writeManifest(manifest);
  return expires;
}
