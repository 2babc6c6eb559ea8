import { type ConfigurationKey, ignored, supported } from '../values/configuration-key.ts';
import {
  atLeast,
  decodedInteger,
  lenientBoolean,
  noUnlessYes,
  orDefault,
} from '../values/readers.ts';
import { clientLimitKeys } from './client-limit-keys.ts';
import { connectionThrottleKeys } from './connection-throttle-keys.ts';

/** Java reads a `long`; no time or size needs more. */
const long = { max: Number.MAX_SAFE_INTEGER, min: Number.MIN_SAFE_INTEGER };

/** Limits of requests, the data model and throttling. */
export const requestKeys: readonly ConfigurationKey[] = [
  supported(
    'jute.maxbuffer',
    orDefault(decodedInteger({ min: 1, unit: 'bytes' })),
    '1048575',
    'maximum length of a request; data that a server has stored loads with any value',
    'server.replica.limits.frameBytesMax',
  ),
  supported(
    'jute.maxbuffer.extrasize',
    orDefault(decodedInteger({ unit: 'bytes' })),
    null,
    'added to `jute.maxbuffer` for the transaction of a request, at least 1024; the default is `jute.maxbuffer`',
    (draft, value, warn) => {
      // -1 stands for the default.
      if (value < 1024 && value !== -1) warn(`is ${value}, expected at least 1024; 1024 is used`);
      draft.maxBufferExtraBytes = value;
    },
  ),
  supported(
    'maxResponseBytes',
    orDefault(decodedInteger({ min: 1024, unit: 'bytes' })),
    '67108864',
    'maximum length of the reply to a read; longer ones fail with MARSHALLINGERROR. Only in Meerkat',
    'server.replica.limits.responseBytesMax',
  ),
  supported(
    'multiRead.maxOps',
    atLeast(0, orDefault(decodedInteger({ unit: 'reads' }))),
    '1000',
    "a multiRead with more reads fails with BADARGUMENTS; 0 means no limit. [Keeper's form](../guides/migrating.md#clickhouse) has other limits",
    'server.replica.limits.multiReadOperationsMax',
  ),
  supported(
    'multiRead.maxResponseBytes',
    atLeast(0, orDefault(decodedInteger({ ...long, unit: 'bytes' }))),
    '67108864',
    'a multiRead whose data and names are longer fails with BADARGUMENTS; 0 leaves only `maxResponseBytes`',
    'server.replica.limits.multiReadBytesMax',
  ),
  supported(
    'globalOutstandingLimit',
    atLeast(1, orDefault(decodedInteger({ unit: 'requests' }))),
    '1000',
    'number of pending requests at which the server stops reading from clients',
    'server.replica.limits.outstandingRequestsMax',
  ),
  supported(
    'largeRequestThreshold',
    orDefault(decodedInteger({ unit: 'bytes' })),
    '-1',
    'length from which a request counts as large; 0 or less means never',
    (draft, value) => {
      draft.server.replica.largeRequestThresholdBytes = value > 0 ? value : -1;
    },
  ),
  supported(
    'largeRequestMaxBytes',
    orDefault(decodedInteger({ min: 1, unit: 'bytes' })),
    '104857600',
    'maximum total length of large requests in progress; further ones close their connection',
    'server.replica.largeRequestBytesMax',
  ),
  supported(
    'digest.enabled',
    lenientBoolean,
    'true',
    'maintains a digest of the tree',
    'server.replica.digestEnabled',
  ),
  supported(
    'closeSessionTxn.enabled',
    lenientBoolean,
    'true',
    'a closeSession lists the deleted znodes in the log. Without the list, a session that ends during a snapshot can leave an old pzxid in a parent, as in ZooKeeper',
    'server.replica.closeSessionTxnEnabled',
  ),
  supported(
    'extendedTypesEnabled',
    lenientBoolean,
    'false',
    'enables TTL znodes',
    'server.replica.extendedTypesEnabled',
  ),
  supported(
    'emulate353TTLNodes',
    lenientBoolean,
    'false',
    'reads TTL znodes in the format of 3.5.3',
    'server.replica.emulate353TtlNodes',
  ),
  supported(
    'enforceQuota',
    lenientBoolean,
    'false',
    'refuses writes that exceed a hard znode quota',
    'server.replica.enforceQuota',
  ),
  supported(
    'skipACL',
    noUnlessYes,
    'no',
    'disables all ACL checks; only `yes` enables this',
    'server.replica.skipAcl',
  ),
  supported(
    'enableEagerACLCheck',
    lenientBoolean,
    'false',
    'members refuse writes without permission themselves, without asking the leader; no effect standalone',
    'ensemble.eagerAclCheck',
  ),
  supported(
    'readonlymode.enabled',
    lenientBoolean,
    'false',
    'members without a leader serve reads to local sessions; standalone, this only allows the command `isro`',
    'server.replica.readOnlyModeEnabled',
  ),
  supported(
    'znode.container.checkIntervalMs',
    orDefault(decodedInteger({ min: 1, unit: 'ms' })),
    '60000',
    'interval between checks for unused containers and expired TTL znodes; above 500, a check is up to 200 ms late',
    'server.replica.container.checkIntervalMs',
  ),
  supported(
    'znode.container.maxPerMinute',
    orDefault(decodedInteger({ min: 1, unit: 'znodes' })),
    '10000',
    'maximum number of them that is deleted per minute',
    'server.replica.container.maxPerMinute',
  ),
  supported(
    'znode.container.maxNeverUsedIntervalMs',
    atLeast(0, orDefault(decodedInteger({ ...long, unit: 'ms' }))),
    '300000',
    'time after which a container that never had a child is deleted; 0 means never',
    'server.replica.container.maxNeverUsedIntervalMs',
  ),
  supported(
    'request_throttle_max_requests',
    atLeast(0, orDefault(decodedInteger({ unit: 'requests' }))),
    '0',
    'number of pending requests from which new ones have to wait; 0 means no limit',
    'server.replica.requestThrottle.maxRequests',
  ),
  ...ignored('waiting requests are checked at the end of each turn', {
    request_throttle_stall_time: '100',
  }),
  supported(
    'request_throttle_drop_stale',
    lenientBoolean,
    'true',
    'drops stale requests that are waiting',
    'server.replica.requestThrottle.dropStale',
  ),
  supported(
    'request_stale_connection_check',
    lenientBoolean,
    'true',
    'a request is stale if its connection is closed',
    'server.replica.requestThrottle.staleConnectionCheck',
  ),
  supported(
    'request_stale_latency_check',
    lenientBoolean,
    'false',
    "a request is stale if it is older than its session's timeout",
    'server.replica.requestThrottle.staleLatencyCheck',
  ),
  supported(
    'throttled_op_wait_time',
    atLeast(0, orDefault(decodedInteger({ unit: 'ms' }))),
    '0',
    'a request that has waited longer fails with THROTTLEDOP; 0 means never',
    'server.replica.requestThrottle.throttledOpWaitTimeMs',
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
