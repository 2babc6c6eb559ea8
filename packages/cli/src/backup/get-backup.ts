import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  ArchiveError,
  folderSource,
  type Line,
  observePhases,
  type Point,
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
import { commandName } from '../base/invocation.ts';
import { printJson, printLine } from '../base/run-operation.ts';
import { stampJson, stampText } from '../base/time-text.ts';
import { openLine, storeSource } from '../source/open-repository.ts';
import { refusingUnverified, type UnverifiedOptions } from '../source/unverified.ts';
import { terminalProgress } from '../terminal/progress.ts';
import type { ListOptions } from './list-backups.ts';

/** The options of `backup get`. */
export interface GetOptions extends ListOptions, UnverifiedOptions {
  readonly at?: Point;
}

/**
 * Writes one snapshot and one log. The folder `version-2` appears only when their tree is checked.
 */
export async function getBackup(folder: string, options: GetOptions): Promise<void> {
  const target = join(folder, versionDirectory);
  if (existsSync(target)) {
    throw new ArchiveError(
      `${target} exists. Name a new folder, or replace the files of a server with \`${commandName} restore\`.`,
    );
  }
  observePhases(terminalProgress());
  const { line } = await openLine(options.store, options.keyFile);
  const source = refusingUnverified(await storeSource(line), options);
  const { zxid, lastIn } = await resolvePoint(source, options.at ?? { kind: 'latest' });
  await writeFolder(line, source, zxid, folder).catch((error: unknown) => {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    throw new ArchiveError(
      `Cannot write to ${folder}: ${error.message}. Free some space, or name another folder.`,
    );
  });
  if (options.json)
    return printJson({ folder, zxid: formatZxid(zxid), ...(lastIn && stampJson(lastIn)) });
  printLine(`wrote ${target} at ${lastIn === null ? formatZxid(zxid) : stampText(lastIn)}`);
  printLine(
    `It has the old sessions and zxids. To serve the old clients, use \`${commandName} restore\`.`,
  );
}

async function writeFolder(line: Line, source: Source, zxid: Zxid, folder: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  const unfinished = await mkdtemp(join(folder, 'unfinished-'));
  try {
    await writeFiles(line, zxid, unfinished);
    await checkFiles(source, zxid, unfinished);
    await rename(unfinished, join(folder, versionDirectory));
  } finally {
    await rm(unfinished, { recursive: true, force: true });
  }
}

/** Rebuilds the tree from the written files, and compares its digests. */
async function checkFiles(stored: Source, zxid: Zxid, folder: string): Promise<void> {
  const ports = { disk: new NodeDisk(), clock: new NodeClock(), random: new NodeRandom() };
  const files = folderSource(ports.disk, { snapshots: folder, logs: folder });
  const database = new OfflineDatabase(ports, defaultReplicaConfig);
  await rebuildTree({ ...stored, ...files, name: stored.name }, zxid, database);
}

async function writeFiles(line: Line, zxid: Zxid, folder: string): Promise<void> {
  const range = (await line.ranges()).findLast(({ fromZxid }) => fromZxid <= zxid);
  const backup = range?.fullBackups.findLast(({ coveredZxid }) => coveredZxid <= zxid);
  if (range === undefined || backup === undefined || zxid > range.throughZxid) {
    throw new ArchiveError(
      `${formatZxid(zxid)} cannot be restored. \`${commandName} backup list\` shows the ranges that can.`,
    );
  }
  const snapshotPath = join(folder, snapshotFileName(backup.zxid, 'none'));
  await writeFile(snapshotPath, line.readSnapshot(backup), { flush: true });
  let logPath: string | undefined;
  for await (const whole of range.chain.segments(backup.zxid, zxid)) {
    const segment = sliceSegment(whole, backup.zxid, zxid);
    if (segment === null) continue;
    if (logPath === undefined) {
      logPath = join(folder, logFileName(segment.firstZxid));
      const header = new JuteWriter();
      writeLogHeader(header);
      await writeFile(logPath, header.written());
    }
    const flush = segment.end.zxid === zxid;
    await writeFile(logPath, segment.bytes.subarray(fileHeaderBytes), { flag: 'a', flush });
  }
}
