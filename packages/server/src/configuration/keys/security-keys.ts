import { quoteValue, ValueError } from '../configuration-error.ts';
import {
  type ConfigurationKey,
  ignored,
  notYet,
  refused,
  supported,
} from '../configuration-key.ts';
import { lenientBoolean, text } from '../readers.ts';

/** Java's classes for the schemes that are always available. */
const builtInProviders: readonly string[] = [
  'org.apache.zookeeper.server.auth.DigestAuthenticationProvider',
  'org.apache.zookeeper.server.auth.IPAuthenticationProvider',
];

/** Authentication and encryption. */
export const securityKeys: readonly ConfigurationKey[] = [
  supported(
    'DigestAuthenticationProvider.enabled',
    lenientBoolean,
    'true',
    'enables the digest scheme',
    (draft, value) => {
      draft.server.replica.digestAuth.enabled = value;
    },
  ),
  supported(
    'DigestAuthenticationProvider.digestAlg',
    text,
    'SHA1',
    'hash function, by its name in Java',
    (draft, value) => {
      draft.server.replica.digestAuth.algorithm = value;
    },
  ),
  supported(
    'DigestAuthenticationProvider.superDigest',
    text,
    null,
    'digest of the superuser, who has all permissions: `super:<base64 of the hash>`',
    (draft, value) => {
      draft.server.replica.digestAuth.superDigest = value;
    },
  ),
  authProviderKey(),
  refused('sslQuorum', 'TLS between servers', ['false']),
  refused('ssl.quorum.*', 'TLS between servers', ['']),
  refused('portUnification', 'TLS between servers', ['false']),
  refused('sslQuorumReloadCertFiles', 'TLS between servers', ['false']),
  refused('quorum.auth.enableSasl', 'SASL between servers', ['false']),
  refused('quorum.auth.serverRequireSasl', 'SASL between servers', ['false']),
  refused('quorum.auth.learnerRequireSasl', 'SASL between servers', ['false']),
  refused('ensembleAuthName', 'the check of the ensemble name', ['']),
  ...notYet('SASL between servers', {
    'quorum.auth.server.saslLoginContext': 'QuorumServer',
    'quorum.auth.learner.saslLoginContext': 'QuorumLearner',
    'quorum.auth.kerberos.servicePrincipal': 'zkquorum/localhost',
    'quorum.cnxn.threads.size': '20',
  }),
  ...notYet('SASL and X.509 authentication', {
    superUser: null,
    'superUser.*': null,
    'X509AuthenticationProvider.superUser': null,
    letAnySaslUserDoX: null,
    'kerberos.canonicalizeHostNames': 'false',
    'com.sun.net.ssl.checkRevocation': 'false',
  }),
  ...notYet('the admin server', {
    'IPAuthenticationProvider.usexforwardedfor': 'false',
  }),
  ...ignored('used only by clients', {
    'sasl.client': 'true',
    'sasl.client.*': null,
    'sasl.clientconfig': 'Client',
    'server.realm': null,
    'server.principal': null,
    kinit: '/usr/bin/kinit',
  }),
];

/** Accepts the built-in providers and refuses all others. */
function authProviderKey(): ConfigurationKey {
  return {
    name: 'authProvider.*',
    support: 'refused',
    type: 'class',
    default: null,
    description: 'providers other than digest and ip',
    apply(_draft, value) {
      if (value === '' || builtInProviders.includes(value)) return;
      throw new ValueError(
        `is ${quoteValue(value)}, an authentication provider that is not supported: clients could not access znodes with ACLs of its scheme. Remove the key if there are none`,
      );
    },
  };
}
