import type { Secret } from '@meerkat/protocol';

/** The keys `ssl.*` or `ssl.quorum.*` of a server. */
export interface TlsSettings {
  /** The beginning of the keys, for messages. */
  readonly prefix: 'ssl.' | 'ssl.quorum.' | 'metricsProvider.ssl.';
  /** The server's key and certificate chain. */
  readonly keyStore: StoreSettings;
  /** The authorities that may sign the certificates of peers. */
  readonly trustStore: StoreSettings;
  /** Replaces `keyStore` in the connections that a member dials, if it has a location. */
  readonly clientKeyStore?: StoreSettings;
  /** Replaces `trustStore` in the connections that the server accepts, if it has a location. */
  readonly serverTrustStore?: StoreSettings;
  /** The newest version of TLS, unless `enabledProtocols` is set. */
  readonly protocol: TlsVersion;
  readonly enabledProtocols: TlsVersion[] | null;
  /** IANA names in the order of preference; null means the defaults. */
  readonly cipherSuites: string[] | null;
  /** Whether a peer that connects must, may or cannot present a certificate. */
  readonly clientAuth: 'need' | 'want' | 'none';
  /** Whether names in certificates are checked at all. */
  readonly hostnameVerification: boolean;
  /** Whether the accepting side checks them too. */
  readonly clientHostnameVerification: boolean;
  /** Whether the revocation lists that certificates name are downloaded and checked. */
  readonly crl: boolean;
  /** The path of a file with revocation lists. */
  readonly crlFile: string | null;
  /** Whether a certificate is accepted when there is no current revocation list for it. */
  readonly crlSoftFail: boolean;
  /** Whether the OCSP responders that certificates name are asked. */
  readonly ocsp: boolean;
  /** Whether the OCSP response for the server's certificate is sent in handshakes. */
  readonly ocspStapling: boolean;
  /** Time limit for a handshake, ms. */
  readonly handshakeTimeoutMs: number;
  /** Number of bytes that a peer which connects may send in its handshake. */
  readonly handshakeBytesMax: number;
  /** Whether changed stores are used without a restart. */
  readonly reload: boolean;
}

/** A key store or trust store. Its format is recognized by its content. */
export interface StoreSettings {
  readonly location: string | null;
  readonly password: Secret | null;
  /** The path of a file with the password, which overrides `password`. */
  readonly passwordPath: string | null;
}

/** The supported versions of TLS. */
export type TlsVersion = 'TLSv1.2' | 'TLSv1.3';

/** A setting cannot take effect. The message begins with its key and ends with the remedy. */
export class TlsSettingError extends Error {
  override readonly name: string = 'TlsSettingError';
}

/** The file of a setting cannot be read. A later attempt may succeed with the same file. */
export class UnreadableFileError extends TlsSettingError {}
