/** The files of the archiver in a member's `dataDir`. The server loads only this module. */

import { existsSync, readFileSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { readFile, realpath } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { parseFields } from '@meerkat/engine';
import { sideFormat, unknownFormatText } from '@meerkat/protocol';
import { type BackupStatus, backupStatusShape } from '../archiver/backup-status.ts';
import { ArchiveError } from '../base/archive-error.ts';
import { field, hasShape, type Shape } from '../store/documents.ts';
import type { Repository } from '../store/repository.ts';
import { hasCode } from './failures.ts';

export { ageLimitMs, drillLimitMs } from '../archiver/backup-status.ts';

/** The content of `backup.id`: the permission of one data directory to write to one store. */
export interface BackupIdentity {
  readonly storeId: string;
  readonly host: string;
  readonly path: string;
  /** The options of `backup init` or `backup join`. */
  readonly store: string;
  readonly keyFile: string | null;
  readonly server: string | null;
  readonly clientConfiguration: string | null;
  /** Whether an archiver is meant to run, unlike after `backup now`. Earlier releases lack it. */
  readonly isContinuous?: boolean;
}

/** The files of a member. One that is missing or damaged is null. */
export interface BackupFiles {
  readonly identity: BackupIdentity | null;
  /** Whether the identity was written for this host and path. */
  readonly isOwn: boolean;
  readonly status: BackupStatus | null;
}

/** Reads both files without blocking the thread. */
export async function readBackupFiles(dataDir: string): Promise<BackupFiles> {
  const read = <T>(name: string, shape: Shape<T>): Promise<T | null> =>
    readFile(join(dataDir, name), 'utf8').then(
      (text) => parse(join(dataDir, name), text, shape),
      (error: unknown) => (hasCode(error, 'ENOENT') ? null : Promise.reject(error)),
    );
  const identity = await read(identityName, identityShape);
  const isOwn = identity?.host === hostname() && identity.path === (await realpath(dataDir));
  return { identity, isOwn, status: await read(statusName, backupStatusShape) };
}

/** Writes `backup.id` for this host and path. */
export function writeIdentity(
  dataDir: string,
  settings: Omit<BackupIdentity, 'host' | 'path'>,
): BackupIdentity {
  const identity = { ...settings, host: hostname(), path: realpathSync(dataDir) };
  // The age of another store's backup says nothing about this one.
  if (readIdentity(dataDir)?.storeId !== identity.storeId)
    rmSync(join(dataDir, statusName), { force: true });
  replaceFile(join(dataDir, identityName), identity, { flush: true });
  return identity;
}

/** Returns `backup.id`; null if it is missing or damaged. */
export function readIdentity(dataDir: string): BackupIdentity | null {
  return readNow(join(dataDir, identityName), identityShape);
}

/** @throws ArchiveError unless `backup.id` was written for this host and path */
export function requireIdentity(dataDir: string): BackupIdentity {
  const identity = readIdentity(dataDir);
  if (identity === null) {
    throw new ArchiveError(
      `${dataDir} has no valid ${identityName}. If a store has a backup of this ensemble, run ` +
        '`meerkat backup join <zoo.cfg> --store <store>`. For a new store, run ' +
        '`meerkat backup init <zoo.cfg> --store <store>`.',
    );
  }
  const [here, there] = [
    `${hostname()}:${realpathSync(dataDir)}`,
    `${identity.host}:${identity.path}`,
  ];
  if (here === there) return identity;
  throw new ArchiveError(
    `${identityName} was written for ${there}, but this is ${here}, and a copy must not write to ` +
      `${identity.store}. If the member itself has moved, run \`meerkat backup join <zoo.cfg>\`.`,
  );
}

/** @throws ArchiveError unless the repository is the one that the member has joined */
export function requireJoined(identity: BackupIdentity, repository: Repository): Repository {
  if (repository.settings.id === identity.storeId) return repository;
  throw new ArchiveError(
    `${repository.objects.store.address} is not the backup that this member has joined. ` +
      `If it belongs to this ensemble, run \`meerkat backup join <zoo.cfg> --store <store>\`.`,
  );
}

/** Writes `backup.status`, for `meerkat doctor` and monitoring. */
export function writeStatus(dataDir: string, status: BackupStatus): void {
  // A sync would compete with that of the member's log.
  replaceFile(join(dataDir, statusName), status, { flush: false });
}

/** Returns the status of the last round; null if there is none. */
export function readStatus(dataDir: string): BackupStatus | null {
  return readNow(join(dataDir, statusName), backupStatusShape);
}

const identityName = 'backup.id';
const statusName = 'backup.status';

const identityShape: Shape<BackupIdentity> = {
  storeId: field.text,
  host: field.text,
  path: field.text,
  store: field.text,
  keyFile: field.orNull(field.text),
  server: field.orNull(field.text),
  clientConfiguration: field.orNull(field.text),
  isContinuous: field.optional(field.flag),
};

function replaceFile(path: string, value: object, options: { flush: boolean }): void {
  writeFileSync(
    `${path}.tmp`,
    `${JSON.stringify({ format: sideFormat, ...value }, null, 2)}\n`,
    options,
  );
  renameSync(`${path}.tmp`, path);
}

function readNow<T>(path: string, shape: Shape<T>): T | null {
  return existsSync(path) ? parse(path, readFileSync(path, 'utf8'), shape) : null;
}

/** @throws ArchiveError when a later release has written the file */
function parse<T>(path: string, text: string, shape: Shape<T>): T | null {
  const { format, ...value } = parseFields(text) ?? {};
  const problem = unknownFormatText(format);
  if (problem !== null) throw new ArchiveError(`${path} ${problem}. Upgrade Meerkat.`);
  return hasShape(value, shape) ? value : null;
}
