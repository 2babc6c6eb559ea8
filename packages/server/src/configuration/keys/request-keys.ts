import { type ConfigurationKey, ignored, supported } from '../values/configuration-key.ts';
import { decodedInteger, lenientBoolean, noUnlessYes, orDefault } from '../values/readers.ts';
import { clientLimitKeys } from './client-limit-keys.ts';
import { connectionThrottleKeys } from './connection-throttle-keys.ts';

/** Java reads a `long`; no time needs more. */
const long = { max: Number.MAX_SAFE_INTEGER, min: Number.MIN_SAFE_INTEGER };

/** Limits of requests, the data model and throttling. */
export const requestKeys: readonly ConfigurationKey[] = [
  supported(
    'jute.maxbuffer',
    orDefault(decodedInteger({ min: 1, unit: 'bytes' })),
    '1048575',
    'maximum length of a request',
    (draft, value) => {
      draft.server.replica.limits.frameBytesMax = value;
    },
  ),
  supported(
    'jute.maxbuffer.extrasize',
    orDefault(decodedInteger({ unit: 'bytes' })),
    null,
    'added to `jute.maxbuffer` for data that is read from disk, at least 1024; the default is `jute.maxbuffer`',
    (draft, value) => {
      draft.maxBufferExtraBytes = value;
    },
  ),
  supported(
    'maxResponseBytes',
    orDefault(decodedInteger({ min: 1024, unit: 'bytes' })),
    '67108864',
    'maximum length of the reply to a read; longer ones fail with MARSHALLINGERROR. Only in Meerkat',
    (draft, value) => {
      draft.server.replica.limits.responseBytesMax = value;
    },
  ),
  supported(
    'globalOutstandingLimit',
    orDefault(decodedInteger({ unit: 'requests' })),
    '1000',
    'number of pending requests at which the server stops reading from clients',
    (draft, value) => {
      draft.server.replica.limits.outstandingRequestsMax = Math.max(1, value);
    },
  ),
  supported(
    'largeRequestThreshold',
    orDefault(decodedInteger({ unit: 'bytes' })),
    '-1',
    'length from which a request counts as large; -1 means never',
    (draft, value) => {
      draft.server.replica.largeRequestThresholdBytes = value > 0 ? value : -1;
    },
  ),
  supported(
    'largeRequestMaxBytes',
    orDefault(decodedInteger({ min: 1, unit: 'bytes' })),
    '104857600',
    'maximum total length of large requests in progress; further ones close their connection',
    (draft, value) => {
      draft.server.replica.largeRequestBytesMax = value;
    },
  ),
  supported(
    'digest.enabled',
    lenientBoolean,
    'true',
    'maintains a digest of the tree',
    (draft, value) => {
      draft.server.replica.digestEnabled = value;
    },
  ),
  supported(
    'closeSessionTxn.enabled',
    lenientBoolean,
    'true',
    'a closeSession lists the deleted znodes in the log',
    (draft, value) => {
      draft.server.replica.closeSessionTxnEnabled = value;
    },
  ),
  supported(
    'extendedTypesEnabled',
    lenientBoolean,
    'false',
    'enables TTL znodes',
    (draft, value) => {
      draft.server.replica.extendedTypesEnabled = value;
    },
  ),
  supported(
    'emulate353TTLNodes',
    lenientBoolean,
    'false',
    'reads TTL znodes in the format of 3.5.3',
    (draft, value) => {
      draft.server.replica.emulate353TtlNodes = value;
    },
  ),
  supported(
    'enforceQuota',
    lenientBoolean,
    'false',
    'refuses writes that exceed a hard quota',
    (draft, value) => {
      draft.server.replica.enforceQuota = value;
    },
  ),
  supported(
    'skipACL',
    noUnlessYes,
    'no',
    'disables all ACL checks; only `yes` enables this',
    (draft, value) => {
      draft.server.replica.skipAcl = value;
    },
  ),
  supported(
    'enableEagerACLCheck',
    lenientBoolean,
    'false',
    'members refuse writes without permission themselves, without asking the leader; no effect standalone',
    (draft, value) => {
      draft.ensemble.eagerAclCheck = value;
    },
  ),
  supported(
    'readonlymode.enabled',
    lenientBoolean,
    'false',
    'members without a leader serve reads to local sessions; standalone, this only allows the command `isro`',
    (draft, value) => {
      draft.server.replica.readOnlyModeEnabled = value;
    },
  ),
  supported(
    'znode.container.checkIntervalMs',
    orDefault(decodedInteger({ min: 1, unit: 'ms' })),
    '60000',
    'interval between checks for unused containers and expired TTL znodes',
    (draft, value) => {
      draft.server.replica.container.checkIntervalMs = value;
    },
  ),
  supported(
    'znode.container.maxPerMinute',
    orDefault(decodedInteger({ min: 1, unit: 'znodes' })),
    '10000',
    'maximum number of them that is deleted per minute',
    (draft, value) => {
      draft.server.replica.container.maxPerMinute = value;
    },
  ),
  supported(
    'znode.container.maxNeverUsedIntervalMs',
    orDefault(decodedInteger({ ...long, unit: 'ms' })),
    '300000',
    'time after which a container that never had a child is deleted; 0 means never',
    (draft, value) => {
      draft.server.replica.container.maxNeverUsedIntervalMs = Math.max(0, value);
    },
  ),
  supported(
    'request_throttle_max_requests',
    orDefault(decodedInteger({ unit: 'requests' })),
    '0',
    'number of pending requests from which new ones have to wait; 0 means no limit',
    (draft, value) => {
      draft.server.replica.requestThrottle.maxRequests = Math.max(0, value);
    },
  ),
  ...ignored('waiting requests are checked at the end of each turn', {
    request_throttle_stall_time: '100',
  }),
  supported(
    'request_throttle_drop_stale',
    lenientBoolean,
    'true',
    'drops stale requests that are waiting',
    (draft, value) => {
      draft.server.replica.requestThrottle.dropStale = value;
    },
  ),
  supported(
    'request_stale_connection_check',
    lenientBoolean,
    'true',
    'a request is stale if its connection is closed',
    (draft, value) => {
      draft.server.replica.requestThrottle.staleConnectionCheck = value;
    },
  ),
  supported(
    'request_stale_latency_check',
    lenientBoolean,
    'false',
    "a request is stale if it is older than its session's timeout",
    (draft, value) => {
      draft.server.replica.requestThrottle.staleLatencyCheck = value;
    },
  ),
  supported(
    'throttled_op_wait_time',
    orDefault(decodedInteger({ unit: 'ms' })),
    '0',
    'a request that has waited longer fails with THROTTLEDOP; 0 means never',
    (draft, value) => {
      draft.server.replica.requestThrottle.throttledOpWaitTimeMs = Math.max(0, value);
    },
  ),
  ...clientLimitKeys,
  ...connectionThrottleKeys,
  ...ignored('replies are not cached', {
    maxResponseCacheSize: '400',
    maxGetChildrenResponseCacheSize: '400',
    intBufferStartingSizeBytes: '1024',
  }),
  ...ignored('one thread processes all requests', {
    'commitProcessor.numWorkerThreads': null,
    'commitProcessor.shutdownTimeout': '5000',
    'commitProcessor.maxReadBatchSize': '-1',
    'commitProcessor.maxCommitBatchSize': '1',
    maxWriteQueuePollTime: null,
    'request_throttler.shutdownTimeout': '10000',
  }),
  ...ignored('there is only one implementation of the watch table', {
    watchManagerName: 'org.apache.zookeeper.server.watch.WatchManager',
    watcherCleanThreadsNum: '2',
    watcherCleanThreshold: '1000',
    watcherCleanIntervalInSeconds: '600',
    maxInProcessingDeadWatchers: '-1',
    bitHashCacheSize: '10',
  }),
];
