import { type ConfigurationKey, ignored, supported } from '../values/configuration-key.ts';
import {
  decodedInteger,
  fraction,
  hoursOrDuration,
  integer,
  lenientBoolean,
  oneOf,
  orDefault,
  yesUnlessNo,
} from '../values/readers.ts';

/** Lower values are replaced by these, as in Java. */
const snapRetainCountMin = 3;
const snapCountMin = 2;
const commitLogCountMin = 500;

/** Java reads a `long`; no size or time needs more. */
const long = { max: Number.MAX_SAFE_INTEGER, min: Number.MIN_SAFE_INTEGER };

/** Logs, snapshots, recovery and purge. */
export const storageKeys: readonly ConfigurationKey[] = [
  supported(
    'snapCount',
    orDefault(decodedInteger({ unit: 'transactions' })),
    '100000',
    'maximum number of transactions between two snapshots; the actual number is random, at least half of this',
    (draft, value) => {
      draft.server.replica.txnLog.snapCount = Math.max(snapCountMin, value);
    },
  ),
  supported(
    'snapSizeLimitInKb',
    orDefault(decodedInteger({ ...long, unit: 'KB' })),
    '4194304',
    'maximum size of the logs between two snapshots, also randomised; 0 or less means no limit',
    (draft, value) => {
      draft.server.replica.txnLog.snapSizeLimitKb = value;
    },
  ),
  supported(
    'preAllocSize',
    orDefault(integer({ ...long, unit: 'KB' })),
    '65536',
    'step in which log files are extended',
    (draft, value) => {
      draft.server.replica.txnLog.preAllocSizeKb = Math.max(0, value);
    },
  ),
  supported(
    'txnLogSizeLimitInKb',
    orDefault(decodedInteger({ ...long, unit: 'KB' })),
    '-1',
    'size at which a new log file begins; -1 means no limit',
    (draft, value) => {
      draft.server.replica.txnLog.txnLogSizeLimitKb = value > 0 ? value : -1;
    },
  ),
  supported(
    'setAsideLimitInKb',
    orDefault(decodedInteger({ ...long, min: 0, unit: 'KB' })),
    '4194304',
    "size of the files that are kept after a leader's history has replaced them; the newest always stay. Only in Meerkat",
    (draft, value) => {
      draft.server.replica.limits.setAsideBytesMax = value * 1024;
    },
  ),
  supported(
    'forceSync',
    yesUnlessNo,
    'yes',
    'a write must be on disk before it is acknowledged; only `no` disables this',
    (draft, value) => {
      draft.server.replica.txnLog.forceSync = value;
    },
  ),
  supported(
    'fsync.warningthresholdms',
    orDefault(decodedInteger({ ...long, unit: 'ms' })),
    '1000',
    'a slower sync of the log causes a warning',
    (draft, value) => {
      draft.server.replica.txnLog.fsyncWarningThresholdMs = Math.max(0, value);
    },
  ),
  ...ignored('the load decides how many transactions share a sync', {
    maxBatchSize: '1000',
    flushDelay: '0',
  }),
  supported(
    'snapshot.compression.method',
    orDefault(oneOf({ '': 'none', gz: 'gzip', snappy: 'snappy' } as const)),
    '',
    'compression of new snapshots. All formats can be read',
    (draft, value) => {
      draft.server.replica.snapshot.compression = value;
    },
  ),
  supported(
    'snapshot.trust.empty',
    lenientBoolean,
    'false',
    'allows a start from logs without a snapshot',
    (draft, value) => {
      draft.server.replica.snapshot.trustEmpty = value;
    },
  ),
  supported(
    'serializeLastProcessedZxid.enabled',
    lenientBoolean,
    'true',
    'writes the zxid section of snapshots, which 3.9 introduced',
    (draft, value) => {
      draft.server.replica.snapshot.serializeLastProcessedZxid = value;
    },
  ),
  supported(
    'datadir.autocreate',
    lenientBoolean,
    'true',
    'creates missing data directories',
    (draft, value) => {
      draft.server.replica.snapshot.datadirAutocreate = value;
    },
  ),
  supported(
    'db.autocreate',
    lenientBoolean,
    'true',
    'creates an empty database without requiring an `initialize` file',
    (draft, value) => {
      draft.server.replica.snapshot.dbAutocreate = value;
    },
  ),
  supported(
    'autopurge.snapRetainCount',
    integer({ unit: 'snapshots' }),
    '3',
    'number of snapshots that a purge keeps, at least 3',
    (draft, value) => {
      draft.server.replica.snapshot.retainCount = Math.max(snapRetainCountMin, value);
    },
  ),
  supported(
    'autopurge.purgeInterval',
    hoursOrDuration,
    '0',
    'interval at which old snapshots and logs are deleted; 0 or less means never',
    (draft, value) => {
      draft.server.replica.snapshot.purgeIntervalMs = Math.max(0, value);
    },
  ),
  supported(
    'history.authors',
    oneOf({ on: true, off: false }),
    'on',
    'records the address and the identities of sessions that write, in `<dataLogDir>/history`, until their logs are purged. Only in Meerkat',
    (draft, value) => {
      draft.server.recordsAuthors = value;
    },
  ),
  supported(
    'commitLogCount',
    orDefault(integer({ unit: 'transactions' })),
    '500',
    'number of committed transactions that are kept in memory for learners that reconnect, at least 500',
    (draft, value) => {
      draft.ensemble.commitLogCount = Math.max(commitLogCountMin, value);
    },
  ),
  supported(
    'snapshotSizeFactor',
    orDefault(fraction({ max: 1 })),
    '0.33',
    'a learner that reconnects receives logs instead of a snapshot if their size is at most this fraction of the snapshot; negative means never',
    (draft, value) => {
      draft.ensemble.snapshotSizeFactor = value;
    },
  ),
];
