import { IdentityConnections } from './access/identity-connections.ts';
import { Permissions } from './access/permissions.ts';
import type { Schemes } from './access/scheme.ts';
import { ignoredSignIns } from './access/sign-in-events.ts';
import type { AuditSink } from './audit/audit-records.ts';
import { AuditTrail } from './audit/audit-trail.ts';
import type { AuthorTracker } from './audit/author-tracker.ts';
import { restoredWatchLimits } from './base/limits.ts';
import { MemoryShares } from './base/memory-shares.ts';
import type { Ports } from './base/ports.ts';
import type { ReplicaConfig } from './base/replica-config.ts';
import type { ReplicaEvents } from './database/replica-events.ts';
import { RuleTable } from './rules/rule-table.ts';
import { type PasswordSigner, SessionPasswords } from './sessions/session-passwords.ts';
import { SessionTable } from './sessions/session-table.ts';
import { DataQuota } from './transactions/data-quota.ts';
import { OutstandingChanges } from './transactions/outstanding-changes.ts';
import type { ReplicaState } from './transactions/replica-state.ts';
import { Tree } from './tree/tree.ts';
import { LongLists } from './tree/walks/long-lists.ts';
import { RecentChanges } from './watches/recent-changes.ts';
import { WatchTable } from './watches/watch-table.ts';

/** Creates the state of a replica with an empty database. */
export function createReplicaState(
  ports: Pick<Ports, 'clock' | 'random'>,
  config: ReplicaConfig,
  events: Pick<ReplicaEvents, 'signIns' | 'onSoftQuotaExceeded' | 'onWriteRefused'>,
  schemes: Schemes,
  audit: AuditSink | undefined,
  authors: AuthorTracker | null = null,
  signer: PasswordSigner = noSigner,
): ReplicaState {
  // A random seed, so that clients cannot choose colliding paths.
  const tree = new Tree({ ...config, hashSeed: ports.random.below(hashSeeds) });
  const changesBytesMax = config.watchReplay ? config.limits.recentChangesBytesMax : 0;
  const sessions = new SessionTable(config.tickTimeMs);
  const state: ReplicaState = {
    config,
    limits: config.limits,
    schemes,
    permissions: new Permissions(schemes, config),
    rules: new RuleTable(tree, config.access.isolatesUsers),
    memory: new MemoryShares(),
    quotas: { data: new DataQuota(), acl: new DataQuota() },
    signIns: events.signIns ?? ignoredSignIns,
    identityConnections: new IdentityConnections(config.limits.identityConnectionsMax),
    audit: audit === undefined ? null : new AuditTrail(audit, ports.clock, schemes),
    authors,
    tree,
    watches: new WatchTable(config.limits, tree.hashSeed, (bytes, isRestored) =>
      admitsWatches(state, bytes, isRestored),
    ),
    recentChanges: new RecentChanges(tree.acls, changesBytesMax),
    sessions,
    passwords: new SessionPasswords(
      sessions,
      signer,
      config.ensemble?.localSessionsEnabled ? config.maxSessionTimeoutMs : 0,
    ),
    outstanding: new OutstandingChanges(tree, config.digestEnabled, config.limits),
    longLists: new LongLists(tree.znodes, tree.walks, config.limits),
    onSoftQuotaExceeded: (path) => events.onSoftQuotaExceeded(path),
    onWriteRefused: (reason, limit) => events.onWriteRefused(reason, limit),
    offersKeeperWrites: () => true,
    historyId: () => null,
    lastProcessedZxid: 0,
  };
  return state;
}

/**
 * Whether the watches of a connection may grow to `bytes`. A client that brings them from another
 * member would be closed, so it gets a larger share, and has to leave less to the others.
 */
function admitsWatches(
  { memory, watches }: ReplicaState,
  bytes: number,
  isRestored: boolean,
): boolean {
  if (!isRestored) return memory.freeOf(memory.watchBytesMax, watches.usedBytes) > bytes;
  const { totalFactor } = restoredWatchLimits;
  const freeBytes = memory.freeOf(totalFactor * memory.watchBytesMax, watches.usedBytes);
  return freeBytes > (totalFactor - 1) * bytes;
}

/** For a database without clients. */
const noSigner: PasswordSigner = { drawSecret: refuseToSign, sign: refuseToSign };

function refuseToSign(): never {
  throw new Error('Cannot make a session password: this database serves no clients');
}

/** Number of possible seeds for the path index. */
const hashSeeds = 2 ** 32;
