import { type ConfigurationKey, supported } from '../values/configuration-key.ts';
import { decodedInteger, fraction, lenientBoolean, orDefault } from '../values/readers.ts';

const tokens = orDefault(decodedInteger({ min: 0, unit: 'tokens' }));
const weight = orDefault(decodedInteger({ min: 1, unit: 'tokens' }));

/** Limits on the rate of new and renewed sessions. */
export const connectionThrottleKeys: readonly ConfigurationKey[] = [
  supported(
    'connection_throttle_tokens',
    tokens,
    '0',
    'size of the token bucket that limits new and resumed sessions; 0 disables the limit',
    'server.replica.connectionThrottle.tokens',
  ),
  supported(
    'connection_throttle_fill_time',
    orDefault(decodedInteger({ min: 1, unit: 'ms' })),
    '1',
    'interval at which tokens are added',
    'server.replica.connectionThrottle.fillTimeMs',
  ),
  supported(
    'connection_throttle_fill_count',
    tokens,
    '1',
    'number of tokens that are added each time',
    'server.replica.connectionThrottle.fillCount',
  ),
  supported(
    'connection_throttle_freeze_time',
    orDefault(decodedInteger({ min: -1, unit: 'ms' })),
    '-1',
    'interval at which the drop probability changes; -1 means never',
    'server.replica.connectionThrottle.freezeTimeMs',
  ),
  supported(
    'connection_throttle_drop_increase',
    fraction(),
    '0.02',
    'increase of the drop probability when the bucket is empty',
    'server.replica.connectionThrottle.dropIncrease',
  ),
  supported(
    'connection_throttle_drop_decrease',
    fraction(),
    '0.002',
    'decrease of the drop probability when the bucket is full enough',
    'server.replica.connectionThrottle.dropDecrease',
  ),
  supported(
    'connection_throttle_decrease_ratio',
    fraction(),
    '0',
    'fraction of the bucket that may be missing for a decrease',
    'server.replica.connectionThrottle.decreaseRatio',
  ),
  supported(
    'connection_throttle_weight_enabled',
    lenientBoolean,
    'false',
    'sessions take different numbers of tokens',
    'server.replica.connectionThrottle.weightEnabled',
  ),
  supported(
    'connection_throttle_local_session_weight',
    weight,
    '1',
    'tokens for a local session',
    'server.replica.connectionThrottle.localSessionWeight',
  ),
  supported(
    'connection_throttle_renew_session_weight',
    weight,
    '2',
    'tokens for a resumed session',
    'server.replica.connectionThrottle.renewSessionWeight',
  ),
  supported(
    'connection_throttle_global_session_weight',
    weight,
    '3',
    'tokens for a new global session',
    'server.replica.connectionThrottle.globalSessionWeight',
  ),
];
