import { type ConfigurationKey, supported } from '../values/configuration-key.ts';
import { integer, memoryLimit, oneOf, strictBoolean } from '../values/readers.ts';

/** Limits on the memory and time that clients use. ZooKeeper has no such keys. */
export const clientLimitKeys: readonly ConfigurationKey[] = [
  supported(
    'fairServiceQuota',
    integer({ min: 0, unit: 'cost units' }),
    '256',
    'work per millisecond that a busy connection may cause while others send a request every millisecond, counted in short reads; 0 for no limit. Only in Meerkat',
    'server.replica.limits.quotaUnits',
  ),
  supported(
    'maxClientCnxnsPerId',
    integer({ min: 0, unit: 'connections' }),
    '0',
    'maximum number of connections with the same identity, except for superusers; 0 for no limit. Only in Meerkat',
    'server.replica.limits.identityConnectionsMax',
  ),
  supported(
    'maxSessionsPerAddress',
    integer({ min: 0, unit: 'sessions' }),
    '10000',
    'maximum number of live sessions that one address has created at this server; 0 for no limit. Only in Meerkat',
    'server.replica.limits.addressSessionsMax',
  ),
  supported(
    'maxEphemeralsPerSession',
    integer({ min: 0, unit: 'znodes' }),
    '250000',
    'maximum number of ephemeral znodes of a session; further ones fail with APIERROR; 0 for no limit. Only in Meerkat',
    'server.replica.limits.sessionEphemeralsMax',
  ),
  supported(
    'maxIdentitiesPerCnxn',
    integer({ min: 1, unit: 'identities' }),
    '64',
    'maximum number of identities per connection, besides its address; further ones fail with AUTHFAILED. Only in Meerkat',
    'server.replica.limits.authIdsMax',
  ),
  supported(
    'maxWatches',
    integer({ min: 2, unit: 'watches' }),
    '50000000',
    'maximum number of watches; further ones fail with SYSTEMERROR. Only in Meerkat',
    'server.replica.limits.watchesMax',
  ),
  supported(
    'maxWatchesPerCnxn',
    integer({ min: 2, unit: 'watches' }),
    '1000000',
    'maximum number of watches per connection; further ones fail with SYSTEMERROR. Only in Meerkat',
    'server.replica.limits.connectionWatchesMax',
  ),
  supported(
    'memoryLimit',
    memoryLimit,
    'auto',
    'memory from which the [memory quota](limits.md#when-memory-gets-short) and the shares of clients follow, in MiB or GiB; `auto` for the limit of its container, service or machine. Only in Meerkat',
    'server.memoryLimitBytes',
  ),
  supported(
    'watchReplay',
    oneOf({ on: true, off: false }),
    'on',
    "lets Meerkat's client ask for the events that its persistent watches have missed during a reconnect. Only in Meerkat",
    'server.replica.watchReplay',
  ),
  supported(
    'publicSessionPasswords',
    strictBoolean,
    'false',
    "gives sessions ZooKeeper's passwords, which follow from their ids, [before you go back](security.md#sessions) to it without a rolling restart. Only in Meerkat",
    'server.replica.publicSessionPasswords',
  ),
  supported(
    'keeperExtensions',
    strictBoolean,
    'false',
    'offers [the operations of ClickHouse Keeper](../guides/migrating.md#clickhouse). Only in Meerkat',
    'server.replica.keeperExtensions',
  ),
];
