import * as fs from 'node:fs';
import { join } from 'node:path';
import {
  ArchiveError,
  type FullBackup,
  folderSource,
  type Line,
  observePhases,
  type Point,
  type Range,
  rebuildTree,
  resolvePoint,
  type Source,
  sliceSegment,
} from '@meerkat/archive';
import {
  defaultReplicaConfig,
  fileHeaderBytes,
  logFileName,
  OfflineDatabase,
  snapshotFileName,
  versionDirectory,
  writeLogHeader,
} from '@meerkat/engine';
import { formatZxid, JuteWriter, type Zxid } from '@meerkat/protocol';
import { NodeClock, NodeDisk, NodeRandom } from '@meerkat/server';
import { printJson, printLine } from '../../base/run-operation.ts';
import { secondTreeProgress } from '../../base/terminal/progress.ts';
import { stampJson } from '../../base/time-text.ts';
import { asUserWith, ownerOf } from '../../machine/file-owner.ts';
import type { ListOptions } from '../../past/backup/list-backups.ts';
import { openLine, splitPlace, storeSource } from '../../past/open-repository.ts';
import { pointText } from '../../past/points.ts';
import { storeCommand } from '../../past/store-commands.ts';
import { refusingUnverified, type UnverifiedOptions } from '../../past/unverified.ts';

/** The options of `backup get`. */
export interface GetOptions extends ListOptions, UnverifiedOptions {
  readonly at?: Point;
}

/**
 * Writes one snapshot and one log. The folder `version-2` appears only when their tree is checked.
 */
export function getBackup(folder: string, options: GetOptions): Promise<void> {
  const owner = ownerOf(folder);
  if (owner === null) return writeBackup(folder, options);
  const named = [splitPlace(options.store).address, ...(options.keyFile ? [options.keyFile] : [])];
  return asUserWith(owner, named, () => writeBackup(folder, options));
}

async function writeBackup(folder: string, options: GetOptions): Promise<void> {
  const target = join(folder, versionDirectory);
  if (fs.existsSync(target)) {
    throw new ArchiveError(
      `${target} exists. Name a new folder, or restore the server: docs/guides/recovery.md#restore-the-ensemble.`,
    );
  }
  observePhases(secondTreeProgress());
  const { line } = await openLine(options.store, options.keyFile);
  const source = refusingUnverified(await storeSource(line), options);
  const { zxid, lastIn } = await resolvePoint(source, options.at ?? { kind: 'latest' });
  await writeFolder(await findStart(line, zxid, options), source, zxid, folder).catch(
    (error: unknown) => {
      if (!(error instanceof Error && 'syscall' in error)) throw error;
      throw new ArchiveError(
        `Cannot write to ${folder}: ${error.message}. Free some space, or name another folder.`,
      );
    },
  );
  if (options.json)
    return printJson({ folder, zxid: formatZxid(zxid), ...(lastIn && stampJson(lastIn)) });
  printLine(`wrote ${target} at ${pointText({ zxid, lastIn })}`);
  printLine(
    `It has the old sessions and zxids. To serve the old clients, restore the ensemble: docs/guides/recovery.md#restore-the-ensemble.`,
  );
}

/** The full backup from which a range leads to the target. */
interface Start {
  readonly line: Line;
  readonly range: Range;
  readonly backup: FullBackup;
}

/** Its calls block: a read of the store can return to root, and a pending call would do so too. */
async function writeFolder(
  start: Start,
  source: Source,
  zxid: Zxid,
  folder: string,
): Promise<void> {
  fs.mkdirSync(folder, { recursive: true });
  const unfinished = fs.mkdtempSync(join(folder, 'unfinished-'));
  try {
    await writeFiles(start, zxid, unfinished);
    await checkFiles(source, zxid, unfinished);
    fs.renameSync(unfinished, join(folder, versionDirectory));
  } finally {
    fs.rmSync(unfinished, { recursive: true, force: true });
  }
}

/** Rebuilds the tree from the written files, and compares its digests. */
async function checkFiles(stored: Source, zxid: Zxid, folder: string): Promise<void> {
  const ports = { disk: new NodeDisk(), clock: new NodeClock(), random: new NodeRandom() };
  const files = folderSource(ports.disk, { snapshots: folder, logs: folder });
  const database = new OfflineDatabase(ports, defaultReplicaConfig);
  await rebuildTree({ ...stored, ...files, name: stored.name }, zxid, database);
}

async function findStart(line: Line, zxid: Zxid, { keyFile }: GetOptions): Promise<Start> {
  const range = (await line.ranges()).findLast(({ fromZxid }) => fromZxid <= zxid);
  const backup = range?.fullBackups.findLast(({ coveredZxid }) => coveredZxid <= zxid);
  if (range === undefined || backup === undefined || zxid > range.throughZxid) {
    const list = storeCommand(['backup', 'list'], { store: line.objects.store.address }, keyFile);
    throw new ArchiveError(
      `${formatZxid(zxid)} cannot be restored. \`${list}\` shows the ranges that can.`,
    );
  }
  return { line, range, backup };
}

async function writeFiles(
  { line, range, backup }: Start,
  zxid: Zxid,
  folder: string,
): Promise<void> {
  const mode = 0o600;
  const snapshotPath = join(folder, snapshotFileName(backup.zxid, 'none'));
  const snapshot = fs.openSync(snapshotPath, 'w', mode);
  try {
    for await (const bytes of line.readSnapshot(backup)) fs.writeFileSync(snapshot, bytes);
    fs.fsyncSync(snapshot);
  } finally {
    fs.closeSync(snapshot);
  }
  let logPath: string | undefined;
  for await (const whole of range.chain.segments(backup.zxid, zxid)) {
    const segment = sliceSegment(whole, backup.zxid, zxid);
    if (segment === null) continue;
    if (logPath === undefined) {
      logPath = join(folder, logFileName(segment.firstZxid));
      const header = new JuteWriter();
      writeLogHeader(header);
      fs.writeFileSync(logPath, header.written(), { mode });
    }
    const flush = segment.end.zxid === zxid;
    fs.writeFileSync(logPath, segment.bytes.subarray(fileHeaderBytes), { flag: 'a', flush });
  }
}
