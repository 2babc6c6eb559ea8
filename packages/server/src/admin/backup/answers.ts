import { rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { compressionOf, type DataFile, listSnapshots, versionDirectory } from '@meerkat/engine';
import { assert, formatZxid } from '@meerkat/protocol';
import { systemErrorText } from '../../base/system-error-text.ts';
import { NodeDisk } from '../../ports/node-disk.ts';
import { MemoryShortError, SecondTree } from '../../runtime/second-tree.ts';
import type { AdminContext } from '../access/admin-context.ts';
import {
  auditCommand,
  requireAllZnodes,
  requireOperator,
  requireServing,
} from '../access/operator-actions.ts';
import { ApiError } from '../base/api-error.ts';
import { TaskThread } from '../base/task-thread.ts';
import type { Visitor } from '../base/visitor.ts';
import type { CopyJob, CopySource } from './copy-worker.ts';
import { installSnapshot, lastRestoreMs } from './install-snapshot.ts';

/** A running command. */
interface Run {
  readonly command: 'snapshot' | 'restore';
  readonly visitor: Visitor;
  /** For its temporary files. */
  readonly directory: string;
  readonly ended: AbortController;
  hasSucceeded: boolean;
  /** Whether the server has stopped serving, and starts again after the response. */
  restartsServer: boolean;
}

/** Answers the commands `snapshot` and `restore`. Only one of them runs at a time. */
export class BackupAnswers {
  readonly #context: AdminContext;
  readonly #disk = new NodeDisk();
  readonly #dataDir: string;
  #run: Run | null = null;
  #runCount = 0;
  #lastSnapshotMs = Number.NEGATIVE_INFINITY;

  constructor(context: AdminContext) {
    this.#context = context;
    this.#dataDir = context.config.replica.dataDir;
    // The remains of a crash.
    rmSync(join(this.#dataDir, temporaryName), { recursive: true, force: true });
    context.onThreadExit(() => this.endBackup());
    context.onClose(() => this.endBackup());
  }

  /** Checks rights and limits. After a success, `endBackup` has to follow. */
  beginBackup(
    visitor: Visitor,
    command: Run['command'],
  ): { uploadPath: string; uploadBytesMax: number } {
    // An ensemble that needs a restore may have no leader.
    if (command === 'snapshot' || !this.#context.view.isUp) requireServing(this.#context);
    requireOperator(this.#context, visitor, command);
    requireAllZnodes(this.#context, visitor, command);
    this.#checkLimits(command);
    const directory = join(this.#dataDir, temporaryName, String(++this.#runCount));
    this.#disk.makeDirectory(directory);
    // The upload, its copy, and room for the log.
    const uploadBytesMax = Math.floor(this.#disk.freeBytes(directory) / 3);
    const ended = new AbortController();
    this.#run = { command, visitor, directory, ended, hasSucceeded: false, restartsServer: false };
    return { uploadPath: join(directory, uploadName), uploadBytesMax };
  }

  /** Writes a snapshot. One for a download is uncompressed, and complete without a log. */
  async takeSnapshot(isDownload: boolean): Promise<DataFile> {
    const run = this.#current();
    const { replica, clock } = this.#context;
    const { counters } = replica.intake;
    const failures = counters.snapshotFailures;
    try {
      let file = await this.#writeSnapshot(run);
      const throughZxid = replica.state.lastProcessedZxid;
      if (isDownload && (throughZxid !== file.zxid || compressionOf(file.name) !== 'none')) {
        const { log } = replica;
        if (log !== null) await new Promise((resolve) => log.barrier(resolve));
        file = await this.#copy(run, { kind: 'own', file, throughZxid });
      }
      this.#lastSnapshotMs = clock.wallMs();
      // A private znode may have been created meanwhile.
      requireAllZnodes(this.#context, run.visitor, run.command);
      run.hasSucceeded = true;
      return file;
    } catch (error) {
      if (error instanceof ApiError && error.code === 'NOAUTH') throw error;
      // The replica counts only the failures of its own writing, not those of the copy.
      if (counters.snapshotFailures === failures) counters.snapshotFailures++;
      throw failure('SYSTEMERROR', 'Cannot write the snapshot', error, seeLog);
    }
  }

  /** Stops serving, and replaces the database by the file at `uploadPath`. */
  async restore(): Promise<{ zxid: number; needsRestart: boolean }> {
    const run = this.#current();
    const { config, clock, log, replica, view } = this.#context;
    const startMs = clock.monotonicMs();
    const path = join(run.directory, uploadName);
    const file = await this.#copy(run, { kind: 'upload', path }).catch((error: unknown) => {
      const hint = 'Nothing was changed. Send an uncompressed snapshot: curl --data-binary @file.';
      throw failure('BADARGUMENTS', 'Cannot restore the snapshot', error, hint);
    });
    run.restartsServer = true;
    await this.#context.stopServing();
    try {
      run.ended.signal.throwIfAborted();
      const previousFiles = installSnapshot(this.#disk, replica, file, clock.wallMs());
      log.warn('the database was replaced by a snapshot, and all sessions have ended', {
        zxid: formatZxid(file.zxid),
        address: run.visitor.address,
        previousFiles,
      });
      if (replica.state.rules.inForce.hidesZnodes) {
        log.warn(
          'the rules are now those of the snapshot, so a removed user may get in. Check meerkat rules, and run meerkat folder update if you have an ensemble folder',
        );
      }
    } catch (error) {
      throw failure('SYSTEMERROR', 'Cannot replace the files of the database', error, seeLog);
    }
    run.hasSucceeded = true;
    view.backups.restoreTime.add(clock.monotonicMs() - startMs);
    const needsRestart = config.replica.ensemble !== null;
    if (needsRestart) {
      run.restartsServer = false;
      log.warn('this member has stopped; restore the snapshot on all members, then restart them');
    }
    return { zxid: file.zxid, needsRestart };
  }

  /** Removes the temporary files. A restored standalone server starts again. */
  endBackup(): void {
    const run = this.#run;
    if (run === null) return;
    this.#run = null;
    run.ended.abort();
    if (run.command === 'restore' && !run.hasSucceeded)
      this.#context.view.backups.restoreFailures++;
    auditCommand(this.#context, run.visitor, run.command, run.hasSucceeded ? 'success' : 'failure');
    void rm(run.directory, { recursive: true, force: true })
      .catch((error: unknown) => {
        this.#context.log.warn(`Cannot remove ${run.directory}: ${systemErrorText(error)}`);
      })
      .then(() => run.restartsServer && this.#context.restart());
  }

  #current(): Run {
    assert(this.#run !== null, 'a backup command begins with the check of its rights');
    return this.#run;
  }

  #checkLimits(command: Run['command']): void {
    const { admin } = this.#context.config;
    const { rateLimited } = this.#context.view.backups;
    if (!admin[`${command}Enabled`]) {
      const hint = `Set admin.${command}.enabled=true in zoo.cfg.`;
      throw new ApiError('FORBIDDEN', `${command} is disabled.`, hint, { status: 503 });
    }
    if (this.#run !== null) {
      rateLimited[command]++;
      throw new ApiError('THROTTLEDOP', `A ${this.#run.command} is running.`, 'Try again later.');
    }
    const lastMs =
      command === 'snapshot' ? this.#lastSnapshotMs : lastRestoreMs(this.#disk, this.#dataDir);
    const waitMs = admin.rateLimiterIntervalMs - Math.abs(this.#context.clock.wallMs() - lastMs);
    if (waitMs <= 0) return;
    rateLimited[command]++;
    throw new ApiError(
      'THROTTLEDOP',
      `The last ${command} is too recent.`,
      `Try again in ${Math.ceil(waitMs / 1000)} s, or reduce admin.rateLimiterIntervalInMS.`,
    );
  }

  /** Has the replica write a snapshot, unless it is doing so, and waits for the file. */
  async #writeSnapshot({ ended: { signal } }: Run): Promise<DataFile> {
    const { replica } = this.#context;
    const { counters } = replica.intake;
    const failures = counters.snapshotFailures;
    if (!replica.isWritingSnapshot && !replica.beginSnapshot()) {
      throw new Error('the files of this member do not have its current data');
    }
    while (replica.isWritingSnapshot) await delay(pollMs, null, { signal });
    requireServing(this.#context);
    const file = listSnapshots(this.#disk, join(this.#dataDir, versionDirectory)).at(-1);
    if (file !== undefined && counters.snapshotFailures <= failures) return file;
    throw new Error('the disk has failed or is full');
  }

  async #copy({ directory, ended: { signal } }: Run, source: CopySource): Promise<DataFile> {
    const config = { ...this.#context.config.replica, ensemble: null };
    const workerData: CopyJob = { config, source, directory };
    const memory = new SecondTree(this.#context.config.memoryLimitBytes);
    if (source.kind === 'own') memory.check(this.#context.replica.state.tree.dataBytes);
    const thread = new TaskThread('#copy-worker', memory, { workerData });
    return await thread.receive<DataFile>(signal).finally(() => thread.stop());
  }
}

const temporaryName = 'backup-temporary';
const uploadName = 'upload';
const pollMs = 20;
const seeLog = 'Check the log of the server and the free space in dataDir.';

function failure(code: string, action: string, error: unknown, hint: string): ApiError {
  if (error instanceof ApiError) return error;
  if (error instanceof MemoryShortError) {
    const message = `${action}: ${error.message}.`;
    const remedy = 'Use "meerkat backup" and "meerkat restore", or give the member more memory.';
    return new ApiError('TOOLARGE', message, remedy);
  }
  return new ApiError(code, `${action}: ${systemErrorText(error)}.`, hint);
}
