import { statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import {
  ArchiveError,
  type Line,
  type Point,
  type Repository,
  type RestoreRequest,
  returnDamage,
  type Source,
  type SourceSnapshot,
  type StoppedMember,
} from '@meerkat/archive';
import { compressionOf, listSnapshots } from '@meerkat/engine';
import { asZxid } from '@meerkat/protocol';
import { NodeDisk } from '@meerkat/server';
import { pointBefore } from '../base/arguments.ts';
import { openSource } from '../source/open-source.ts';
import { isStore, openRepository, splitPlace, storeSource } from '../stores/open-repository.ts';
import type { RestoreOptions } from './restore-options.ts';

/** Returns the histories that the first member reads, and the point in them. */
export async function openHistories(
  member: StoppedMember,
  repository: Repository | null,
  options: RestoreOptions,
): Promise<Pick<RestoreRequest, 'source' | 'point' | 'otherSources' | 'recordedMembers'>> {
  const point = options.before ? pointBefore(options.before) : (options.at ?? { kind: 'latest' });
  const lines = (await repository?.lines()) ?? [];
  const currentNumber = (await repository?.currentLine())?.number ?? 0;
  const stored = await Promise.all(
    lines.map(async (line) => ({
      line,
      source: await (line.number < currentNumber ? earlierSource(line) : storeSource(line)),
    })),
  );
  const sources = stored.map(({ source }) => source);
  if (options.back) return { source: formerFiles(member), point, otherSources: sources };
  const place = options.source ?? '';
  if (repository === null) return { source: await openFiles(place), point };
  const { line, source } = await chooseLine(stored, place, point);
  const otherSources = sources.filter((each) => each !== source);
  return { source, point, otherSources, recordedMembers: line.origin.members };
}

/** Opens the value of `--source` if it is a store or one of its lines; otherwise returns null. */
export async function repositoryOf(place: string | undefined): Promise<Repository | null> {
  return place && isStore(place) ? openRepository(splitPlace(place).address) : null;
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
    open: async () => new NodeDisk(),
  };
}

interface StoredLine {
  readonly line: Line;
  readonly source: Source;
}

/** Reports damage only when the line is read, so that the later lines can be restored. */
async function earlierSource(line: Line): Promise<Source> {
  const source = await storeSource(line).catch(returnDamage);
  if (!(source instanceof Error)) return source;
  const fail = () => Promise.reject(source);
  return { name: line.prefix, snapshots: fail, logs: fail };
}

/** Returns the line that `place` names, or the newest one that had begun at the point. */
async function chooseLine(
  lines: readonly StoredLine[],
  place: string,
  point: Point,
): Promise<StoredLine> {
  const { number } = splitPlace(place);
  let chosen: StoredLine | undefined;
  for (const each of lines
    .filter(({ line }) => number === null || line.number === number)
    .reverse()) {
    const [first] = await each.source.snapshots();
    if (first === undefined) continue;
    const isLater =
      point.kind === 'zxid'
        ? first.zxid > point.zxid
        : point.kind === 'time' && each.line.origin.createdMs > point.timeMs;
    chosen = each;
    if (!isLater) break;
  }
  if (chosen !== undefined) return chosen;
  throw new ArchiveError(`${place} has no full backup. See \`meerkat backup list\`.`);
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
  const magic = Buffer.from(new NodeDisk().readRange(path, 0, 4)).toString();
  return magic === 'ZKSN' || compressionOf(path) !== 'none';
}
