import { type ConfigurationKey, supported } from '../values/configuration-key.ts';
import {
  decodedInteger,
  integer,
  lenientBoolean,
  orDefault,
  strictBoolean,
  text,
} from '../values/readers.ts';
import { listeningHost, port } from './basic-keys.ts';
import { tlsKeys, unlessEmpty } from './tls-keys.ts';

/** TLS for clients. */
export const clientTlsKeys: readonly ConfigurationKey[] = [
  supported('secureClientPort', port, null, 'port for clients with TLS', (draft, value) => {
    draft.secureClientPort = value;
  }),
  supported(
    'secureClientPortAddress',
    listeningHost,
    null,
    'like `clientPortAddress`, for `secureClientPort`',
    (draft, value) => {
      draft.secureClientPortAddress = value;
    },
  ),
  supported(
    'client.portUnification',
    unlessEmpty(strictBoolean),
    'false',
    'accepts both TLS and plain clients on `clientPort`',
    (draft, value) => {
      draft.server.listener.portUnification = value;
    },
  ),
  ...tlsKeys('ssl.', (draft) => draft.server.clientTls),
  supported(
    'ssl.authProvider',
    unlessEmpty(text),
    'x509',
    'scheme of an `authProvider.N` module that has to accept each client with a certificate',
    (draft, value) => {
      draft.server.replica.access.certificateScheme = value;
    },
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
    (draft, value) => {
      draft.server.clientTls.reload = value;
    },
  ),
  supported(
    'security.reloadIntervalMs',
    integer({ min: 10, unit: 'ms' }),
    '10000',
    'time between two checks for changed stores, revocation lists and JAAS files; only in Meerkat',
    (draft, value) => {
      draft.server.reloadIntervalMs = value;
    },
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
    (draft, value) => {
      draft.server.listener.dropsTlsWhenNotServing = value;
    },
  ),
];
