import { setTimeout as delay } from 'node:timers/promises';
import { bytesText } from '@meerkat/api/text';
import { type ArchiverStatus, ForkError } from '@meerkat/archive';
import { requireIdentity } from '@meerkat/archive/member-files';
import { openWatchedStore } from '@meerkat/archive/node';
import { formatZxid } from '@meerkat/protocol';
import { completeCommands } from '../../base/command-line.ts';
import { ignoredSignals } from '../../base/daemon.ts';
import { archiverLimits } from '../../base/limits.ts';
import { printJson, printLine, printNote } from '../../base/run-operation.ts';
import { utcText } from '../../base/time-text.ts';
import { LocalMember, lowerPriority } from '../../past/backup/local-member.ts';
import { openIndexer } from '../../past/open-indexes.ts';
import { openCodec } from '../../past/open-repository.ts';
import { dataFolders } from '../../past/open-source.ts';
import { freeBuffers } from './free-buffers.ts';
import { callCheckMs, LocalArchiver, lockArchiver, saveProblem } from './local-archiver.ts';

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
 * @throws ArchiveError for a wrong identity or key, beside another archiver, and
 *   when the history has forked
 */
export async function runArchiver(place: string, options: RunOptions): Promise<void> {
  for (const signal of ignoredSignals)
    process.on(signal, () => printNote(`${signal} is ignored; SIGTERM stops the archiver`));
  const local = new LocalMember(place);
  const { dataDir } = local;
  const archiver = await createArchiver(local, options);
  const indexer = openIndexer(dataFolders(place));
  lowerPriority();
  void keepAnswering(archiver);
  let printed: ArchiverStatus | undefined;
  for (;;) {
    const dueMs = performance.now() + options.interval;
    const status = await archiver.runRound().catch((error: unknown) => {
      if (error instanceof ForkError) saveProblem(dataDir, error.message);
      throw error;
    });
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

/** Does not keep the process alive after the rounds have ended. */
async function keepAnswering(archiver: LocalArchiver): Promise<never> {
  for (;;) {
    await delay(callCheckMs(archiver.settings.intervalMs), undefined, { ref: false });
    await archiver.answerCalls();
  }
}

async function createArchiver(local: LocalMember, options: RunOptions): Promise<LocalArchiver> {
  const { dataDir } = local;
  const identity = requireIdentity(dataDir);
  await lockArchiver(dataDir);
  const archiver = new LocalArchiver({
    ...options,
    dataDir,
    identity,
    store: await openWatchedStore(identity.store),
    codec: openCodec(identity.keyFile),
    member: local.archived(identity),
    intervalMs: options.interval,
  });
  await archiver.checkStore();
  return archiver;
}

function isNews(status: ArchiverStatus, printed: ArchiverStatus): boolean {
  const fields = ['state', 'problem', 'isSpoolFull'] as const;
  const isDue = Math.abs(status.updatedMs - printed.updatedMs) >= archiverLimits.reminderMs;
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
