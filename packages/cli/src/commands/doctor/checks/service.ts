import { existsSync, lstatSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { ServerConfig } from '@meerkat/server';
import {
  confinementOf,
  findService,
  isActive,
  remedyFor,
  serviceOf,
} from '../../../machine/service.ts';
import { findUser, nameOf, type User } from '../../../machine/service-user.ts';
import { backupEnvironmentPath, type Service } from '../../../machine/unit-properties.ts';
import { unitWord } from '../../../machine/unit-text.ts';
import { type Finding, warning } from './finding.ts';

/** Checks that the service can use the files of a server that it runs, or is about to replace. */
export function* checkService({ file, replica, backup }: ServerConfig): Generator<Finding> {
  const service = findService();
  if (file === null || service === null || !(serviceOf(file) || isMigrating(service))) return;
  const written = [replica.dataDir, replica.dataLogDir];
  if (backup?.store?.startsWith('/')) written.push(backup.store);
  if (replica.reconfigEnabled) written.push(dirname(file));
  const readOnly: string[] = [];
  const isWritten = (path: string): boolean => written.some((each) => resolve(each) === path);
  for (const path of new Set([file, ...written].map((each) => resolve(each)))) {
    const confinement = confinementOf(service, path);
    if (confinement === null || (confinement === 'readOnly' && !isWritten(path))) continue;
    const remedy = remedyFor(service, path);
    if (remedy === null) readOnly.push(path);
    else yield lacks(`cannot ${confinement === 'hidden' ? 'see' : 'write to'} ${path}`, remedy);
  }
  if (readOnly.length > 0) {
    yield lacks(
      `cannot write to ${readOnly.join(', ')}`,
      `add ReadWritePaths=${readOnly.map(unitWord).join(' ')} below [Service]`,
    );
  }
  yield* checkOwner(service, resolve(replica.dataDir, 'version-2'));
  yield* checkVariables(service);
}

/** systemd reads the file as root, also through a link, and gives its lines to the service. */
function* checkVariables(service: Service): Generator<Finding> {
  const folder = dirname(backupEnvironmentPath);
  const user = findUser(service);
  if (user === null || user.uid === 0 || !canReplace(user, backupEnvironmentPath)) return;
  yield warning(
    `the service meerkat can replace ${backupEnvironmentPath}, which systemd reads as root`,
    `Make that a regular file of root, even if it is empty. Then run \`chown root:${user.gid} ${folder} && chmod 1775 ${folder}\`.`,
  );
}

/** Whether a user owns a file or its link, or can put another one in its place. */
function canReplace(user: User, path: string): boolean {
  const folder = statSync(dirname(path), { throwIfNoEntry: false });
  if (folder === undefined) return false;
  const owner = ownerOfEntry(path);
  if (folder.uid === user.uid || owner === user.uid) return true;
  const writers = [user.gid, ...user.groups].includes(folder.gid) ? 0o022 : 0o002;
  const isSticky = (folder.mode & 0o1000) !== 0;
  return (folder.mode & writers) !== 0 && !(isSticky && owner !== null);
}

function ownerOfEntry(path: string): number | null {
  try {
    return lstatSync(path).uid;
  } catch {
    // The file is missing, or the doctor may not enter its directory.
    return null;
  }
}

function isMigrating({ unitFile }: Service): boolean {
  return !isActive() && (unitFile !== '' || isActive('zookeeper'));
}

function* checkOwner(service: Service, path: string): Generator<Finding> {
  if (!existsSync(path)) return;
  const { uid, gid, mode } = statSync(path);
  const user = findUser(service);
  const isShared =
    user !== null && [user.gid, ...user.groups].includes(gid) && (mode & 0o020) !== 0;
  if (user?.uid === uid || user?.uid === 0 || isShared) return;
  const [owner, group] = [nameOf('passwd', uid) ?? uid, nameOf('group', gid) ?? gid];
  yield lacks(
    `runs as ${service.account.user}, but ${path} belongs to ${owner}`,
    `add User=${owner} and Group=${group} below [Service]`,
  );
}

function lacks(problem: string, remedy: string): Finding {
  return warning(
    `the service meerkat ${problem}`,
    `Run \`systemctl edit meerkat\`, and ${remedy}.`,
  );
}
