import { type ConfigurationKey, supported } from '../configuration-key.ts';
import { decodedInteger, integer, lenientBoolean, orDefault, strictBoolean } from '../readers.ts';
import { listeningHost, port } from './basic-keys.ts';
import { fixedKey, tlsKeys, unlessEmpty } from './tls-keys.ts';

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
  fixedKey('ssl.authProvider', 'x509', 'certificates always prove identities of the scheme x509'),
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
    'maximum number of handshakes that advance at a time; others wait. Below 1, it is 8',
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
