import { existsSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import {
  ArchiveError,
  gapsBetween,
  type Line,
  lostEndOf,
  type Repository,
  type RestoreRequest,
  returnDamage,
  type Source,
  type SourceSnapshot,
  type StoppedMember,
  shownEpoch,
} from '@meerkat/archive';
import { compressionOf, listSnapshots, readHistoryId } from '@meerkat/engine';
import { asZxid } from '@meerkat/protocol';
import { isStore, openRepository, splitPlace, storeSource } from '../open-repository.ts';
import { dataFolders, openSource } from '../open-source.ts';
import { diskOf } from '../owned-files.ts';
import { pointOf } from '../points.ts';
import { chooseLine, type StoredLine } from './choose-line.ts';
import type { RestoreOptions } from './restore-options.ts';

/** Returns the histories that the first member reads, and the point in them. */
export async function openHistories(
  member: StoppedMember,
  repository: Repository | null,
  options: RestoreOptions,
): Promise<RestoreRequest> {
  const point = pointOf(options);
  const lines = (await repository?.lines()) ?? [];
  const currentNumber = (await repository?.currentLine())?.number ?? 0;
  const stored = await Promise.all(
    lines.map((line) => (line.number < currentNumber ? earlierLine(line) : storedLine(line))),
  );
  const storedEpoch = Math.max(0, ...(await Promise.all(lines.map(shownEpoch))));
  const sources = stored.map(({ source }) => source);
  if (options.back)
    return { source: formerFiles(member), point, otherSources: sources, storedEpoch };
  const place = options.source ?? '';
  if (repository === null) return { source: await openFiles(place), point };
  const { line, source } = await chooseLine(stored, place, point);
  return {
    source,
    point,
    storedEpoch,
    otherSources: sources.filter((each) => each !== source),
    gaps: gapsBetween(await line.ranges()),
    recordedMembers: line.origin.members,
    hasLostEnd: stored.some((each) => each.line.number >= line.number && each.lostEnd !== null),
  };
}

/** Opens the value of `--source` if it is a store or one of its lines; otherwise returns null. */
export async function repositoryOf(place: string | undefined): Promise<Repository | null> {
  return place && isStore(place) ? openRepository(splitPlace(place).address) : null;
}

/**
 * Returns the id of the history that the restore into an epoch replaces: that of the store's last
 * line before it, or of the source folder. Members that miss the restore still have it.
 */
export async function replacedId(
  repository: Repository | null,
  { source }: RestoreOptions,
  epoch: number,
): Promise<string | null> {
  if (repository === null) {
    if (!source || !existsSync(source) || isSnapshot(source)) return null;
    return readHistoryId(diskOf(source), dataFolders(source).snapshots).id;
  }
  for (const line of (await repository.lines()).reverse()) {
    const id = line.origin.name === `r${epoch}` ? null : await line.historyId();
    if (id !== null) return id;
  }
  return null;
}

/** Returns a single snapshot. Its zxid is 0 if its name has none. */
export function snapshotFile(path: string): SourceSnapshot {
  const name = basename(path);
  const zxid = listSnapshots({ list: () => [name] }, '')[0]?.zxid ?? asZxid(0);
  return {
    path: resolve(path),
    name,
    zxid,
    timeMs: statSync(path).mtimeMs,
    open: async () => diskOf(path),
  };
}

/** Reports damage only when the line is read, so that the later lines can be restored. */
async function earlierLine(line: Line): Promise<StoredLine> {
  const stored = await storedLine(line).catch(returnDamage);
  if (!(stored instanceof Error)) return stored;
  const fail = () => Promise.reject(stored);
  return { line, source: { name: line.prefix, snapshots: fail, logs: fail }, lostEnd: null };
}

async function storedLine(line: Line): Promise<StoredLine> {
  return { line, lostEnd: await lostEndOf(line), source: await storeSource(line) };
}

function formerFiles(member: StoppedMember): Source {
  const [, former] = member.histories();
  if (former !== undefined) return former;
  throw new ArchiveError(
    `Cannot go back: ${member.config.dataDir} has no files from before a restore. Try another member, or use --at.`,
  );
}

async function openFiles(place: string): Promise<Source> {
  if (!isSnapshot(place)) return openSource(place);
  return { name: place, snapshots: async () => [snapshotFile(place)], logs: async () => [] };
}

function isSnapshot(path: string): boolean {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return false;
  const magic = Buffer.from(diskOf(path).readRange(path, 0, 4)).toString();
  return magic === 'ZKSN' || compressionOf(path) !== 'none';
}
