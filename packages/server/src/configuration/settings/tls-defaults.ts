import type { StoreSettings, TlsSettings } from '@meerkat/security/tls';

/** Creates the settings of a zoo.cfg without keys that begin with `prefix`. */
export function defaultTlsSettings(prefix: TlsSettings['prefix']): TlsSettings {
  return {
    prefix,
    keyStore: noStore(),
    trustStore: noStore(),
    protocol: 'TLSv1.3',
    enabledProtocols: null,
    cipherSuites: null,
    clientAuth: 'need',
    hostnameVerification: true,
    clientHostnameVerification: prefix === 'ssl.quorum.',
    crl: false,
    crlFile: null,
    crlSoftFail: false,
    ocsp: false,
    ocspStapling: false,
    // Java has the limit of Netty on the port for clients.
    handshakeTimeoutMs: prefix === 'ssl.' ? 10_000 : 5000,
    handshakeBytesMax: 12_288,
    reload: true,
  };
}

/** Creates the settings of a store without keys. */
export function noStore(): StoreSettings {
  return { location: null, password: null, passwordPath: null };
}
