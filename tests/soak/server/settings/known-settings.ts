import { isIP } from 'node:net';
import type { EnsembleConfig } from '@meerkat/engine';
import type { ServerConfig } from '@meerkat/server';

/** A setting in Meerkat, and its differences to Java. */
export interface KnownSetting {
  /** The effective value, in the unit of the key. */
  readonly of: (config: ServerConfig) => unknown;
  /** Normalizes Java's value, when several values have the same effect. */
  readonly meaning?: (value: number) => number;
  /**
   * Minimum value. Java accepts lower ones and fails later. Meerkat ignores them, or rejects them
   * if zoo.cfg is the only source.
   */
  readonly min?: number;
  /** Maximum value, with the same treatment of higher ones. */
  readonly max?: number;
}

/** The maximum delay of a timer, ms. */
const timerMaxMs = 0x7fffffff;

function atLeast(min: number): (value: number) => number {
  return (value) => Math.max(min, value);
}

function delay(valueMs: number): number {
  return Math.min(timerMaxMs, Math.max(0, valueMs));
}

/**
 * Settings that Java reads from system properties, mostly with Integer.getInteger or
 * Boolean.getBoolean.
 */
export const propertySettings: Readonly<Record<string, KnownSetting>> = {
  maxCnxns: { of: (c) => c.listener.maxCnxns },
  'nio.sessionlessCnxnTimeout': { of: (c) => c.listener.handshakeTimeoutMs, min: 1 },
  clientTcpKeepAlive: { of: (c) => c.listener.tcpKeepAlive },
  snapCount: { of: (c) => c.replica.txnLog.snapCount },
  snapSizeLimitInKb: { of: (c) => c.replica.txnLog.snapSizeLimitKb },
  preAllocSize: { of: (c) => c.replica.txnLog.preAllocSizeKb, meaning: atLeast(0) },
  txnLogSizeLimitInKb: { of: (c) => c.replica.txnLog.txnLogSizeLimitKb },
  forceSync: { of: (c) => c.replica.txnLog.forceSync },
  'fsync.warningthresholdms': {
    of: (c) => c.replica.txnLog.fsyncWarningThresholdMs,
    meaning: atLeast(0),
  },
  'snapshot.compression.method': {
    of: (c) =>
      ({ none: 'CHECKED', gzip: 'GZIP', snappy: 'SNAPPY' })[c.replica.snapshot.compression],
  },
  'snapshot.trust.empty': { of: (c) => c.replica.snapshot.trustEmpty },
  'datadir.autocreate': { of: (c) => c.replica.snapshot.datadirAutocreate },
  'db.autocreate': { of: (c) => c.replica.snapshot.dbAutocreate },
  commitLogCount: { of: (c) => ensemble(c).commitLogCount },
  snapshotSizeFactor: { of: (c) => ensemble(c).snapshotSizeFactor },
  'jute.maxbuffer': { of: (c) => c.replica.limits.frameBytesMax, min: 1 },
  globalOutstandingLimit: {
    of: (c) => c.replica.limits.outstandingRequestsMax,
    meaning: atLeast(1),
  },
  'multiRead.maxOps': {
    of: (c) => c.replica.limits.multiReadOperationsMax,
    meaning: atLeast(0),
  },
  'multiRead.maxResponseBytes': {
    of: (c) => c.replica.limits.multiReadBytesMax,
    meaning: atLeast(0),
  },
  largeRequestThreshold: { of: (c) => c.replica.largeRequestThresholdBytes },
  largeRequestMaxBytes: { of: (c) => c.replica.largeRequestBytesMax },
  'digest.enabled': { of: (c) => c.replica.digestEnabled },
  'closeSessionTxn.enabled': { of: (c) => c.replica.closeSessionTxnEnabled },
  extendedTypesEnabled: { of: (c) => c.replica.extendedTypesEnabled },
  emulate353TTLNodes: { of: (c) => c.replica.emulate353TtlNodes },
  enforceQuota: { of: (c) => c.replica.enforceQuota },
  skipACL: { of: (c) => c.replica.skipAcl },
  'readonlymode.enabled': { of: (c) => c.replica.readOnlyModeEnabled },
  'znode.container.checkIntervalMs': { of: (c) => c.replica.container.checkIntervalMs, min: 1 },
  'znode.container.maxPerMinute': { of: (c) => c.replica.container.maxPerMinute, min: 1 },
  'znode.container.maxNeverUsedIntervalMs': {
    of: (c) => c.replica.container.maxNeverUsedIntervalMs,
    meaning: atLeast(0),
  },
  request_throttle_max_requests: {
    of: (c) => c.replica.requestThrottle.maxRequests,
    meaning: atLeast(0),
  },
  request_throttle_drop_stale: { of: (c) => c.replica.requestThrottle.dropStale },
  request_stale_connection_check: { of: (c) => c.replica.requestThrottle.staleConnectionCheck },
  request_stale_latency_check: { of: (c) => c.replica.requestThrottle.staleLatencyCheck },
  throttled_op_wait_time: {
    of: (c) => c.replica.requestThrottle.throttledOpWaitTimeMs,
    meaning: atLeast(0),
  },
  'DigestAuthenticationProvider.enabled': { of: (c) => c.replica.digestAuth.enabled },
  connection_throttle_tokens: { of: (c) => c.replica.connectionThrottle.tokens, min: 0 },
  connection_throttle_fill_time: { of: (c) => c.replica.connectionThrottle.fillTimeMs, min: 1 },
  connection_throttle_fill_count: { of: (c) => c.replica.connectionThrottle.fillCount, min: 0 },
  connection_throttle_freeze_time: {
    of: (c) => c.replica.connectionThrottle.freezeTimeMs,
    min: -1,
  },
  connection_throttle_weight_enabled: { of: (c) => c.replica.connectionThrottle.weightEnabled },
  connection_throttle_local_session_weight: {
    of: (c) => c.replica.connectionThrottle.localSessionWeight,
  },
  connection_throttle_renew_session_weight: {
    of: (c) => c.replica.connectionThrottle.renewSessionWeight,
  },
  connection_throttle_global_session_weight: {
    of: (c) => c.replica.connectionThrottle.globalSessionWeight,
  },
  enableEagerACLCheck: { of: (c) => ensemble(c).eagerAclCheck },
  leaderServes: { of: (c) => ensemble(c).leaderServes },
  quorumCnxnTimeoutMs: {
    // Values below 1 mean syncLimit ticks.
    of: (c) =>
      ensemble(c).election.helloTimeoutMs === 10_000 ? 0 : ensemble(c).election.helloTimeoutMs,
    meaning: atLeast(0),
  },
  electionPortBindRetry: { of: (c) => ensemble(c).election.listenAttemptsMax, min: 0 },
  'observer.syncEnabled': { of: (c) => ensemble(c).observerLogs },
  tcpKeepAlive: { of: (c) => c.peers.keepAlive },
  'fastleader.minNotificationInterval': {
    of: (c) => ensemble(c).election.notificationIntervalMinMs,
    min: 1,
  },
  'fastleader.maxNotificationInterval': {
    of: (c) => ensemble(c).election.notificationIntervalMaxMs,
    min: 1,
  },
  'leader.maxTimeToWaitForEpoch': { of: (c) => ensemble(c).epochWaitMs, meaning: atLeast(-1) },
  leaderConnectDelayDuringRetryMs: { of: (c) => ensemble(c).redialDelayMs, min: 0 },
  'leader.maxConcurrentSnapSyncs': { of: (c) => ensemble(c).snapSyncsMax, min: 1 },
  'leader.maxConcurrentDiffSyncs': { of: (c) => ensemble(c).diffSyncsMax, min: 1 },
  'observer.reconnectDelayMs': { of: (c) => ensemble(c).observerReconnectDelayMs, meaning: delay },
  'observer.election.DelayMs': { of: (c) => ensemble(c).observerElectionDelayMs, meaning: delay },
  'observerMaster.sizeLimit': { of: (c) => ensemble(c).observerMasterBytesMax, min: 0 },
};

/** System properties whose invalid values stop the Java server. They are tested one by one. */
export const strictPropertySettings: Readonly<Record<string, KnownSetting>> = {
  connection_throttle_drop_increase: { of: (c) => c.replica.connectionThrottle.dropIncrease },
  connection_throttle_drop_decrease: { of: (c) => c.replica.connectionThrottle.dropDecrease },
  connection_throttle_decrease_ratio: { of: (c) => c.replica.connectionThrottle.decreaseRatio },
  cnxTimeout: {
    of: (c) => ensemble(c).election.connectTimeoutMs,
    min: 0,
    meaning: (value) => (value === 0 ? timerMaxMs : value),
  },
};

/** Settings that Java's parser of zoo.cfg handles itself. */
export const fileSettings: Readonly<Record<string, KnownSetting>> = {
  clientPort: { of: (c) => c.listener.port },
  clientPortAddress: {
    // A host name is resolved when the port is opened, which fails in this test.
    of: ({ listener: { host } }) => (isIP(host ?? '::') === 0 ? 'refused' : (host ?? 'any')),
  },
  clientPortListenBacklog: { of: (c) => Math.max(0, c.listener.backlog), meaning: atLeast(0) },
  tickTime: { of: (c) => c.replica.tickTimeMs },
  minSessionTimeout: { of: (c) => c.replica.minSessionTimeoutMs, meaning: atLeast(0) },
  maxSessionTimeout: { of: (c) => c.replica.maxSessionTimeoutMs },
  maxClientCnxns: { of: (c) => c.listener.maxClientCnxns, meaning: atLeast(0) },
  'autopurge.snapRetainCount': { of: (c) => c.replica.snapshot.retainCount },
  'autopurge.purgeInterval': {
    // Java has the milliseconds in an int, which overflows above 596 hours.
    of: (c) => Math.max(0, c.replica.snapshot.purgeIntervalMs | 0),
    meaning: atLeast(0),
  },
  initLimit: { of: (c) => ensemble(c).initLimitTicks, min: 1 },
  syncLimit: { of: (c) => ensemble(c).syncLimitTicks, min: 1 },
  connectToLearnerMasterLimit: { of: (c) => ensemble(c).connectLimitTicks, meaning: atLeast(0) },
  electionAlg: { of: () => 3 },
  quorumListenOnAllIPs: { of: (c) => ensemble(c).listenOnAllIps },
  peerType: { of: () => 'PARTICIPANT' },
  standaloneEnabled: { of: (c) => ensemble(c).standaloneEnabled },
  reconfigEnabled: { of: (c) => c.replica.reconfigEnabled },
  localSessionsEnabled: { of: (c) => ensemble(c).localSessionsEnabled },
  localSessionsUpgradingEnabled: { of: (c) => ensemble(c).localSessionsUpgradingEnabled },
  observerMasterPort: { of: (c) => ensemble(c).observerMasterPort, max: 65_535 },
  syncEnabled: { of: (c) => ensemble(c).observerLogs },
  'multiAddress.enabled': { of: (c) => ensemble(c).election.multiAddressEnabled },
};

function ensemble({ replica }: ServerConfig): EnsembleConfig {
  if (replica.ensemble === null) throw new Error('the file makes no member');
  return replica.ensemble;
}
