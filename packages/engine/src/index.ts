export { readAclVector } from './access/acl-wire.ts';
export { addressMatches, isValidAddressExpression } from './access/addresses.ts';
export type { AuthClient, AuthProvider } from './access/auth-provider.ts';
export type { DigestHash } from './access/digest-scheme.ts';
export { isDistinguishedName } from './access/distinguished-name.ts';
export { maskedEntry, publicId, userName } from './access/masking.ts';
export { builtInSchemes, type SchemeHost } from './access/scheme-table.ts';
export type { SessionClient, SignInEvents } from './access/sign-in-events.ts';
export * from './audit/audit-records.ts';
export { type AuthorSink, AuthorTracker, type SessionAuthor } from './audit/author-tracker.ts';
export type * from './authentication/authenticator.ts';
export { identify } from './authentication/identify.ts';
export * from './base/access-config.ts';
export { Budget } from './base/budget.ts';
export { adler32, crc32 } from './base/checksums.ts';
export * from './base/ensemble-config.ts';
export { FairQueue } from './base/fair-queue.ts';
export { LateTimer } from './base/late-timer.ts';
export { foundingText, type LeaderWait, type VoterContact } from './base/leader-wait.ts';
export * from './base/limits.ts';
export { memoryLimits } from './base/memory-limits.ts';
export { type ProcessLimits, sessionBytesOf } from './base/memory-shares.ts';
export * from './base/ports.ts';
export type { ReachedLimit } from './base/reached-limit.ts';
export * from './base/replica-config.ts';
export type * from './base/role-end-reason.ts';
export { ServerCounters } from './base/server-counters.ts';
export { LatencySummary, Summary, stepStartMs } from './base/summary.ts';
export { Tally } from './base/tally.ts';
export * from './base/thresholds.ts';
export type { WaitingTime } from './base/waiting-time.ts';
export { AdmissionQueue, type WaitingClient } from './connections/admission-queue.ts';
export {
  type ClientConnection,
  ConnectionPhase,
  type ConnectionStats,
  type OpenedClient,
} from './connections/client-connection.ts';
export type { ClientRequest } from './connections/client-request.ts';
export type { NeededFile } from './database/needed-files.ts';
export { sessionSecretFile } from './database/password-file.ts';
export type { Veto } from './database/recovery.ts';
export * from './database/replica-events.ts';
export { recoveredChain } from './database/without-chain.ts';
export * from './election/index.ts';
export { memberFilesError, OfflineDatabase } from './offline-database.ts';
export * from './quorum/index.ts';
export * from './replica.ts';
export type { HandoverRefusal } from './replication/leader/handover.ts';
export type { Member } from './replication/member.ts';
export type { LearnerState } from './replication/member-status.ts';
export { MemberCounters } from './replication/state/member-counters.ts';
export { Membership } from './replication/state/membership.ts';
export { opCodeOf } from './replication/wire/forwarded-request.ts';
export { PacketReader, type PacketReceiver } from './replication/wire/packet-reader.ts';
export { PacketType } from './replication/wire/packet-types.ts';
export { dataReader, type ReceivedPacket } from './replication/wire/quorum-packet.ts';
export { ClientIntake } from './requests/client-intake.ts';
export type { CostObserver } from './requests/dispatch-host.ts';
export { operationName } from './requests/operations.ts';
export type { ClientRules } from './rules/client-rules.ts';
export { type Caller, hiddenPrefixLength } from './rules/path-visibility.ts';
export { recordPath } from './rules/record-path.ts';
export { reservedPaths } from './rules/reservations.ts';
export * from './rules/rule-format.ts';
export { isSuperuser } from './rules/rule-set.ts';
export { passwordBytes, writePublicPassword } from './sessions/public-password.ts';
export { moveXid, Session } from './sessions/session.ts';
export * from './sessions/session-observer.ts';
export type { PasswordSigner } from './sessions/session-passwords.ts';
export { SessionTable } from './sessions/session-table.ts';
export * from './storage/index.ts';
export { type QuotaKind, quotasOf } from './transactions/data-quota.ts';
export type { ReplicaState } from './transactions/replica-state.ts';
export {
  hasPathList,
  timeIn,
  transactionBytesMin,
  typeIn,
  wrapsCounter,
  zxidIn,
} from './transactions/transaction-bytes.ts';
export { type TransactionCode, unknownTransaction } from './transactions/transaction-codes.ts';
export type { SessionEphemerals } from './tree/memory/owned-nodes.ts';
export { StatsTrack } from './tree/quotas/stats-track.ts';
export { type NodeId, noNode, rootNode, Tree, ZnodeChange } from './tree/tree.ts';
export type { TreeObserver } from './tree/tree-observer.ts';
export { writeChildPage } from './tree/walks/child-page.ts';
export * from './tree/znodes/counters.ts';
export { digestVersion } from './tree/znodes/digest.ts';
export { NodeKind, nodeKindNames, nodeKindOf, ttlMsOf } from './tree/znodes/ephemeral-type.ts';
export { type WatcherId, WatchTable } from './watches/watch-table.ts';
