import { join } from 'node:path';
import { temporaryDirectory } from '../../paths.ts';
import {
  type CertificateOptions,
  expired,
  keytool,
  openssl,
  storePassword,
  TestAuthority,
  type TestCertificate,
} from '../pki.ts';
import { pki, putFile } from '../tls-server.ts';
import type { Row, SetUp } from './table.ts';

const legacy = '-provider legacy -provider default';

/** The rows about stores that OpenSSL has written. */
export const opensslStoreRows: readonly Row[] = [
  { name: 'PEM whose parts touch', make: () => pem(({ key, cert }) => key.trim() + cert.trim()) },
  {
    name: 'PEM with the key last, and text between the parts',
    make: () => pem(({ key, cert, ca }) => `Bag Attributes\n${cert}subject=x\n${ca}${key}`),
  },
  {
    name: 'PEM with an intermediate authority',
    make() {
      const middle = new TestAuthority('Middle', { issuer: pki().authority });
      return { keyStore: middle.issue('own').keyStore() };
    },
  },
  {
    name: 'a PEM trust store with the label TRUSTED CERTIFICATE',
    make() {
      const flags = ['-addtrust', 'serverAuth', '-addtrust', 'clientAuth'];
      return { trustStore: putFile(openssl(['x509', '-in', pki().authority.certPath, ...flags])) };
    },
  },
  ...['MD5-DES', 'SHA1-3DES', 'SHA1-RC2-40', 'SHA1-RC2-128'].map((cipher) => ({
    name: `a PEM key with the cipher ${cipher}`,
    make: () => encryptedPem(`pkcs8 -topk8 -v1 PBE-${cipher} ${legacy}`),
  })),
  {
    name: 'a PEM key with Camellia',
    make: () => encryptedPem('pkcs8 -topk8 -v2 camellia256'),
    java: 'refuses',
  },
  { name: 'a PEM key with AES', make: () => encryptedPem('pkcs8 -topk8') },
  {
    name: "a PEM key in OpenSSL's old format",
    make: () => encryptedPem('ec -aes128'),
    java: 'refuses',
  },
  {
    name: 'a PEM key with RC4',
    make: () => encryptedPem(`pkcs8 -topk8 -v1 PBE-SHA1-RC4-128 ${legacy}`),
    refusal: /unsupported algorithm 1.2.840.113549.1.12.1.1 \(encrypt it again with AES\)/,
    java: 'accepts',
  },
  {
    name: 'a PEM key with an old cipher and a wrong password',
    make: () => ({ ...encryptedPem(`pkcs8 -topk8 -v1 PBE-MD5-DES ${legacy}`), keyPassword: 'x' }),
    refusal: /correct the password|the password is wrong/,
  },
  ...Object.entries({
    'OpenSSL 3': '',
    'OpenSSL 1': '-legacy',
    'triple DES': '-descert -keypbe PBE-SHA1-3DES -certpbe PBE-SHA1-3DES -macalg sha512',
    'plain certificates and no MAC': '-certpbe NONE -nomac',
    'single iterations': '-noiter -nomaciter',
  }).map(([name, flags]) => ({ name: `PKCS#12 with ${name}`, make: () => pkcs12(flags) })),
  { name: 'PKCS#12 without a password', make: () => pkcs12('', '') },
  {
    name: 'PKCS#12 with a password that is not ASCII',
    make: () => pkcs12('-certpbe PBE-SHA1-3DES', 'grün€'),
    java: 'refuses',
  },
  {
    name: 'PKCS#12 with a wrong password',
    make: () => ({ ...pkcs12(''), keyPassword: 'other' }),
    refusal: /correct the password|the password is wrong/,
  },
  {
    name: 'an authority that is only in the PKCS#12 key store',
    make: () => ({ ...pkcs12(''), trustStore: new TestAuthority('Other').certPath }),
    refusal: /is not signed by an authority in/,
  },
  {
    name: 'a key store with 512 bits of RSA',
    make() {
      const key = openssl(['genrsa', '512']).toString();
      return { keyStore: pki().authority.issue('own', { key }).keyStore() };
    },
    refusal: /a key is too short/,
  },
];

/** The rows about stores that keytool has written. */
export const keytoolStoreRows: readonly Row[] = [
  ...(['JKS', 'PKCS12'] as const).flatMap((type) => [
    {
      name: `${type} stores of keytool`,
      make: () => ({
        ...imported(type, [pki().server]),
        trustStore: pki().authority.trustStore(type),
        trustPassword: storePassword,
      }),
    },
    {
      name: `${type} with an expired key, one for another purpose and a good one`,
      make() {
        const own = (options: CertificateOptions): TestCertificate =>
          pki().authority.issue('own', options);
        return imported(type, [own({ usages: ['codeSigning'] }), own(expired), own({})]);
      },
    },
  ]),
  {
    name: 'PKCS#12 with a key for each role',
    make: () =>
      imported(
        'PKCS12',
        ['serverAuth', 'clientAuth'].map((one) => pki().authority.issue('own', { usages: [one] })),
      ),
  },
  {
    name: 'PKCS#12 of Java 8',
    make: () => imported('PKCS12', [pki().server], '-J-Dkeystore.pkcs12.legacy'),
  },
  {
    name: 'PKCS#12 with a secret key',
    make() {
      const { keyStore, keyPassword } = pkcs12('');
      const secret = '-genseckey -alias other -keyalg AES -keysize 128'.split(' ');
      keytool([...secret, '-keystore', keyStore, '-storepass', keyPassword]);
      return { keyStore, keyPassword };
    },
  },
  {
    name: 'a key store as the trust store, which does not trust its authority',
    make: () => ({ trustStore: pki().server.keyStore('JKS'), trustPassword: storePassword }),
    refusal: /is not signed by an authority in/,
  },
];

type KeyStore = Pick<SetUp, 'keyStore' | 'keyPassword'>;

function pem(compose: (parts: TestCertificate['tls']) => string): Pick<SetUp, 'keyStore'> {
  return { keyStore: putFile(compose(pki().server.tls)) };
}

function encryptedPem(command: string): KeyStore {
  const files = ['-in', pki().server.keyPath, '-passout', `pass:${storePassword}`];
  const key = openssl([...command.split(' '), ...files]).toString();
  return { ...pem(({ cert }) => key + cert), keyPassword: storePassword };
}

function pkcs12(flags: string, keyPassword = storePassword): KeyStore {
  const keyStore = join(temporaryDirectory('store'), 'store.p12');
  const files = [
    '-in',
    pki().server.keyStore(),
    '-out',
    keyStore,
    '-passout',
    `pass:${keyPassword}`,
  ];
  openssl(['pkcs12', '-export', ...files, ...flags.split(' ').filter(Boolean)]);
  return { keyStore, keyPassword };
}

function imported(
  type: 'JKS' | 'PKCS12',
  keys: readonly TestCertificate[],
  ...flags: string[]
): KeyStore {
  const keyStore = join(temporaryDirectory('store'), type === 'JKS' ? 'store.jks' : 'store.p12');
  for (const [index, key] of keys.entries()) {
    const source = ['-srckeystore', key.keyStore('PKCS12'), '-srcstorepass', storePassword];
    const target = ['-destkeystore', keyStore, '-deststoretype', type];
    const entry = [
      '-srcalias',
      'key',
      '-destalias',
      `key${index}`,
      '-deststorepass',
      storePassword,
    ];
    keytool([...flags, '-importkeystore', ...source, ...target, ...entry]);
  }
  return { keyStore, keyPassword: storePassword };
}
