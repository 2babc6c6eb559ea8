import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  ArchiveError,
  type Codec,
  type Line,
  lineSource,
  type ObjectStore,
  Repository,
  requireEnd,
  type Source,
  StoreError,
} from '@meerkat/archive';
import { AesCipher, isBucket, nodeCodec, temporaryFile } from '@meerkat/archive/node';
import { asOwnerOf } from '../machine/file-owner.ts';
import { storeAt } from './owned-files.ts';
import { storeCommand } from './store-commands.ts';

/**
 * Opens the repository in a folder or at `s3://bucket/folder`.
 *
 * @param keyFile default: `MEERKAT_KEY_FILE`
 * @throws ArchiveError
 */
export async function openRepository(
  address: string,
  keyFile?: string | null,
): Promise<Repository> {
  return Repository.open(await storeAt(address), openCodec(keyFile));
}

/**
 * Opens a line: `<store>/000002`, or the newest one with a usable full backup for `<store>`.
 *
 * @throws ArchiveError also when `<store>` has lost the end of its history
 */
export async function openLine(
  place: string,
  keyFile?: string | null,
): Promise<{ repository: Repository; line: Line }> {
  const repository = await openRepository(splitPlace(place).address, keyFile);
  return { repository, line: await lineIn(repository, place, keyFile) };
}

/** Like `openLine`, for a repository that is open. */
export async function lineIn(
  repository: Repository,
  place: string,
  keyFile?: string | null,
): Promise<Line> {
  const { number } = splitPlace(place);
  for (const line of (await repository.lines()).reverse()) {
    if (number === null) await requireEnd(line);
    const isWanted = number === null ? (await line.ranges()).length > 0 : line.number === number;
    if (isWanted) return line;
  }
  throw noFullBackupError(place, keyFile);
}

/** Returns the error for a store or line from which nothing can be restored. */
export function noFullBackupError(place: string, keyFile?: string | null): ArchiveError {
  const list = storeCommand(['backup', 'list'], { store: splitPlace(place).address }, keyFile);
  return new ArchiveError(
    `${place} has no full backup. See \`${list}\`, or take one with \`meerkat backup now <zoo.cfg>\`.`,
  );
}

/**
 * Returns a line as a source, without checking its end. A command that is given a store takes its
 * line from `openLine`. The check cannot be here: the lost end may be that of a later line, and a
 * damaged line remains readable by its address, and for the numbers that a restore raises.
 */
export function storeSource(line: Line): Promise<Source> {
  return lineSource(line, temporaryFile);
}

/** Returns the result of `openLine` as a source that can name the line before it. */
export async function namedSource({
  repository,
  line,
}: {
  repository: Repository;
  line: Line;
}): Promise<Source> {
  const source = await storeSource(line);
  for (const earlier of (await repository.lines()).reverse()) {
    if (earlier.number < line.number && (await earlier.hasBegun())) {
      return { ...source, earlierName: earlier.address };
    }
  }
  return source;
}

/** Unlike `Repository.exists`, it takes a missing folder for an empty one. */
export async function hasRepository(store: ObjectStore): Promise<boolean> {
  return Repository.exists(store).catch((error: unknown) => {
    if (error instanceof StoreError && error.isMissing && !isBucket(store.address)) return false;
    throw error;
  });
}

/** Whether a value of `--source` is a store or one of its lines. */
export function isStore(place: string): boolean {
  return isBucket(place) || existsSync(join(splitPlace(place).address, 'repository.json'));
}

/** @param keyFile null for no encryption; default: `MEERKAT_KEY_FILE` */
export function openCodec(keyFile: string | null = process.env.MEERKAT_KEY_FILE ?? null): Codec {
  return nodeCodec(keyFile ? asOwnerOf(keyFile, () => AesCipher.fromFile(keyFile)) : null);
}

/** Splits `<store>/000002` into the store and the number of the line, which may be absent. */
export function splitPlace(place: string): { address: string; number: number | null } {
  const [, address = place, digits] = /^(.+)[/\\](00\d{4})[/\\]?$/.exec(place) ?? [];
  return { address, number: digits === undefined ? null : Number(digits) };
}
