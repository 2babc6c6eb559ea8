import { type ConfigurationKey, supported } from '../values/configuration-key.ts';
import {
  decodedInteger,
  integer,
  lenientBoolean,
  orDefault,
  strictBoolean,
  text,
  unlessEmpty,
} from '../values/readers.ts';
import { listeningHost, port } from './basic-keys.ts';
import { separateStoreKeys, tlsKeys } from './tls-keys.ts';

/** TLS for clients. */
export const clientTlsKeys: readonly ConfigurationKey[] = [
  supported('secureClientPort', port, null, 'port for clients with TLS', 'secureClientPort'),
  supported(
    'secureClientPortAddress',
    listeningHost,
    null,
    'like `clientPortAddress`, for `secureClientPort`',
    'secureClientPortAddress',
  ),
  supported(
    'client.portUnification',
    unlessEmpty(strictBoolean),
    'false',
    'accepts both TLS and plain clients on `clientPort`',
    'server.listener.portUnification',
  ),
  ...tlsKeys('ssl.', (draft) => draft.server.clientTls),
  ...separateStoreKeys(
    'ssl.server.trustStore',
    'the authorities of clients; replaces `ssl.trustStore`',
    'serverTrustStore',
    (draft) => draft.server.clientTls,
  ),
  supported(
    'ssl.authProvider',
    unlessEmpty(text),
    'x509',
    'scheme of an `authProvider.N` module that has to accept each client with a certificate',
    'server.replica.access.certificateScheme',
  ),
  supported(
    'com.sun.net.ssl.checkRevocation',
    unlessEmpty(strictBoolean),
    'false',
    'true sets `ssl.crl` and `ssl.quorum.crl`, unless a later line changes them',
    ({ server }, value) => {
      server.clientTls.crl ||= value;
      server.memberSecurity.tls.crl ||= value;
    },
  ),
  supported(
    'client.certReload',
    unlessEmpty(strictBoolean),
    'true',
    'uses changed stores without a restart (false in Java)',
    'server.clientTls.reload',
  ),
  supported(
    'security.reloadIntervalMs',
    integer({ min: 10, unit: 'ms' }),
    '10000',
    'time between two checks for changed stores, revocation lists and JAAS files; only in Meerkat',
    'server.reloadIntervalMs',
  ),
  supported(
    'netty.server.outstandingHandshake.limit',
    orDefault(decodedInteger({ unit: 'handshakes' })),
    '-1',
    'maximum number of handshakes that advance at a time in each thread; others wait. Below 1, it is 8',
    (draft, value) => {
      if (value > 0) draft.server.listener.tlsHandshakesMax = value;
    },
  ),
  supported(
    'netty.server.earlyDropSecureConnectionHandshakes',
    lenientBoolean,
    'false',
    'closes connections to `secureClientPort` without a handshake while the server does not serve',
    'server.listener.dropsTlsWhenNotServing',
  ),
];
