import { generateKeyPairSync, type KeyObject, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import {
  type AuthorityOptions,
  type CertificateOptions,
  expired,
  openssl,
  TestAuthority,
} from '../pki.ts';
import { pki, putFile } from '../tls-server.ts';
import type { Row, SetUp } from './table.ts';

const foreign = /is not signed by an authority in/;
const ca = 'basicConstraints=critical,CA:true';
const withoutKeyIds = ['subjectKeyIdentifier=none', 'authorityKeyIdentifier=none'];
const future = { notBefore: new Date('2098-01-01') };

/** Chains that OpenSSL and Java both accept, and chains that only OpenSSL refuses. */
const accepted: readonly Row[] = [
  { name: 'an ordinary certificate', make: () => ({}) },
  { name: 'a chain through an intermediate authority', make: () => chain([{}, {}]) },
  {
    name: 'a trusted intermediate authority without its root',
    make() {
      const middle = new TestAuthority('Middle', { issuer: pki().authority });
      return { ...presenting(middle, {}, middle), trustStore: middle.certPath };
    },
  },
  { name: 'a trusted certificate without its authority', make: () => pinned({}) },
  { name: 'a trusted certificate that has expired', make: () => pinned(expired) },
  {
    name: 'a trusted certificate for another purpose',
    make: () => pinned({ usages: ['codeSigning'] }),
  },
  { name: 'a trusted root that has expired', make: () => chain([expired, {}]) },
  { name: 'a trusted root that is not valid yet', make: () => chain([future]) },
  { name: 'a trusted root signed with SHA-1', make: () => chain([{ signing: '-md sha1' }]) },
  { name: 'an expired root of version 1', make: () => chain([{ ...expired, extensions: [] }]) },
  {
    name: 'a trusted root with an unknown critical extension',
    make: () => chain([{ extensions: [ca, '1.2.3.4=critical,DER:0500'] }]),
  },
  { name: 'anyExtendedKeyUsage', make: () => leaf({ usages: ['anyExtendedKeyUsage'] }) },
  {
    name: 'critical names and policies below an expired root',
    make: () =>
      chain([expired], {
        hosts: [],
        extensions: [
          'subjectAltName=critical,DNS:localhost,IP:127.0.0.1',
          'certificatePolicies=critical,2.5.29.32.0',
          'keyUsage=critical,digitalSignature',
        ],
      }),
  },
  {
    name: 'RSA-PSS and Ed25519 below an expired root',
    make: () =>
      chain([
        { ...expired, keyType: 'rsa' },
        { key: pemOf(generateKeyPairSync('ed25519')), signing: '-sigopt rsa_padding_mode:pss' },
      ]),
  },
  {
    name: 'a certificate with the name of its authority',
    make: () => leaf({ subject: '/CN=Test CA', extensions: withoutKeyIds }),
  },
  ...[0, 1].map((index) => ({
    name: `authority ${index + 1} of two with one name`,
    make() {
      const twins = [new TestAuthority('Twin'), new TestAuthority('Twin')] as const;
      const peer = presenting(twins[index] ?? twins[0], { extensions: withoutKeyIds });
      return { ...peer, trustStore: trustStoreOf(...twins) };
    },
  })),
  {
    name: 'two roots that have certified each other',
    make() {
      const [old, next] = [new TestAuthority('Old'), new TestAuthority('Next')];
      const crossed = [
        renewed(old, 'Old', { issuer: next }),
        renewed(next, 'Next', { issuer: old }),
      ];
      return {
        ...presenting(old, { usages: ['anyExtendedKeyUsage'] }),
        trustStore: trustStoreOf(...crossed, old, next),
      };
    },
  },
  {
    name: 'an expired intermediate authority whose renewal is trusted',
    make() {
      const issuer = pki().authority;
      const old = new TestAuthority('Middle', { issuer, ...expired });
      const trustStore = trustStoreOf(issuer, renewed(old, 'Middle', { issuer }));
      return { ...presenting(old, {}, old), trustStore };
    },
  },
  {
    name: 'a name within the constraints of its authority',
    make: () => chain([{}, constrainedTo('localhost')]),
  },
];

/** A refusal for each check of OpenSSL, because every chain that it refuses is checked again. */
const refused: readonly Row[] = [
  {
    name: 'a foreign authority',
    make: () => presenting(new TestAuthority('Other')),
    refusal: foreign,
  },
  {
    name: 'a foreign authority that comes with its root',
    make() {
      const other = new TestAuthority('Other');
      return presenting(other, {}, other);
    },
    refusal: foreign,
  },
  {
    name: 'a foreign authority with the name of the trusted one',
    make: () => presenting(new TestAuthority(), { extensions: withoutKeyIds }),
    refusal: foreign,
  },
  {
    name: 'a foreign certificate before a valid chain with the name of its issuer',
    make() {
      const real = new TestAuthority('Middle', { issuer: pki().authority });
      return presenting(new TestAuthority('Middle'), { extensions: withoutKeyIds }, real);
    },
    refusal: foreign,
  },
  {
    name: 'a foreign certificate before that of another user',
    make: () => presenting(new TestAuthority('Other'), {}, pki().alice.tls, pki().authority),
    refusal: foreign,
  },
  {
    name: 'a certificate that was changed after it was signed',
    make() {
      const { key, cert } = pki().alice.tls;
      const bytes = Buffer.from(new X509Certificate(cert).raw);
      bytes.write('admin', bytes.indexOf('alice'));
      return { peer: { key, cert: String(new X509Certificate(bytes)) } };
    },
    refusal: foreign,
  },
  {
    name: 'a chain without its intermediate authority',
    make: () => presenting(new TestAuthority('Middle', { issuer: pki().authority })),
    refusal: foreign,
  },
  {
    name: 'another certificate of the authority of a trusted one',
    make: () => ({ trustStore: pki().server.certPath }),
    refusal: foreign,
  },
  {
    name: 'the name and key of a trusted certificate in a foreign one',
    make: () => ({
      ...presenting(new TestAuthority('Other'), { subject: '/CN=alice', key: pki().alice.tls.key }),
      trustStore: pki().alice.certPath,
    }),
    refusal: foreign,
  },
  {
    name: 'an issuer that comes first with a foreign root, then with the trusted one',
    make() {
      const first = new TestAuthority('Middle', { issuer: new TestAuthority('Other') });
      return presenting(first, {}, first, renewed(first, 'Middle', { issuer: pki().authority }));
    },
    refusal: foreign,
    java: 'accepts',
  },
  { name: 'an expired certificate', make: () => leaf(expired), refusal: /certificate has expired/ },
  { name: 'a future certificate', make: () => leaf(future), refusal: /is not valid before/ },
  {
    name: 'an expired intermediate authority',
    make: () => chain([{}, expired]),
    refusal: /its authority CN=Level 1 has expired/,
  },
  {
    name: 'an authority that is commented out',
    make: () => ({
      trustStore: trustStoreOf(
        { cert: pki().authority.cert.replace(/^(?=.)/gm, '# ') },
        new TestAuthority('Other'),
      ),
    }),
    refusal: foreign,
  },
  {
    name: 'a user as an authority',
    make: () => chain([{}, { extensions: ['basicConstraints=CA:false'] }]),
    refusal: /CN=Level 1 may not sign certificates/,
  },
  {
    name: 'an intermediate authority of version 1',
    make: () => chain([{}, { extensions: [] }]),
    refusal: /CN=Level 1 may not sign certificates/,
  },
  {
    name: 'a trusted user as an authority',
    make: () => chain([{ extensions: ['basicConstraints=CA:false'] }]),
    refusal: /CN=Level 0 may not sign certificates/,
  },
  {
    name: 'a trusted root without basic constraints',
    make: () => chain([{ extensions: ['subjectKeyIdentifier=hash'] }]),
    refusal: /CN=Level 0 may not sign certificates/,
  },
  {
    name: 'a trusted user of version 1 as an authority',
    make: () => chain([{ issuer: pki().authority, extensions: [] }]),
    refusal: /CN=Level 0 may not sign certificates/,
    java: 'accepts',
  },
  {
    name: 'a root without the usage keyCertSign',
    make: () => chain([{ extensions: [ca, 'keyUsage=digitalSignature'] }]),
    refusal: /CN=Level 0 may not sign certificates/,
  },
  {
    name: 'an intermediate authority without the usage keyCertSign',
    make: () => chain([{}, { extensions: [ca, 'keyUsage=digitalSignature'] }]),
    refusal: /is invalid, or not signed by an authority/,
  },
  {
    name: 'a path that is too long for an intermediate authority',
    make: () => chain([{}, { extensions: [`${ca},pathlen:0`] }, {}]),
    refusal: /CN=Level 1 allows only 0 authorities below it/,
  },
  {
    name: 'a path that is too long for the root',
    make: () => chain([{ extensions: [`${ca},pathlen:0`] }, {}]),
    refusal: /CN=Level 0 allows only 0 authorities below it/,
    java: 'accepts',
  },
  {
    name: 'a name outside the constraints of an intermediate authority',
    make: () => chain([{}, constrainedTo('example')]),
    refusal: /has constraints, and OpenSSL reports: permitted subtree violation/,
  },
  {
    name: 'a name outside the constraints of the root',
    make: () => chain([constrainedTo('example')]),
    refusal: /has constraints, and OpenSSL reports: permitted subtree violation/,
    java: 'accepts',
  },
  {
    name: 'an expired root with constraints',
    make: () => chain([{ ...constrainedTo('localhost'), ...expired }]),
    refusal: /CN=Level 0 has constraints, and OpenSSL reports: certificate has expired/,
    java: 'accepts',
  },
  {
    name: 'an authority for another purpose',
    make: () => chain([{}, { extensions: [ca, 'extendedKeyUsage=emailProtection'] }]),
    refusal: /CN=Level 1 lacks the extended key usage/,
    java: 'accepts',
  },
  ...(['client', 'server'] as const).flatMap((role) => [
    {
      name: `a certificate only for a ${role}`,
      make: () => leaf({ usages: [`${role}Auth`] }),
      refusal: /its certificate lacks the extended key usage/,
      acceptedAs: role,
    },
    {
      name: `the Netscape type ${role}`,
      make: () => leaf({ extensions: [`nsCertType=${role}`] }),
      refusal: /its certificate lacks the Netscape type/,
      acceptedAs: role,
    },
  ]),
  {
    name: 'a key that may not sign',
    make: () => leaf({ extensions: ['keyUsage=nonRepudiation'] }),
    refusal: /lacks the key usage digitalSignature/,
  },
  {
    name: 'an unknown critical extension',
    make: () => leaf({ extensions: ['1.2.3.4=critical,DER:0500'] }),
    refusal: /has the unknown critical extension 1.2.3.4/,
  },
  {
    name: 'a signature with SHA-1',
    make: () => leaf({ signing: '-md sha1' }),
    refusal: /its certificate is signed with SHA-1/,
    java: 'accepts',
  },
  {
    name: 'an intermediate authority signed with SHA-1 and RSA-PSS',
    make: () => chain([{ keyType: 'rsa' }, { signing: '-md sha1 -sigopt rsa_padding_mode:pss' }]),
    refusal: /CN=Level 1 is signed with SHA-1/,
    java: 'accepts',
  },
  {
    name: 'a signature with MD5',
    make: () => chain([{ keyType: 'rsa' }], { signing: '-md md5' }),
    refusal: /is signed with MD5/,
  },
  {
    name: 'an authority with 768 bits of RSA',
    make: () => chain([{}, { key: pemOf(generateKeyPairSync('rsa', { modulusLength: 768 })) }]),
    refusal: /CN=Level 1 has a key that is too short/,
  },
  {
    name: 'an authority with a curve of 128 bits',
    make: () => chain([{}, { key: pemOf(generateKeyPairSync('ec', { namedCurve: 'secp128r1' })) }]),
    refusal: /CN=Level 1 has a key that is too short/,
  },
  {
    name: 'a root that the trust store rejects for TLS',
    make() {
      const flags = ['-addreject', 'serverAuth', '-addreject', 'clientAuth', '-trustout'];
      const marked = openssl(['x509', '-in', pki().authority.certPath, ...flags]).toString();
      return { trustStore: trustStoreOf({ cert: marked }, new TestAuthority('Other')) };
    },
    refusal: foreign,
    java: 'accepts',
  },
];

const names: readonly Row[] = [
  nameRow('a short wildcard', 'zk-0.zk-headless', true, { hosts: ['*.zk-headless'] }),
  nameRow('a wildcard in a label', 'zk-0.zk.example', true, { hosts: ['zk-*.zk.example'] }),
  nameRow('a name in capitals', 'zk.example', true, { hosts: ['ZK.Example'] }),
  nameRow('a common name', 'zk.example', true, { subject: '/CN=zk.example', hosts: [] }),
  nameRow('a common name beside an address', 'zk.example', true, {
    subject: '/CN=zk.example',
    hosts: ['127.0.0.1'],
  }),
  nameRow('an address as common name', '127.0.0.1', true, { subject: '/CN=127.0.0.1', hosts: [] }),
  nameRow('another name', 'zk.example', false, { hosts: ['other.example'] }),
  nameRow('a wildcard for two labels', 'a.b.zk.example', false, { hosts: ['*.zk.example'] }),
  nameRow('a common name beside other names', 'zk.example', false, {
    subject: '/CN=zk.example',
    hosts: ['other.example'],
  }),
  nameRow('an address as common name beside another', '127.0.0.1', false, {
    subject: '/CN=127.0.0.1',
    hosts: ['127.0.0.2'],
  }),
  {
    ...nameRow('a wildcard for addresses', '127.0.0.1', false, {
      subject: '/CN=*.0.0.1',
      hosts: [],
    }),
    java: 'accepts',
  },
  {
    ...nameRow('an address as common name outside constraints', '127.0.0.1', false, {}),
    make: () =>
      chain(
        [{}, { extensions: [ca, 'nameConstraints=critical,permitted;IP:10.0.0.0/255.0.0.0'] }],
        {
          subject: '/CN=127.0.0.1',
          hosts: [],
        },
      ),
  },
  nameRow('two wildcards', 'a.b.example', false, { hosts: ['*.*.example'] }),
];

/** The rows about the certificates of peers. They need only OpenSSL. */
export const chainRows: readonly Row[] = [...accepted, ...refused, ...names];

function nameRow(name: string, host: string, fits: boolean, options: CertificateOptions): Row {
  const refusal = new RegExp(`its certificate .* lacks ${host}`);
  return { name, host, make: () => leaf(options), ...(fits ? {} : { refusal }) };
}

function presenting(
  issuer: TestAuthority,
  options: CertificateOptions = {},
  ...further: readonly { readonly cert: string }[]
): Pick<SetUp, 'peer'> {
  const { key, cert } = issuer.issue('peer', options).tls;
  return { peer: { key, cert: cert + further.map((one) => one.cert).join('') } };
}

function leaf(options: CertificateOptions): Pick<SetUp, 'peer'> {
  return presenting(pki().authority, options);
}

function pinned(options: CertificateOptions): Partial<SetUp> {
  const { peer } = leaf(options);
  return { peer, trustStore: trustStoreOf(peer) };
}

/** A chain from the trusted `Level 0` down to the peer, which sends all but that one. */
function chain(
  [first, ...rest]: readonly AuthorityOptions[],
  options: CertificateOptions = {},
): Partial<SetUp> {
  const root = new TestAuthority('Level 0', first);
  const sent: TestAuthority[] = [];
  for (const level of rest)
    sent.unshift(
      new TestAuthority(`Level ${sent.length + 1}`, { issuer: sent[0] ?? root, ...level }),
    );
  return { ...presenting(sent[0] ?? root, options, ...sent), trustStore: root.certPath };
}

function renewed(old: TestAuthority, name: string, options: AuthorityOptions): TestAuthority {
  return new TestAuthority(name, { key: readFileSync(old.keyPath, 'utf8'), ...options });
}

function constrainedTo(domain: string): AuthorityOptions {
  return { extensions: [ca, `nameConstraints=critical,permitted;DNS:${domain}`] };
}

function trustStoreOf(...trusted: readonly { readonly cert: string }[]): string {
  return putFile(trusted.map(({ cert }) => cert).join(''));
}

function pemOf({ privateKey }: { readonly privateKey: KeyObject }): string {
  return privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
}
