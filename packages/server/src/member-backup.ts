import { type BackupFiles, readBackupFiles } from '@meerkat/archive/member-files';
import { parseFields, type Replica, type TimerListener, type Veto } from '@meerkat/engine';
import { errorText } from '@meerkat/protocol';
import { type JoinedStore, jobOf } from './backup/archiver-messages.ts';
import { type Answering, ArchiverProcess } from './backup/archiver-process.ts';
import { backupFigures, backupNotes, hasContinuousBackup } from './backup/backup-figures.ts';
import { FirstData, type FirstDataParts } from './backup/first-data.ts';
import { serverLimits } from './base/limits.ts';
import { mntr } from './four-letter-words/monitor-word.ts';
import { srvr } from './four-letter-words/status-words.ts';
import { answerText, type WordContext } from './four-letter-words/word-context.ts';
import type { Inquirer } from './members/inquirer.ts';
import { backupQuestion, noAnswer } from './members/inquiry.ts';

/** The parts of a server that its backup uses. */
export interface BackupParts extends FirstDataParts {
  readonly words: WordContext;
  readonly replica: Pick<Replica, 'config' | 'member' | 'state'>;
  readonly inquirer: Pick<Inquirer, 'ask'>;
  /** The leader that this member serves with. */
  leaderId(): number | null;
}

/** The arguments of a start that concern the backup. */
export interface BackupStart {
  /** See `ArchiverProcess`. A program that embeds the server has none. */
  readonly launcher?: readonly string[] | undefined;
  /**
   * Whether the previous server has just seen that the store has no backup. If this one asked
   * again, a store that is always late would restart it without end.
   */
  readonly isStoreNew?: boolean;
}

/** Runs the archiver of `backup.store`, and watches the files of this or any other archiver. */
export class MemberBackup implements TimerListener {
  readonly #parts: BackupParts;
  #files: BackupFiles = { identity: null, isOwn: false, status: null };
  #process: ArchiverProcess | null = null;
  #watchedSinceMs = 0;
  #isClosed = false;

  constructor(parts: BackupParts) {
    this.#parts = parts;
  }

  /**
   * Call it before the data is loaded: the time to start a process grows with the server's memory.
   *
   * @returns see `FirstData.checked`
   */
  async start({ launcher, isStoreNew }: BackupStart): Promise<Veto | null> {
    const { words, clock, log } = this.#parts;
    const { store } = words.config.backup;
    await this.#read();
    if (store === null) return null;
    if (launcher === undefined) {
      log.warn(
        'backup.store starts no archiver in an embedded server: use the command `meerkat server`, or run `meerkat backup run` beside this one',
      );
      return null;
    }
    const firstData = isStoreNew ? null : FirstData.of(this.#parts, words.config.backup);
    const answering = this.#answering(store, firstData);
    this.#process = new ArchiverProcess(launcher, answering, clock, log);
    this.#process.onStoreChecked = (hasBackup) => firstData?.onAnswer(hasBackup);
    this.#process.onTimer();
    return (await firstData?.checked) ?? null;
  }

  /** Begins to watch, when the data is loaded. */
  watch(): void {
    this.#watchedSinceMs = this.#parts.clock.monotonicMs();
    this.#readLater();
  }

  onTimer(): void {
    void this.#read().then(() => this.#readLater());
  }

  close(): void {
    this.#isClosed = true;
    this.#process?.close();
  }

  /** The lines of `mntr`. */
  figures(): Iterable<[string, number]> {
    const { words, clock } = this.#parts;
    const times = { nowMs: clock.wallMs(), uptimeMs: this.#uptimeMs };
    return backupFigures(this.#files, words.config.backup, times);
  }

  get #uptimeMs(): number {
    return this.#parts.clock.monotonicMs() - this.#watchedSinceMs;
  }

  /** The end of the backup; 0 while it is unknown, and null without a continuous backup. */
  storedZxid(): number | null {
    if (!hasContinuousBackup(this.#files, this.#parts.words.config.backup)) return null;
    return this.#files.status?.storedZxid ?? 0;
  }

  /** See `WordContext.notes`. */
  notes(): Iterable<[string, number | string]> {
    return backupNotes(this.#files.status, this.#parts.clock.wallMs() - this.#uptimeMs);
  }

  /** The answer to `backupQuestion`. The `backup.id` of a copy permits nothing. */
  joinedStore(): string {
    const { identity, isOwn } = this.#files;
    const term = this.#term();
    if (identity === null || !isOwn || term === null) return noAnswer;
    const { storeId, store } = identity;
    return JSON.stringify({ storeId, store, term, keptSinceMs: this.#ownKeptSinceMs() });
  }

  #readLater(): void {
    if (!this.#isClosed) this.#parts.clock.startTimer(serverLimits.backupCheckMs, this, 0);
  }

  async #read(): Promise<void> {
    const { words, log } = this.#parts;
    try {
      this.#files = await readBackupFiles(words.config.replica.dataDir);
    } catch (error) {
      const fields = { error: errorText(error) };
      log.warnRateLimited('backup-files', 'cannot read the state of the backup', fields);
    }
  }

  #answering(store: string, firstData: FirstData | null): Answering {
    const { words } = this.#parts;
    return {
      job: () => ({ ...jobOf(words.config, store), hasFirstData: firstData !== null }),
      srvr: () => answerText(srvr, words),
      mntr: () => answerText(mntr, words),
      joinedStores: () => this.#storesOfOthers(),
      keptSinceMs: () => this.#keptSinceMs(),
      dataBytes: () => this.#parts.replica.state.tree.dataBytes,
    };
  }

  async #storesOfOthers(): Promise<JoinedStore[]> {
    return (await this.#askOthers()).flatMap(({ storeId, store }) =>
      typeof storeId === 'string' && typeof store === 'string' ? [{ storeId, store }] : [],
    );
  }

  /** So one member with a wrong clock or a shorter period removes nothing that the others keep. */
  async #keptSinceMs(): Promise<number | null> {
    const others = await this.#askOthers();
    const times = [this.#ownKeptSinceMs(), ...others.map(({ keptSinceMs }) => keptSinceMs)].filter(
      (time) => typeof time === 'number',
    );
    return 2 * times.length > others.length + 1 ? Math.min(...times) : null;
  }

  #ownKeptSinceMs(): number {
    const { keepMs } = this.#parts.words.config.backup;
    return keepMs === null ? 0 : this.#parts.clock.wallMs() - keepMs;
  }

  /**
   * The fields of each other member's answer. There are none unless it has the same leader, because
   * a copy whose zoo.cfg still lists a real member can ask that.
   */
  async #askOthers(): Promise<Readonly<Record<string, unknown>>[]> {
    const { replica, inquirer, words } = this.#parts;
    const ids = [...(replica.member?.view.current.config.members.keys() ?? [])];
    const others = ids.filter((id) => id !== words.config.replica.serverId);
    const results = await Promise.all(others.map((id) => inquirer.ask(id, backupQuestion)));
    return results.map((result) => {
      const fields = (typeof result === 'object' && parseFields(result.answer)) || {};
      return fields.term === this.#term() ? fields : {};
    });
  }

  /** Names the leader and its epoch. */
  #term(): string | null {
    const leaderId = this.#parts.leaderId();
    return leaderId === null ? null : `${leaderId} ${this.#parts.replica.member?.epoch}`;
  }
}
