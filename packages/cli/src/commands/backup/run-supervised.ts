import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  type ArchivedMember,
  ArchiveError,
  type ArchiverStatus,
  type ObjectStore,
  Repository,
  StoreError,
} from '@meerkat/archive';
import { readBackupFiles, requireIdentity, requireJoined } from '@meerkat/archive/member-files';
import { isBucket, openStore, openWatchedStore } from '@meerkat/archive/node';
import { DiskError, versionDirectory } from '@meerkat/engine';
import { errorText } from '@meerkat/protocol';
import type { ArchiverJob } from '@meerkat/server/members';
import { completeCommands } from '../../base/command-line.ts';
import { archiverLimits } from '../../base/limits.ts';
import { yieldMemory } from '../../base/yield-memory.ts';
import { doubtOfStore } from '../../machine/store-folder.ts';
import { archivedMember, lowerPriority } from '../../past/backup/local-member.ts';
import { openIndexer } from '../../past/open-indexes.ts';
import { hasRepository, openCodec, openRepository } from '../../past/open-repository.ts';
import { DrillSchedule } from './drill-schedule.ts';
import { freeBuffers } from './free-buffers.ts';
import { joinByKey } from './join-by-key.ts';
import { callCheckMs, LocalArchiver, lockArchiver, saveProblem } from './local-archiver.ts';
import { ServerChannel } from './server-channel.ts';

/** Archives, drills and prunes for the server that has started this process, until that ends. */
export async function runSupervised(): Promise<void> {
  const server = new ServerChannel();
  lowerPriority();
  await yieldMemory(process.pid, 500);
  const job = await server.ask('job');
  const keyFile = job.keyFile ?? process.env.MEERKAT_KEY_FILE;
  const withKey = { ...job, keyFile: keyFile ? resolve(keyFile) : null };
  const backup = new SupervisedBackup(withKey, server);
  await Promise.all([
    backup.keepArchiving(),
    backup.keepAnswering(),
    backup.keepDrilling(),
    job.hasFirstData && watchStore(withKey, server),
  ]).catch((error: unknown) => {
    // The channel and the other loops would keep the process alive.
    process.stderr.write(`${error instanceof Error ? error.stack : String(error)}\n`, () => {
      process.kill(process.pid, 'SIGKILL');
    });
  });
}

/** Outlasts every failure that an operator can repair, and logs it. */
class SupervisedBackup {
  readonly #job: ArchiverJob;
  readonly #server: ServerChannel;
  readonly #member: ArchivedMember;
  #archiver: LocalArchiver | null = null;
  /** Outlasts a refused archiver, since it knows whether a folder hangs. */
  #store: ObjectStore | null = null;
  #last: ArchiverStatus | null = null;
  #hasLock = false;
  #logged: { problem: string | null; timeMs: number } | null = null;

  constructor(job: ArchiverJob, server: ServerChannel) {
    this.#job = job;
    this.#server = server;
    const folders = {
      snapshots: join(job.dataDir, versionDirectory),
      logs: join(job.dataLogDir, versionDirectory),
    };
    this.#member = archivedMember(folders, 'the server', async () => (word) => server.ask(word));
  }

  async keepArchiving(): Promise<never> {
    const { dataDir, intervalMs } = this.#job;
    const indexer = openIndexer(this.#member.folders);
    // The server reports by itself that it has no leader.
    while (!(await this.#isServing())) await delay(500);
    for (let pauseMs = 0; ;) {
      const dueMs = performance.now() + intervalMs;
      try {
        const { state, problem } = await this.#runRound();
        this.#report(problem, state === 'archiving' || state === 'standby');
        await indexer.step();
        pauseMs = 0;
      } catch (error) {
        const problem = problemOf(error);
        this.#archiver = null;
        if (this.#hasLock) saveProblem(dataDir, problem);
        this.#report(problem);
        // A comparison of two histories can read whole snapshots.
        pauseMs = Math.min(archiverLimits.refusalPauseMsMax, Math.max(1000, 2 * pauseMs));
      }
      freeBuffers();
      await delay(pauseMs || Math.max(1, dueMs - performance.now()));
    }
  }

  /** A member that the store refuses has no archiver, and no backup that a restore could end. */
  async keepAnswering(): Promise<never> {
    for (;;) {
      await delay(callCheckMs(this.#job.intervalMs));
      await this.#archiver?.answerCalls();
    }
  }

  /** Also works while another archiver has the member, as after a restart of only the server. */
  async keepDrilling(): Promise<never> {
    const { dataDir, store, keyFile, intervalMs } = this.#job;
    const schedule = new DrillSchedule(this.#job, {
      member: this.#member,
      server: {
        ask: (question) => this.#server.ask(question),
        log: (...line) => this.#log(...line),
      },
      openRepository: async () =>
        requireJoined(requireIdentity(dataDir), await openRepository(store, keyFile)),
    });
    for (;;) {
      await delay(Math.min(intervalMs, archiverLimits.drillRoundMsMax));
      await schedule.runRound().catch((error: unknown) => {
        this.#log('warn', `cannot run the restore test: ${problemOf(error)}`);
        return delay(archiverLimits.refusalPauseMsMax);
      });
    }
  }

  async #isServing(): Promise<boolean> {
    return (await this.#member.ask().catch(() => null)) !== null;
  }

  async #runRound(): Promise<ArchiverStatus> {
    if (!this.#hasLock) await lockArchiver(this.#job.dataDir);
    this.#hasLock = true;
    // The archiver may wait because the store was replaced.
    if (this.#archiver === null || this.#last?.state === 'waiting')
      this.#archiver = await this.#join();
    this.#last = await this.#archiver.runRound();
    return this.#last;
  }

  async #join(): Promise<LocalArchiver> {
    const { dataDir, ensemble, keyFile, intervalMs } = this.#job;
    const known = this.#archiver;
    this.#store ??= await openWatchedStore(this.#job.store);
    const store = this.#store;
    const parts = { dataDir, member: this.#member, store, codec: openCodec(keyFile) };
    if (known !== null && !(await this.#isServing())) return known;
    const joinedStores = () => this.#server.ask('joinedStores');
    const identity = await joinByKey({ ...parts, ensemble, keyFile, joinedStores }).catch(
      async (error: unknown) => {
        const { identity, isOwn } = await readBackupFiles(dataDir);
        if (!(error instanceof StoreError && isOwn && identity?.store === store.address))
          throw error;
        // A member that has joined spools until the store is back.
        this.#report(error.message);
        return identity;
      },
    );
    if (known?.settings.identity.storeId === identity.storeId) return known;
    return new LocalArchiver({
      ...parts,
      identity,
      intervalMs,
      spoolMb: archiverLimits.spoolMbMax,
    });
  }

  /** Logs a change, and repeats a problem that lasts. */
  #report(problem: string | null, backsUp = false): void {
    const timeMs = performance.now();
    const logged = this.#logged;
    const isDue = problem !== null && timeMs - (logged?.timeMs ?? 0) >= archiverLimits.reminderMs;
    if (logged?.problem === problem && !isDue) return;
    this.#logged = { problem, timeMs };
    if (problem === null) this.#log('info', `backing up to ${this.#job.store}`);
    else this.#log('warn', backsUp ? problem : `this member does not back up: ${problem}`);
  }

  #log(level: 'info' | 'warn', text: string): void {
    const { place: member, store } = this.#job;
    this.#server.log(level, completeCommands(text, { member, store }));
  }
}

/** Returns the message of a failure of the store, the member or a file. Throws all others. */
function problemOf(error: unknown): string {
  const isKnown = error instanceof ArchiveError || error instanceof DiskError;
  if (isKnown || (error instanceof Error && 'syscall' in error)) return error.message;
  throw error;
}

/** Tells a server without a history whether the store has a backup, until that is known. */
async function watchStore(job: ArchiverJob, server: ServerChannel): Promise<void> {
  for (;;) {
    const answer = await hasBackup(job).catch(errorText);
    server.tellOfStore(answer);
    if (typeof answer === 'boolean') return;
    await delay(archiverLimits.storeCheckPauseMs);
  }
}

/** Returns the reason if it cannot tell. */
async function hasBackup(job: ArchiverJob): Promise<boolean | string> {
  const store = await openStore(job.store);
  if (!(await hasRepository(store))) {
    // A bucket cannot be unmounted.
    return isBucket(store.address) ? false : (doubtOfStore(store.address) ?? false);
  }
  for (const line of await (await Repository.open(store, openCodec(job.keyFile))).lines()) {
    if (await line.hasBegun()) return true;
  }
  return false;
}
