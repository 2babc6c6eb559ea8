import type { ErrorCode, Id, JuteReader, JuteWriter } from '@meerkat/protocol';
import type { IdentityConnections } from '../access/identity-connections.ts';
import type { Permissions } from '../access/permissions.ts';
import type { Schemes } from '../access/scheme.ts';
import type { SignInEvents } from '../access/sign-in-events.ts';
import type { AuditTrail } from '../audit/audit-trail.ts';
import type { AuthorTracker } from '../audit/author-tracker.ts';
import type { Budget } from '../base/budget.ts';
import type { Limits } from '../base/limits.ts';
import type { MemoryShares } from '../base/memory-shares.ts';
import type { ReachedLimit } from '../base/reached-limit.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import type { RuleTable } from '../rules/rule-table.ts';
import type { SessionPasswords } from '../sessions/session-passwords.ts';
import type { SessionTable } from '../sessions/session-table.ts';
import type { KnownChange, Tree } from '../tree/tree.ts';
import type { LongLists } from '../tree/walks/long-lists.ts';
import type { RecentChanges } from '../watches/recent-changes.ts';
import type { WatchTable } from '../watches/watch-table.ts';
import type { DataQuota, QuotaKind } from './data-quota.ts';
import type { OutstandingChanges } from './outstanding-changes.ts';

/** The state that all operations of a replica share. */
export interface ReplicaState {
  readonly config: ReplicaConfig;
  readonly limits: Limits;
  readonly schemes: Schemes;
  readonly permissions: Permissions;
  readonly rules: RuleTable;
  /** Both are without limits until a server sets them. */
  readonly memory: MemoryShares;
  readonly quotas: Readonly<Record<QuotaKind, DataQuota>>;
  readonly signIns: SignInEvents;
  readonly identityConnections: IdentityConnections;
  /** Null unless writes are recorded in an audit log. */
  readonly audit: AuditTrail | null;
  /** Null unless the authors of transactions are recorded. */
  readonly authors: AuthorTracker | null;
  readonly tree: Tree;
  readonly watches: WatchTable;
  readonly recentChanges: RecentChanges;
  readonly sessions: SessionTable;
  readonly passwords: SessionPasswords;
  readonly outstanding: OutstandingChanges;
  /** Lists of children that are collected in parts. */
  readonly longLists: LongLists;
  /** A write exceeds the soft quota of the subtree at `path`. It is logged only. */
  onSoftQuotaExceeded(path: string): void;
  /** A write was refused for a limit, or because of the transaction it would have become. */
  onWriteRefused(reason: string, limit?: ReachedLimit): void;
  /** Whether Keeper's writes may be announced: every server that can lead prepares them. */
  offersKeeperWrites: () => boolean;
  /** The history id of the files; null until a quorum has stored one. */
  historyId: () => string | null;
  /** The last transaction in the tree. */
  lastProcessedZxid: number;
}

/**
 * The arguments of a write's preparation. One object per replica is reused for all requests.
 * `reader` is positioned at the request's record, `writer` after the transaction's header.
 */
export interface WriteContext {
  readonly state: ReplicaState;
  reader: JuteReader;
  writer: JuteWriter;
  /** Limit for `writer.length`. A longer transaction is refused. See `transactionBytesMax`. */
  lengthMax: number;
  /** The value up to which a recursive removal may raise `lengthMax`. */
  readableLengthMax: number;
  /** Limits the work for recursive removals that fail. */
  readonly failedRemovals: Budget;
  zxid: number;
  /** Time of the transaction, ms since 1970. */
  timeMs: number;
  sessionHi: number;
  sessionLo: number;
  authIds: readonly Id[];
  /**
   * Results of the preparation that applying can reuse. Its `node` is `noNode` when there are none.
   */
  readonly known: KnownChange;
  /** The result of creating an ephemeral znode; ok unless the session is local. */
  ephemeralError: ErrorCode;
  /** Paths that did not fit into a closeSession. Another closeSession lists them. */
  unnamedPaths: readonly string[];
}
