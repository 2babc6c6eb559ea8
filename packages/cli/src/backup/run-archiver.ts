import { existsSync, mkdirSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { bytesText } from '@meerkat/api/text';
import {
  Archiver,
  type ArchiverStatus,
  CheckedStore,
  type Codec,
  ForkError,
  Repository,
  Spool,
  StoreError,
} from '@meerkat/archive';
import { FolderStore, openStore, temporaryFile } from '@meerkat/archive/node';
import { formatZxid } from '@meerkat/protocol';
import { NodeDisk } from '@meerkat/server';
import { completeCommands } from '../base/command-line.ts';
import { printJson, printLine } from '../base/run-operation.ts';
import { utcText } from '../base/time-text.ts';
import { openIndexer } from '../source/open-indexes.ts';
import { openCodec } from '../source/open-repository.ts';
import { freeBuffers } from './free-buffers.ts';
import { LocalMember, lowerPriority } from './local-member.ts';
import { readStatus, requireIdentity, requireJoined, writeStatus } from './member-files.ts';

/** The options of `backup run`. */
export interface RunOptions {
  /** In ms. */
  readonly interval: number;
  readonly spool?: string;
  readonly spoolMb: number;
  readonly json?: boolean;
}

/**
 * Runs an archiver until the process is stopped, which is safe at any time.
 *
 * @throws ArchiveError for a wrong identity or key, and when the history has forked
 */
export async function runArchiver(place: string, options: RunOptions): Promise<void> {
  const local = new LocalMember(place);
  const { dataDir } = local;
  const archiver = await createArchiver(local, options);
  const indexer = openIndexer(place);
  lowerPriority();
  let printed: ArchiverStatus | undefined;
  for (;;) {
    const dueMs = performance.now() + options.interval;
    const status = await archiver.runRound().catch((error: unknown) => {
      if (error instanceof ForkError) saveFork(dataDir, error);
      throw error;
    });
    saveStatus(dataDir, status);
    if (options.json) {
      printJson({
        ...status,
        storedZxid: status.storedZxid === null ? null : formatZxid(status.storedZxid),
      });
    } else if (printed === undefined || isNews(status, printed)) {
      printLine(completeCommands(statusText(status), { member: place }));
      printed = status;
    }
    await indexer.step();
    freeBuffers();
    await delay(Math.max(1, dueMs - performance.now()));
  }
}

/** Time after which an unchanged state is printed again. */
const reminderMs = 60_000;

async function createArchiver(local: LocalMember, options: RunOptions): Promise<Archiver> {
  const identity = requireIdentity(local.dataDir);
  const store = await openStore(identity.store);
  const codec = openCodec(identity.keyFile);
  const openRepository = async () => requireJoined(identity, await Repository.open(store, codec));
  // A wrong key or store prevents the start, a store that is down does not.
  await openRepository().catch((error: unknown) => {
    if (!(error instanceof StoreError)) throw error;
  });
  const folder = resolve(options.spool ?? join(local.dataDir, 'backup-spool'), identity.storeId);
  const spool = openSpool(folder, codec, options.spoolMb * 1e6);
  const member = local.archived(identity);
  return new Archiver({
    member,
    clock: { wallMs: Date.now },
    openRepository,
    spool,
    stage: temporaryFile,
  });
}

/** A full disk is no reason to stop the backup. */
function saveStatus(dataDir: string, status: ArchiverStatus): void {
  try {
    writeStatus(dataDir, status);
  } catch (error) {
    process.stderr.write(`Cannot write the status of the backup: ${String(error)}\n`);
  }
}

function saveFork(dataDir: string, { message }: ForkError): void {
  const last = readStatus(dataDir);
  if (last !== null)
    saveStatus(dataDir, { ...last, state: 'waiting', problem: message, updatedMs: Date.now() });
}

function isNews(status: ArchiverStatus, printed: ArchiverStatus): boolean {
  const fields = ['state', 'problem', 'isSpoolFull'] as const;
  const isDue = Math.abs(status.updatedMs - printed.updatedMs) >= reminderMs;
  return isDue || fields.some((name) => status[name] !== printed[name]);
}

function statusText(status: ArchiverStatus): string {
  const { state, problem, updatedMs, storedZxid, completeMs, spoolBytes, isSpoolFull } = status;
  const parts = [
    utcText(updatedMs),
    state,
    storedZxid !== null && `stored through ${formatZxid(storedZxid)}`,
    completeMs !== null && `age ${Math.round((updatedMs - completeMs) / 1000)} s`,
    state === 'spooling' && `spool ${bytesText(spoolBytes)}${isSpoolFull ? ', FULL' : ''}`,
    problem,
  ];
  return parts.filter(Boolean).join('  ');
}

/** Returns the spool in a folder, which it creates if necessary. */
function openSpool(folder: string, codec: Codec, bytesMax: number): Spool {
  const disk = new NodeDisk();
  mkdirSync(folder, folderOptions);
  return new Spool(new CheckedStore(new SpoolFolder(folder), codec), {
    bytesMax,
    usedBytes: () =>
      disk
        .list(folder)
        .reduce((sum, name) => sum + Math.max(0, disk.sizeBytes(join(folder, name))), 0),
    freeBytes: () => (existsSync(folder) ? disk.freeBytes(folder) : 0),
  });
}

const folderOptions = { recursive: true, mode: 0o700 };

/** Every round lists the spool first. A folder that was deleted must not stop the backup. */
class SpoolFolder extends FolderStore {
  override async *list(prefix: string, afterKey?: string): AsyncGenerator<string> {
    await mkdir(this.address, folderOptions).catch(() => {});
    if (existsSync(this.address)) yield* super.list(prefix, afterKey);
  }
}
