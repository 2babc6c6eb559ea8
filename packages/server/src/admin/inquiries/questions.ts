import type { Change, Client, CostRates, History, Session } from '@meerkat/api';
import type { SessionEnd } from '../channel/notices.ts';

/**
 * The questions that the admin thread of another member answers, in JSON and without regard to
 * ACLs. Members of different releases ask each other, so fields may only be added.
 */
export interface MemberQuestions {
  /** The sessions that are connected to it, and those that were. */
  sessions(): Promise<SampledSession[]>;
  /** The costs of its clients. */
  costs(): Promise<MemberRates>;
  /** Its records of ended sessions. */
  ends(): Promise<SessionEnd[]>;
  /** The last clients that it has seen of these sessions, also before its start, by id. */
  clients(ids: readonly string[]): Promise<[string, Client][]>;
  /** The time since its start. */
  uptimeMs(): Promise<number>;
  /** For each transaction: its own note as leader, and the last client that it has seen. */
  authors(transactions: readonly Stamp[]): Promise<AuthorEvidence[]>;
  /** All series of its charts, with the time on its clock. */
  history(seconds: number): Promise<History & { readonly nowMs: number }>;
}

/** An open session, with the counters of its connection. Not every member measures the rates. */
export interface SampledSession extends Omit<Session, keyof CostRates>, Partial<ConnectionRates> {
  /** Requests and pings. */
  readonly received: number | null;
  /** Absent on ZooKeeper. */
  readonly timeMs?: number;
  readonly bytes?: number;
  readonly waitedMs?: number;
}

/** The rates of one connection. */
export type ConnectionRates = Omit<CostRates, 'newSessionsPerSecond'>;

/** The rates of one member, by name. */
export interface MemberRates extends Record<'address' | 'user' | 'subtree', [string, CostRates][]> {
  /**
   * Single znodes below the first level. They are not in `subtree`, because 0.8.0 would show the
   * private names of deleted ones to every visitor.
   */
  znode?: [string, CostRates][];
}

/** The part of a transaction by which its author is found. */
export interface Stamp {
  readonly zxid: number;
  readonly session: string;
}

/** The client behind a change. */
export type Author = Pick<Change, 'address' | 'users'>;

/** A member's knowledge of an author. */
export interface AuthorEvidence {
  readonly noted?: Author | undefined;
  readonly client?: Author | undefined;
}
