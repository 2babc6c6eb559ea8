import { type Clock, DiskError } from '@meerkat/engine';
import { asZxid, counterOf, epochOf, formatZxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { backupLimits } from '../base/limits.ts';
import { beginPhase } from '../base/phases.ts';
import type { Chain } from '../store/chain.ts';
import type { Line } from '../store/line.ts';
import type { Stage } from '../store/line-source.ts';
import { highestKeyZxid } from '../store/lost-end.ts';
import type { Repository } from '../store/repository.ts';
import type { LogPosition } from '../store/segment.ts';
import { DamagedObjectError, StoreError } from '../store/store-errors.ts';
import type { ArchiverStatus } from './archiver-status.ts';
import { AuthorCollector } from './author-collector.ts';
import { HistoryGuard } from './history-guard.ts';
import {
  type ArchivedMember,
  emptyStartRemedy,
  ForkError,
  type MemberProgress,
  shortLogsError,
} from './member.ts';
import { type LogEnd, MemberLog } from './member-log.ts';
import { storeSnapshot } from './member-snapshot.ts';
import { findOwnLine, type LaterLines, linesAfter, rivalText } from './own-line.ts';
import type { LinePosition, Spool } from './spool.ts';

/**
 * Copies the committed transactions of one member to a store, in rounds.
 *
 * Every member has an archiver, and they need no election: the store accepts one successor for each
 * segment and each range. The waiting times only avoid double work. All durable state is in the
 * store and the spool, so an archiver may be killed at any time.
 */
export class Archiver {
  readonly #ports: ArchiverPorts;
  readonly #log: MemberLog;
  #target: Target | null = null;
  /** Why the member did not answer when its line was chosen. While set, the line is a guess. */
  #doubtOfLine: string | null = null;
  /** Null while the line of the target is the newest one. */
  #later: LaterLines | null = null;
  /** The last line in which this archiver has recorded its own as a rival. */
  #rivalOf = 0;
  #stored: LinePosition | null = null;
  /** `ArchiverPorts.lastStatus`, until the store has answered. */
  #inherited: ArchiverStatus | null;
  /** Rounds since another archiver has extended the chain. */
  #quietRounds = 0;
  /** Those of them in which the member's logs have not continued the chain. */
  #gapRounds = 0;
  /** The last rounds in a row that a damaged object has ended. */
  #damagedRounds = 0;
  /** A zxid that the member had at some time, and that the backup has not reached yet. */
  #awaited: { readonly zxid: number; readonly timeMs: number } | null = null;
  #completeMs: number | null = null;
  /** The zxid at which the member's logs have last ended before its state. */
  #unwrittenAfter: number | null = null;
  /** The last `MemberLog.unverifiedZxid` that a full backup follows. */
  #coveredZxid = 0;
  #mayAppend = true;

  constructor(ports: ArchiverPorts) {
    this.#ports = ports;
    this.#log = new MemberLog(ports.member);
    this.#inherited = ports.lastStatus ?? null;
  }

  /**
   * Runs one round. Call it once per interval, and not before the previous one has ended.
   *
   * @throws ForkError; all other failures are in the status
   */
  async runRound(): Promise<ArchiverStatus> {
    const damagedRounds = this.#damagedRounds;
    this.#damagedRounds = 0;
    try {
      const state = await this.#archive();
      if (this.#stored !== null) await this.#target?.authors.collect(this.#stored.zxid);
      return this.#status(state, this.#rivalProblem());
    } catch (error) {
      const problem = problemOf(error);
      if (error instanceof DamagedObjectError) {
        this.#damagedRounds = damagedRounds + 1;
        // An object also looks damaged for one round if a prune removes it.
        if (damagedRounds >= patienceRounds.gap) await this.#passDamage().catch(problemOf);
      }
      if (!(error instanceof StoreError)) return this.#status('waiting', problem);
      const spoolProblem = await this.#fillSpool().catch(problemOf);
      return this.#status('spooling', spoolProblem ? `${problem} ${spoolProblem}` : problem);
    }
  }

  /**
   * Stores the member's newest snapshot, unless there is a newer full backup, and all committed
   * transactions in its logs. Does not wait for other archivers.
   *
   * @throws ArchiveError, DiskError
   */
  async archiveNow(): Promise<Line> {
    const { member, clock } = this.#ports;
    const target = await this.#refresh();
    if (!this.#mayAppend) {
      throw new ArchiveError('This member may not archive. Use the one named with --only-from.');
    }
    if ((await this.#catchUp(target)) === 'gap') await this.#beginRange(target);
    const newestZxid = (await target.line.fullBackups()).at(-1)?.zxid ?? -1;
    await storeSnapshot(member, target.line, newestZxid + 1, clock.wallMs());
    const end = await this.#catchUp(target);
    if (end === 'gap') throw this.#gapError();
    await target.authors.collect(this.#stored?.zxid ?? 0);
    if (end === 'complete' && (await this.#meetLaterLines(target))) return this.archiveNow();
    const problem = this.#rivalProblem();
    if (problem !== null) throw new ArchiveError(problem);
    return target.line;
  }

  async #archive(): Promise<'archiving' | 'standby'> {
    const target = await this.#refresh();
    const { line, chain, guard } = target;
    if (!this.#mayAppend) await this.#ports.spool?.clear();
    else if (chain !== null) await this.#drainSpool(target, chain);
    const position = chain && (await this.#findEnd(line, chain));
    this.#inherited = null;
    const progress = await this.#ask(target);
    if (chain && position) await guard.requireSameElections(chain, position.zxid, progress);
    const { isLeader } = progress;
    const quietRoundsMin = isLeader ? patienceRounds.leader : patienceRounds.learner;
    if (!this.#mayAppend || this.#quietRounds < quietRoundsMin) return 'standby';
    const end = await this.#catchUp(target);
    if (end === 'gap') {
      if (chain !== null && ++this.#gapRounds <= patienceRounds.gap) throw this.#gapError();
      await this.#beginRange(target);
      await this.#catchUp(target);
    }
    this.#gapRounds = 0;
    if (end === 'unwritten') this.#requireGrowingLogs();
    await this.#coverElection(line);
    if (end === 'complete') await this.#meetLaterLines(target);
    return 'archiving';
  }

  /**
   * Restores, drills and prunes take the newest line for the ensemble's. So this begins a line
   * behind unused restores, or records in the line of other members that this one serves too. Call
   * it when the member has all of its own line.
   *
   * @returns whether there were such restores
   */
  async #meetLaterLines(target: Target): Promise<boolean> {
    if (this.#later === null) return false;
    const { taken } = this.#later;
    if (taken === null) await this.#offerLine(this.#later, target.line, await this.#ask(target));
    else if (taken.number !== this.#rivalOf) await taken.addRival(target.line);
    this.#rivalOf = taken?.number ?? 0;
    return taken === null;
  }

  /**
   * Begins a line behind one that cannot be continued, if the member has the id of that line, and
   * is not behind its keys. `meerkat backup drill` goes on naming the damage.
   */
  async #passDamage(): Promise<void> {
    const target = this.#target;
    if (target === null || !this.#mayAppend) return;
    const { line, guard } = target;
    const ageMs = Math.abs(this.#ports.clock.wallMs() - line.origin.createdMs);
    if (line.origin.reason === 'fork' && ageMs < backupLimits.damagePauseMs) return;
    const progress = await this.#ask(target);
    if (!guard.requireKnownId(progress) || progress.zxid < (await highestKeyZxid(line))) return;
    const later = await linesAfter(await this.#ports.openRepository(), line);
    if (later.taken === null) await this.#offerLine(later, line, progress);
  }

  /** The next round gives the line its full backup, also if another archiver has begun it. */
  async #offerLine(later: LaterLines, own: Line, { history, zxid }: MemberProgress): Promise<void> {
    const line = await later.repository.offerLine(later.nextNumber, {
      reason: 'fork',
      name: null,
      ensembleName: own.origin.ensembleName,
      members: own.origin.members,
      createdMs: this.#ports.clock.wallMs(),
      forkZxid: zxid,
    });
    if (history?.id) await line?.recordHistoryId(history.id);
  }

  #rivalProblem(): string | null {
    const taken = this.#later?.taken;
    return taken && this.#target ? rivalText(this.#target.line, taken) : null;
  }

  /** Stores the first snapshot after an unverified election, so that restores need not cross it. */
  async #coverElection(line: Line): Promise<void> {
    const { member, clock } = this.#ports;
    const zxid = this.#log.unverifiedZxid;
    if (zxid <= this.#coveredZxid) return;
    const newest = (await line.fullBackups()).findLast((backup) => backup.zxid >= zxid);
    if (newest ?? (await storeSnapshot(member, line, zxid, clock.wallMs())))
      this.#coveredZxid = zxid;
  }

  /** A member may apply a transaction before it has logged it, but not for a whole interval. */
  #requireGrowingLogs(): void {
    const zxid = this.#stored?.zxid ?? 0;
    if (zxid === this.#unwrittenAfter) throw shortLogsError(this.#ports.member, zxid);
    this.#unwrittenAfter = zxid;
  }

  /** Moves to the member's line, and to the newest range of that. */
  async #refresh(): Promise<Target> {
    const { member, stage } = this.#ports;
    const repository = await this.#ports.openRepository();
    const knownNumber = this.#doubtOfLine === null ? this.#target?.line.number : 0;
    const newest = await repository.currentLine(knownNumber);
    const line = newest && (await this.#chooseLine(repository, newest));
    const isNewest = line === null || line.number === newest?.number;
    this.#later = isNewest ? null : await linesAfter(repository, line);
    if (line !== null && line.number !== this.#target?.line.number) {
      const guard = new HistoryGuard(member, this.#log, { repository, line, stage });
      this.#target = { line, chain: null, guard, authors: new AuthorCollector(member, line) };
      this.#stored = null;
      this.#awaited = null;
    }
    const target = this.#target;
    if (target === null) {
      throw new ArchiveError(
        'The store has no timeline. Begin one with `meerkat backup init <zoo.cfg> --new-timeline`.',
      );
    }
    this.#mayAppend = (repository.settings.onlyFrom ?? member.id) === member.id;
    await moveToNewestChain(target);
    this.#quietRounds++;
    return target;
  }

  /**
   * Returns the member's own line. If the member does not answer, this guesses the last line or the
   * newest, so that the round can still move the spool to the store.
   */
  async #chooseLine(repository: Repository, newest: Line): Promise<Line> {
    const { member } = this.#ports;
    const progress = newest.number === 1 ? null : await member.ask().catch(problemOf);
    if (typeof progress === 'string') {
      this.#doubtOfLine = progress;
      return this.#target?.line ?? newest;
    }
    const line = progress && (await findOwnLine(member, progress, repository, newest));
    this.#doubtOfLine = null;
    return line ?? newest;
  }

  /** Extends the chain until it has the zxid that the member has now. */
  async #catchUp(target: Target): Promise<LogEnd> {
    const { line, chain, guard } = target;
    if (chain === null) return 'gap';
    let position = await this.#findEnd(line, chain);
    const timeMs = this.#ports.clock.wallMs();
    const progress = await this.#ask(target);
    let segments = this.#log.segments(position, progress);
    let next = await segments.next();
    if (next.value === 'behind') throw behindError(position, progress);
    // A chain that has only its full backup has no last record to compare with the member's.
    if (!next.done && position.record === null) {
      await guard.requireSameTree(chain, position.zxid, progress);
    }
    if (this.#log.hasConfirmed(position)) await guard.recordId(progress);
    // Zxids count the transactions only within an epoch.
    const isCounted = epochOf(position.zxid) === epochOf(progress.zxid);
    const total = isCounted ? progress.zxid - position.zxid : undefined;
    const unit = isCounted ? 'transaction' : 'segment';
    const advance = beginPhase({ name: 'Storing the log', unit, total });
    for (; !next.done; next = await segments.next()) {
      if (await chain.append(next.value)) {
        this.#stored = { ...next.value.end, lineNumber: line.number };
        advance(isCounted ? next.value.end.zxid - next.value.previousZxid : 1);
      } else {
        position = await this.#findEnd(line, chain);
        segments = this.#log.segments(position, progress);
      }
    }
    if (next.value === 'complete') {
      this.#completeMs = timeMs;
      this.#awaited = null;
    }
    return next.value;
  }

  async #findEnd(line: Line, chain: Chain): Promise<LogPosition> {
    const end = await chain.end();
    if (this.#stored !== null && this.#stored.zxid !== end.zxid) {
      this.#quietRounds = 0;
      this.#gapRounds = 0;
    }
    this.#stored = { ...end, lineNumber: line.number };
    if (chain.hasShrunk) {
      // The store may also have lost the start of the range, or notes about authors.
      this.#target = null;
      throw new ArchiveError(
        `The store has lost its last segment, and now ends at ${formatZxid(end.zxid)}. Find out what removes objects from the store. ` +
          'The archiver continues from there.',
      );
    }
    if (this.#awaited !== null && end.zxid >= this.#awaited.zxid) {
      this.#completeMs = this.#awaited.timeMs;
      this.#awaited = null;
    }
    return end;
  }

  /**
   * The files of a member that does not serve may be about to be replaced, so it is asked first.
   */
  async #ask({ guard }: Target): Promise<MemberProgress> {
    // A guessed line may be of other members, and its guard would end the archiver with a
    // ForkError. So a member that has just begun to answer waits for the next round.
    if (this.#doubtOfLine !== null) throw new ArchiveError(this.#doubtOfLine);
    const timeMs = this.#ports.clock.wallMs();
    const progress = await this.#ports.member.ask();
    await guard.requireSameId(progress);
    // A member behind the backup may have another history, of which nothing is stored.
    if (progress.zxid >= (this.#stored?.zxid ?? 0))
      this.#awaited ??= { zxid: progress.zxid, timeMs };
    return progress;
  }

  async #beginRange(target: Target): Promise<void> {
    const { member, clock } = this.#ports;
    const { line, chain, guard } = target;
    const progress = await this.#ask(target);
    if (chain === null) await guard.recordId(progress);
    else await guard.requireSameTree(chain, (await chain.end()).zxid, progress);
    const zxidMin = chain === null ? 0 : Math.max(chain.baseZxid + 1, (await chain.end()).zxid);
    const backup = await storeSnapshot(member, line, zxidMin, clock.wallMs());
    if (backup === null) {
      throw new ArchiveError(
        `A full backup is due, but ${member.folders.snapshots} has no usable snapshot from ` +
          `${formatZxid(zxidMin)} on. Check the files with \`meerkat doctor <zoo.cfg>\`.`,
      );
    }
    const number = (chain?.number ?? 0) + 1;
    if (await line.beginRange(number, backup)) {
      this.#stored = null;
      guard.onOwnRange(number, backup.zxid);
    }
    await moveToNewestChain(target);
  }

  /** The spool was filled without the store, so it has not been compared with the full backup. */
  async #drainSpool(target: Target, chain: Chain): Promise<void> {
    const { line, guard } = target;
    const { spool } = this.#ports;
    const end = (spool?.sizeBytes ?? 0) > 0 ? await chain.end() : null;
    if (end?.record === null) await guard.requireSameTree(chain, end.zxid, await this.#ask(target));
    await spool?.drain(line.number, chain);
  }

  async #fillSpool(): Promise<void> {
    const { spool, member } = this.#ports;
    const position = (await spool?.end()) ?? this.#stored ?? this.#inheritedPosition();
    if (position === null || !this.#mayAppend) return;
    const progress = await member.ask();
    this.#target?.guard.requireKnownId(progress);
    await spool?.fill(position.lineNumber, this.#log.segments(position, progress));
  }

  /**
   * The status has no record to compare with the member's. So the spool begins one transaction
   * earlier, which it compares with the store when that is back.
   */
  #inheritedPosition(): LinePosition | null {
    const { storedZxid = null, storedLine: lineNumber = null } = this.#inherited ?? {};
    if (storedZxid === null || lineNumber === null) return null;
    const isTransaction = counterOf(asZxid(storedZxid)) !== 0;
    return { zxid: asZxid(isTransaction ? storedZxid - 1 : storedZxid), record: null, lineNumber };
  }

  #gapError(): ArchiveError {
    return new ArchiveError(
      `The logs of this member do not continue the backup at ${formatZxid(this.#stored?.zxid ?? 0)}. ` +
        'Unless another member does, a full backup follows.',
    );
  }

  #status(state: ArchiverStatus['state'], problem: string | null): ArchiverStatus {
    const { clock, spool } = this.#ports;
    return {
      state,
      problem,
      updatedMs: clock.wallMs(),
      storedZxid: this.#stored?.zxid ?? this.#inherited?.storedZxid ?? null,
      storedLine: this.#stored?.lineNumber ?? this.#inherited?.storedLine ?? null,
      completeMs: this.#completeMs,
      spoolBytes: spool?.sizeBytes ?? 0,
      isSpoolFull: state === 'spooling' && (spool?.isFull ?? true),
    };
  }
}

/** The services that an archiver uses. */
export interface ArchiverPorts {
  readonly member: ArchivedMember;
  readonly clock: Pick<Clock, 'wallMs'>;
  /** Called in each round, so that a store that was unmounted or replaced gets no objects. */
  openRepository(): Promise<Repository>;
  readonly spool?: Spool;
  /** The last status of the member's previous archiver. The spool begins there in an outage. */
  readonly lastStatus?: ArchiverStatus | null;
  /** Keeps a full backup while it is compared with the member. Default: in memory. */
  readonly stage?: Stage;
}

interface Target {
  readonly line: Line;
  readonly authors: AuthorCollector;
  readonly guard: HistoryGuard;
  chain: Chain | null;
}

/** The rounds without another archiver after which this one appends, or begins a range. */
const patienceRounds = { learner: 1, leader: 2, gap: 3 };

async function moveToNewestChain(target: Target): Promise<void> {
  target.chain = (await target.line.chains(target.chain?.number)).at(-1) ?? target.chain;
}

function behindError(stored: LogPosition, { zxid }: MemberProgress): ArchiveError {
  return new ArchiveError(
    `The member is at ${formatZxid(zxid)}, behind the backup at ${formatZxid(stored.zxid)}. ${emptyStartRemedy}`,
  );
}

/** Returns the message of a failure that a later round may not have. Throws all others. */
function problemOf(error: unknown): string {
  if (error instanceof ForkError) throw error;
  if (error instanceof ArchiveError || error instanceof DiskError) return error.message;
  throw error;
}
