import { isDistinguishedName } from '@meerkat/engine';
import { Secret } from '@meerkat/protocol';
import { invalidValue } from '../settings/configuration-error.ts';
import type { ConfigurationDraft } from '../settings/draft.ts';
import { type ConfigurationKey, ignored, supported } from '../values/configuration-key.ts';
import { lenientBoolean, type Reader, text } from '../values/readers.ts';

/** An empty value means none. It must not match a client with an empty name or subject. */
const name: Reader<string> = { type: 'text', read: (value) => (value === '' ? undefined : value) };

/** Authentication and encryption. */
export const securityKeys: readonly ConfigurationKey[] = [
  supported(
    'DigestAuthenticationProvider.enabled',
    lenientBoolean,
    'true',
    'enables the digest scheme',
    'server.replica.digestAuth.enabled',
  ),
  supported(
    'DigestAuthenticationProvider.digestAlg',
    text,
    'SHA1',
    'hash function, by its name in Java',
    'server.replica.digestAuth.algorithm',
  ),
  supported(
    'DigestAuthenticationProvider.superDigest',
    text,
    null,
    'digest of the superuser, who has all permissions: `super:<base64 of the hash>`',
    (draft, value) => {
      draft.server.replica.digestAuth.superDigest = new Secret(value);
    },
  ),
  ...['superUser', 'superUser.*'].map((key) =>
    supported(key, name, null, 'SASL id of a superuser', (draft, value) => {
      draft.server.replica.access.saslSuperusers.push(value);
    }),
  ),
  supported(
    'X509AuthenticationProvider.superUser',
    name,
    null,
    "subject of the superuser's certificate, as `whoami` shows it",
    (draft, value, warn) => {
      if (!isDistinguishedName(value))
        warn('matches no certificate; write it like CN=admin,O=Example, and double each backslash');
      draft.server.replica.access.x509Superuser = value;
    },
  ),
  supported(
    'letAnySaslUserDoX',
    name,
    null,
    'the id in `sasl` entries of ACLs that stands for every SASL user',
    'server.replica.access.anySaslUserId',
  ),
  supported(
    'ensembleAuthName',
    name,
    null,
    'names of this ensemble, separated by commas; a client that asks for another one is disconnected',
    (draft, value) => {
      draft.server.replica.access.ensembleNames = value.split(',').map((each) => each.trim());
    },
  ),
  supported(
    'authProvider.*',
    name,
    null,
    "one of ZooKeeper's own classes, or the path of an [ES module](security.md#add-your-own-scheme)",
    addProvider,
  ),
  ...ignored('used only by clients', {
    'ssl.client.keyStore.location': null,
    'ssl.client.keyStore.password': null,
    'ssl.client.keyStore.passwordPath': null,
    'ssl.client.keyStore.type': null,
    'sasl.client': 'true',
    'sasl.client.*': null,
    'sasl.clientconfig': 'Client',
    'server.realm': null,
    'server.principal': null,
    kinit: '/usr/bin/kinit',
  }),
  ...ignored("used only by Kafka's client of ZooKeeper", {
    'ssl.client.enable': null,
    'ssl.endpoint.identification.algorithm': null,
  }),
];

function addProvider({ server }: ConfigurationDraft, value: string): void {
  const { access } = server.replica;
  const builtIn = /^org\.apache\.zookeeper\.server\.auth\.(\w+)AuthenticationProvider$/.exec(
    value,
  )?.[1];
  if (/\.m?js$/.test(value)) server.authProviderModules.push(value);
  else if (builtIn === 'SASL') access.saslEnabled = true;
  else if (builtIn === 'X509') access.x509Enabled = true;
  else if (builtIn === 'Ensemble') access.ensembleNames ??= [];
  else if (builtIn !== 'Digest' && builtIn !== 'IP') {
    throw invalidValue(
      value,
      "the path of an ES module (.js or .mjs), or ZooKeeper's class for digest, ip, sasl, x509 or ensemble; see docs/reference/security.md#add-your-own-scheme",
    );
  }
}
