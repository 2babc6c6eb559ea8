import { formatLong, formatZxid, JuteReader, OpCode, readTxnHeader } from '@meerkat/protocol';
import { demand, Violation } from '@meerkat/world';
import { AgreedHistory, type KnownTransaction } from '../checkers/agreed-history.ts';
import { ModelHistory } from '../checkers/model-history.ts';
import { SessionChecker } from '../checkers/session-checker.ts';
import { SessionRecord } from '../checkers/session-record.ts';
import { TouchedSessions } from '../checkers/touched-sessions.ts';
import { type ConnectionHost, RecordedConnection } from './recorded-connection.ts';
import type {
  ConnectionEntry,
  RecordedEntry,
  RoleEntry,
  TransactionEntry,
} from './recorded-entry.ts';

/** How a recorded history is read. */
export interface RecordedHistoryOptions {
  /** The `tickTime` of the ensemble. */
  readonly tickTimeMs: number;
  /** Receives each line of the trace. */
  readonly logEvent?: (text: string) => void;
}

/** The result of the checks. */
export interface RecordedReport {
  readonly transactions: number;
  readonly replies: number;
  readonly writes: number;
  readonly events: number;
  readonly sessions: number;
  readonly connections: number;
  readonly epochs: number;
  /** Whether the recording is complete, so that nothing may be missing. */
  readonly isWhole: boolean;
}

/**
 * Passes the recorded events of an ensemble of processes to the simulator's checkers: call `gather`
 * with all events, then `follow` with all events in the same order, then `finish`. The members'
 * logs show the committed transactions. Each counts as known from the first reply that contains it.
 */
export class RecordedHistory implements ConnectionHost {
  readonly history: ModelHistory = new ModelHistory();
  readonly counts = { replies: 0, writes: 0, events: 0, readOnlyReplies: 0 };
  readonly hasLocalSessions = false;
  acknowledgedZxid = 0;
  readonly logEvent: (text: string) => void;
  readonly #committed: KnownTransaction[] = [];
  readonly #agreed = new AgreedHistory((transaction) => this.#committed.push(transaction));
  readonly #sessions: SessionChecker;
  readonly #records = new Map<string, SessionRecord>();
  readonly #connections = new Map<number, RecordedConnection>();
  readonly #serves: { readonly who: string; readonly zxid: number }[] = [];
  /** By session: the transaction that created it. */
  readonly #created = new Map<string, number>();
  /** The ends of sessions, by the time of the leader that ordered them. */
  #endings: { readonly session: string; readonly zxid: number; readonly atMs: number }[] = [];
  readonly #leaders = new Map<number, number>();
  readonly #servedIn = new Map<number, number>();
  #shown = 0;
  #endingsChecked = 0;
  #connectionCount = 0;
  #nowMs = 0;
  #isSilent = false;

  constructor({ tickTimeMs, logEvent = () => {} }: RecordedHistoryOptions) {
    this.logEvent = logEvent;
    this.#sessions = new SessionChecker(
      this.history,
      { monotonicMs: () => this.#nowMs },
      // Packets from clients to members are not recorded, only the replies.
      new TouchedSessions([], tickTimeMs),
      tickTimeMs,
    );
  }

  /** Processes run without `observerMasterPort`. */
  isBehindFollower(): boolean {
    return false;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  /**
   * First pass: reads the members' logs.
   *
   * @throws Violation when they do not agree
   */
  gather(entry: RecordedEntry): void {
    if ('transaction' in entry) this.#gatherTransaction(entry);
    else if ('serves' in entry) {
      this.#serves.push({ who: `member ${entry.member}`, zxid: entry.serves });
    }
  }

  /**
   * Ends the first pass.
   * @throws Violation when the served transactions are not one history
   */
  settle(): void {
    for (const { who, zxid } of this.#serves) {
      // The beginning of an epoch is not a transaction.
      if (zxid % 2 ** 32 !== 0) this.#agreed.served(who, zxid);
    }
    for (const { zxid, bytes } of this.#committed) {
      const header = readTxnHeader(new JuteReader(bytes));
      const session = formatLong(header.clientIdHi, header.clientIdLo);
      if (header.type === OpCode.createSession) this.#created.set(session, zxid);
      else if (header.type === OpCode.closeSession) {
        this.#endings.push({ session, zxid, atMs: header.time });
      }
    }
    this.#endings.sort((a, b) => a.atMs - b.atMs);
  }

  /**
   * Second pass: checks the replies and events.
   * @throws Violation of the first broken guarantee
   */
  follow(entry: RecordedEntry): void {
    this.#nowMs = entry.at;
    this.#checkEndings();
    if ('connection' in entry) this.#followConnection(entry);
    else if ('role' in entry) this.#followRole(entry);
    else if ('calm' in entry) {
      this.#sessions.calmSinceMs = entry.calm ? entry.at : Number.POSITIVE_INFINITY;
    } else if ('silent' in entry) this.#checkSilence();
  }

  /**
   * @throws Violation when a transaction without a reply is wrong, or a client received a wrong
   *   answer about its session
   */
  finish(): RecordedReport {
    this.showZxid(Number.MAX_SAFE_INTEGER);
    if (this.#isSilent) this.#sessions.checkEnd();
    return {
      transactions: this.#committed.length,
      ...this.counts,
      sessions: this.#created.size,
      connections: this.#connectionCount,
      epochs: this.#leaders.size,
      isWhole: this.#isSilent,
    };
  }

  sessionOf(name: string): SessionRecord {
    const known = this.#records.get(name);
    if (known !== undefined) return known;
    demand(name === '', 'clients come back with sessions that they were given', () => name);
    return new SessionRecord('');
  }

  showSession(name: string, record: SessionRecord): void {
    const zxid = this.#created.get(name);
    demand(zxid !== undefined, 'a session is committed before it is given', () => {
      return `${name} was given, which no transaction has created`;
    });
    this.showZxid(zxid);
    if (this.#records.has(name)) return;
    this.#records.set(name, record);
    this.#sessions.watch(record);
  }

  showZxid(zxid: number): void {
    for (;;) {
      const next = this.#committed[this.#shown];
      if (next === undefined || next.zxid > zxid) return;
      this.#shown += 1;
      this.history.append(next);
      this.#sessions.checkEphemerals(this.history.last);
    }
  }

  #gatherTransaction({ member, transaction, before, bytes }: TransactionEntry): void {
    this.#agreed.seen(
      `member ${member}`,
      transaction,
      Buffer.from(bytes, 'base64'),
      before === null ? -1 : before,
    );
  }

  #followConnection(entry: ConnectionEntry): void {
    if ('opened' in entry) {
      const name = `${entry.client}.${entry.connection}@${entry.opened}`;
      this.#connections.set(entry.connection, new RecordedConnection(name, this));
      this.#connectionCount += 1;
      return;
    }
    const connection = this.#connections.get(entry.connection);
    if (connection === undefined) return;
    if ('sent' in entry) connection.onSent(Buffer.from(entry.sent, 'base64'));
    else if ('received' in entry) connection.onReceived(Buffer.from(entry.received, 'base64'));
    else {
      connection.onEnded();
      this.#connections.delete(entry.connection);
    }
  }

  /** Epochs have one leader each, and no member goes back to an older one. */
  #followRole({ member, role, epoch }: RoleEntry): void {
    if (role === 'leading') {
      const other = this.#leaders.get(epoch);
      if (other !== undefined) {
        const who = `${member} leads in epoch ${epoch}, which ${other} led`;
        throw new Violation('an epoch has one leader, once', who);
      }
      this.#leaders.set(epoch, member);
    }
    const last = this.#servedIn.get(member) ?? 0;
    demand(epoch >= last, 'epochs only grow', () => {
      return `${member} serves in epoch ${epoch} after ${last}`;
    });
    this.#servedIn.set(member, epoch);
  }

  /** Checks the ends of sessions, with everything that had arrived by then. */
  #checkEndings(): void {
    for (;;) {
      const next = this.#endings[this.#endingsChecked];
      if (next === undefined || next.atMs + clockSlackMs > this.#nowMs) return;
      this.#endingsChecked += 1;
      this.#sessions.onEnded(next.session, next.zxid, next.atMs);
    }
  }

  #checkSilence(): void {
    this.#isSilent = true;
    const { last } = this.history;
    this.logEvent(`silence at ${formatZxid(last.zxid)}`);
    for (const connection of this.#connections.values()) {
      if (connection.isServed) connection.checkEnd();
    }
  }
}

/**
 * Members report times in whole milliseconds, and by a clock that was set at another moment than
 * the recorder's.
 */
const clockSlackMs = 20;
