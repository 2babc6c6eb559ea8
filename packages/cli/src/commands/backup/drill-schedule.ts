import {
  type ArchivedMember,
  ArchiveError,
  ageLimitMs,
  allowsDefaultPrune,
  backupLimits,
  DrillJournal,
  type DrillResult,
  planPrune,
  type Repository,
} from '@meerkat/archive';
import { readStatus } from '@meerkat/archive/member-files';
import { errorText } from '@meerkat/protocol';
import type { ArchiverJob } from '@meerkat/server/members';
import { archiverLimits } from '../../base/limits.ts';
import { memoryProblem, runDrillProcess } from './drill-process.ts';
import { applyPrune } from './prune-backups.ts';
import type { ServerChannel } from './server-channel.ts';

/** The services that a `DrillSchedule` uses. */
export interface DrillPorts {
  readonly member: ArchivedMember;
  readonly server: Pick<ServerChannel, 'ask' | 'log'>;
  /** @throws ArchiveError unless the member has joined the store */
  openRepository(): Promise<Repository>;
}

/** Drills and prunes when that is due, and no other member does. */
export class DrillSchedule {
  readonly #job: ArchiverJob;
  readonly #ports: DrillPorts;
  readonly #startMs = Date.now();
  #dueRounds = 0;

  constructor(job: ArchiverJob, ports: DrillPorts) {
    this.#job = job;
    this.#ports = ports;
  }

  /**
   * Call it once per interval. It returns when a drill and its prune have ended.
   *
   * @throws ArchiveError
   */
  async runRound(): Promise<void> {
    const { member, server } = this.#ports;
    this.#dueRounds = this.#seemsDue() ? this.#dueRounds + 1 : 0;
    if (this.#dueRounds === 0) return;
    // Without digests, the member's files are loaded too, for the comparison.
    const trees = this.#job.hasDigests ? 1 : 2;
    const shortage = memoryProblem(trees * (await server.ask('dataBytes')));
    const state = await member.ask().catch(() => null);
    // The server reports by itself that it has no leader.
    if (state === null) return;
    const role = state.isLeader ? 'leader' : 'learner';
    if (this.#dueRounds <= patienceRounds[shortage === null ? role : 'shortOfMemory']) return;
    const repository = await this.#ports.openRepository();
    const line = (await repository.currentLine())?.number;
    if (line === undefined || (repository.settings.onlyFrom ?? member.id) !== member.id) return;
    // A line that has just begun has no full backup yet, and its drill would fail.
    const { storedLine = line } = readStatus(this.#job.dataDir) ?? {};
    if (storedLine !== line) return;
    const { keepMs, isKeepSet } = this.#job;
    const byDefault = await allowsDefaultPrune(repository, isKeepSet ? null : keepMs, Date.now());
    const journal = new DrillJournal(repository.objects);
    const isDue = (last: DrillResult | null) => this.#isDue(last?.line === line ? last : null);
    if (!(await journal.takeTurn(member.id, Date.now(), isDue))) return;
    this.#dueRounds = 0;
    await this.#duringTurn(journal, async (signal) => {
      if (await this.#drill(journal, line, shortage, signal))
        await this.#prune(repository, isKeepSet || byDefault);
    });
  }

  /**
   * Only a member whose own transactions the store has takes part. So an ensemble that has started
   * empty does not prune the backup of its former history.
   */
  #seemsDue(): boolean {
    const status = readStatus(this.#job.dataDir);
    if (status?.problem !== null || status.drill === undefined) return false;
    const sinceMs = Math.max(this.#startMs, Date.now() - ageLimitMs(status.intervalMs));
    return (status.completeMs ?? 0) >= sinceMs && this.#isDue(status.drill);
  }

  #isDue(last: DrillResult | null): boolean {
    const intervalMs = this.#job.drillIntervalMs;
    if (intervalMs === null || last === null) return intervalMs !== null;
    const retryMs = last.problem === null ? Infinity : archiverLimits.drillRetryMs;
    return Math.abs(Date.now() - last.endedMs) >= Math.min(intervalMs, retryMs);
  }

  /** Extends the turn while the work runs. The signal tells that another member has taken it. */
  async #duringTurn(
    journal: DrillJournal,
    work: (signal: AbortSignal) => Promise<void>,
  ): Promise<void> {
    const { id } = this.#ports.member;
    const turn = new AbortController();
    let extension = Promise.resolve();
    const extend = async () => {
      if (!(await journal.takeTurn(id, Date.now()).catch(() => true))) turn.abort();
    };
    const timer = setInterval(() => {
      extension = extension.then(extend);
    }, backupLimits.drillTurnMs / 3);
    try {
      await work(turn.signal);
    } finally {
      clearInterval(timer);
      await extension;
      await journal.endTurn(id);
    }
  }

  /** Returns whether the drill has passed. */
  async #drill(
    journal: DrillJournal,
    line: number,
    shortage: string | null,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { server } = this.#ports;
    const before = await journal.lastOf(line);
    if (shortage === null) server.log('info', 'a restore test of the backup begins');
    const failure = shortage ?? (await runDrillProcess(this.#job, signal));
    if (signal.aborted) return false;
    let last = await journal.lastOf(line);
    // A drill records its result, unless it is killed.
    if (last === null || last.endedMs === before?.endedMs) {
      last = { line, endedMs: Date.now(), problem: failure };
      await journal.record(last);
    }
    if (failure === null) server.log('info', 'the restore test of the backup has passed');
    else
      server.log('warn', `the restore test of the backup has failed: ${last.problem ?? failure}`);
    return failure === null;
  }

  async #prune(repository: Repository, hasPeriod: boolean): Promise<void> {
    const { server } = this.#ports;
    if (this.#job.keepMs === null) return;
    if (!hasPeriod) return server.log('warn', noPeriodText);
    try {
      const sinceMs = await server.ask('keptSinceMs');
      if (sinceMs === null)
        throw new ArchiveError('No majority of the members has confirmed the period to keep.');
      const { steps } = await planPrune(repository, sinceMs);
      await applyPrune(repository.objects.store, steps);
      const count = steps.flat().length;
      if (count > 0) server.log('info', `pruned the backup by ${count} objects`);
    } catch (error) {
      const advice = 'To prune elsewhere or never, set backup.keep=forever.';
      server.log('warn', `cannot prune the backup: ${errorText(error)} ${advice}`);
    }
  }
}

const noPeriodText =
  'the backup is not pruned, and keeps growing, because the default period does not apply to an inherited store. ' +
  'Set backup.keep on all members: to a period such as 35d, which removes the older backups, or to forever';

/** The rounds for which a member leaves a drill to the others. Without memory, it records that. */
const patienceRounds = { learner: 0, leader: 6, shortOfMemory: 12 };
