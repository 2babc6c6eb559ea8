import { Secret } from '@meerkat/protocol';
import type { StoreSettings, TlsSettings, TlsVersion } from '@meerkat/security/tls';
import { invalidValue, quoteValue, ValueError } from '../settings/configuration-error.ts';
import type { ConfigurationDraft, Draft } from '../settings/draft.ts';
import { defaultTlsSettings, noStore } from '../settings/tls-defaults.ts';
import { type ConfigurationKey, supported } from '../values/configuration-key.ts';
import {
  integer,
  oneOf,
  orDefault,
  path,
  type Reader,
  strictBoolean,
  text,
  unlessEmpty,
} from '../values/readers.ts';

/**
 * Declares the keys that exist for clients (`ssl.`) and for members (`ssl.quorum.`). An empty value
 * means the default. A misspelt boolean is an error, because Java's `false` would disable a check.
 *
 * @param settingsOf returns the part of the draft that the keys change
 */
export function tlsKeys(
  prefix: TlsSettings['prefix'],
  settingsOf: (draft: ConfigurationDraft) => Draft<TlsSettings>,
): readonly ConfigurationKey[] {
  const defaults = defaultTlsSettings(prefix);
  const key = <Field extends Exclude<keyof TlsSettings, Store>>(
    field: Field,
    reader: Reader<Draft<TlsSettings>[Field]>,
    description: string,
    name: string = field,
  ): ConfigurationKey => {
    const defaultText = defaults[field]?.toString() ?? null;
    return supported(
      prefix + name,
      unlessEmpty(reader),
      defaultText,
      description,
      (draft, value) => {
        settingsOf(draft)[field] = value;
      },
    );
  };
  return [
    ...storeKeys(
      `${prefix}keyStore`,
      "the server's key and certificate chain",
      (draft) => settingsOf(draft).keyStore,
    ),
    ...storeKeys(
      `${prefix}trustStore`,
      'the trusted authorities',
      (draft) => settingsOf(draft).trustStore,
    ),
    key('protocol', newestVersion, 'newest version of TLS; the oldest is 1.2'),
    key('enabledProtocols', versions, 'versions of TLS; overrides `protocol`'),
    key('cipherSuites', list, 'cipher suites by their IANA names, best first', 'ciphersuites'),
    key('clientAuth', clientAuth, 'whether a peer that connects has to present a certificate'),
    key('hostnameVerification', strictBoolean, 'false disables all checks of host names'),
    key('clientHostnameVerification', strictBoolean, 'checks the host of a peer that connects'),
    key('crl', strictBoolean, 'downloads and checks the revocation lists that certificates name'),
    key('crlFile', path, 'file with revocation lists, PEM or DER; only in Meerkat'),
    key('crlSoftFail', strictBoolean, 'accepts peers without a current list; only in Meerkat'),
    key('ocsp', strictBoolean, 'asks the OCSP responders that certificates name'),
    key(
      'ocspStapling',
      strictBoolean,
      "sends the OCSP response for the server's certificate in handshakes",
      'tcnative.ocsp.stapling',
    ),
    key(
      'handshakeTimeoutMs',
      orDefault(integer({ min: 1, unit: 'ms' })),
      'time limit for the first message of a handshake, and again for the rest',
      'handshakeDetectionTimeoutMillis',
    ),
    key(
      'handshakeBytesMax',
      integer({ min: 1024, unit: 'bytes' }),
      'limit for the handshake of a peer that connects, including its certificate chain; only in Meerkat',
    ),
    fixedKey(`${prefix}context.supplier.class`, null, 'Java classes cannot be loaded'),
    fixedKey(`${prefix}sslProvider`, 'JDK', "TLS is always provided by Node's OpenSSL"),
    fixedKey(
      `${prefix}allowReverseDnsLookup`,
      'false',
      'reverse DNS can be forged and is never used',
    ),
  ];
}

/** Declares a key for which every value except the default prevents the start. */
export function fixedKey(name: string, allowed: string | null, reason: string): ConfigurationKey {
  return {
    name,
    support: 'refused',
    type: '',
    default: allowed,
    description: reason,
    apply(_draft, value) {
      if (value === '' || value.toLowerCase() === allowed?.toLowerCase()) return;
      throw new ValueError(`is ${quoteValue(value)}, but ${reason}; remove the key`);
    },
  };
}

/** Declares the keys of a store that replaces the common one in one role. */
export function separateStoreKeys(
  name: string,
  content: string,
  field: SeparateStore,
  settingsOf: (draft: ConfigurationDraft) => Draft<TlsSettings>,
): readonly ConfigurationKey[] {
  return storeKeys(name, content, (draft) => (settingsOf(draft)[field] ??= noStore()));
}

type SeparateStore = 'clientKeyStore' | 'serverTrustStore';
type Store = 'keyStore' | 'trustStore' | SeparateStore;

function storeKeys(
  name: string,
  content: string,
  storeOf: (draft: ConfigurationDraft) => Draft<StoreSettings>,
): readonly ConfigurationKey[] {
  const file = unlessEmpty(path);
  return [
    supported(`${name}.location`, file, null, `file with ${content}`, (draft, value) => {
      storeOf(draft).location = value;
    }),
    supported(`${name}.password`, text, null, 'password of the store', (draft, value) => {
      storeOf(draft).password = new Secret(value);
    }),
    supported(
      `${name}.passwordPath`,
      file,
      null,
      'file that overrides the password',
      (draft, value) => {
        storeOf(draft).passwordPath = value;
      },
    ),
    supported(`${name}.type`, storeType, null, 'optional: the content shows the format', () => {}),
  ];
}

const storeType: Reader<string> = {
  type: 'PEM, PKCS12, JKS',
  read(value) {
    if (/^(PEM|PKCS12|JKS|)$/i.test(value)) return value;
    if (value.toUpperCase() !== 'BCFKS') throw invalidValue(value, 'PEM, PKCS12 or JKS');
    throw new ValueError(
      'is BCFKS, which only Java can read; convert the store: keytool -importkeystore -srckeystore <file> -srcstoretype BCFKS -destkeystore <new file> -deststoretype PKCS12 -providerclass org.bouncycastle.jcajce.provider.BouncyCastleFipsProvider -providerpath <bc-fips.jar>',
    );
  },
};

const clientAuth = oneOf({ need: 'need', want: 'want', none: 'none' } as const);

const list: Reader<string[]> = { type: 'comma-separated list', read: splitList };

const newestVersion: Reader<TlsVersion> = {
  type: 'TLSv1.2, TLSv1.3',
  read(value) {
    if (value === 'TLS') return 'TLSv1.3';
    if (isVersion(value)) return value;
    throw invalidValue(value, 'TLSv1.2 or TLSv1.3; older versions are not secure');
  },
};

const versions: Reader<TlsVersion[]> = {
  type: list.type,
  read(value) {
    const names = splitList(value);
    if (names.length > 0 && names.every(isVersion)) return names;
    throw invalidValue(value, 'TLSv1.2, TLSv1.3 or both; older versions are not secure');
  },
};

function isVersion(name: string): name is TlsVersion {
  return name === 'TLSv1.2' || name === 'TLSv1.3';
}

function splitList(value: string): string[] {
  return value.split(/[\s,]+/).filter((item) => item !== '');
}
