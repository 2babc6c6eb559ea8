import type { AccessConfig } from '../base/access-config.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import { addressMatches, isValidAddressExpression } from './addresses.ts';
import type { AuthProvider } from './auth-provider.ts';
import { type DigestHash, digestScheme } from './digest-scheme.ts';
import { isDistinguishedName } from './distinguished-name.ts';
import type { Scheme, Schemes } from './scheme.ts';

/** The parts of the schemes that the server provides. */
export interface SchemeHost {
  /** The hash function of `DigestAuthenticationProvider.digestAlg`. */
  readonly digestHash: DigestHash;
  /** The modules of `authProvider.N`, wrapped so that they do not throw. Default: none. */
  readonly authProviders?: readonly AuthProvider[];
}

/** Returns the schemes that a configuration enables (`ProviderRegistry.java`). */
export function createSchemes(
  { access, digestAuth }: Pick<ReplicaConfig, 'access' | 'digestAuth'>,
  host: SchemeHost,
): Schemes {
  const schemes = new Map<string, Scheme>([['ip', ipScheme]]);
  if (digestAuth.enabled) schemes.set('digest', digestScheme(digestAuth, host.digestHash));
  if (access.x509Enabled) schemes.set('x509', x509Scheme(access));
  if (access.saslEnabled) schemes.set('sasl', saslScheme(access));
  if (access.ensembleNames !== null) schemes.set('ensemble', ensembleScheme(access.ensembleNames));
  for (const provider of host.authProviders ?? []) {
    schemes.set(provider.scheme, providerScheme(provider));
  }
  return schemes;
}

/** The names that a provider must not have. */
export const builtInSchemes: readonly string[] = [
  'auth',
  'digest',
  'ensemble',
  'ip',
  'sasl',
  'super',
  'world',
  'x509',
];

const ipScheme: Scheme = {
  isProved: false,
  isSlow: true,
  matches: addressMatches,
  // Every connection has its address as an identity already.
  authenticate: () => [],
  isValid: isValidAddressExpression,
};

/** The TLS handshake proves the id. An auth request only confirms that there is one. */
function x509Scheme({ x509Superuser }: AccessConfig): Scheme {
  return {
    isProved: true,
    superusers: x509Superuser === null ? [] : [x509Superuser],
    authenticate(_credentials, { authIds }) {
      const hasCertificate = authIds.some(({ scheme }) => scheme === 'x509');
      return hasCertificate ? [] : { reason: 'the client has presented no certificate' };
    },
    isValid: isDistinguishedName,
  };
}

/** The user `super` matches every entry of this scheme, but is no superuser. */
function saslScheme({ saslSuperusers, anySaslUserId }: AccessConfig): Scheme {
  return {
    isProved: true,
    superusers: saslSuperusers,
    matches: (id, aclId) => id === aclId || id === 'super' || aclId === anySaslUserId,
    authenticate: () => ({ reason: 'the scheme sasl needs a SASL exchange, not an auth request' }),
    isValid: (aclId) => !aclId.includes('@') || kerberosPrincipal.test(aclId),
  };
}

/** `name@realm` or `name/host@realm`. */
const kerberosPrincipal = /^[^/@]*(?:\/[^/@]*)?@[^/@]*$/;

/** Keeps clients from using the wrong ensemble by mistake. It grants no identity. */
function ensembleScheme(names: readonly string[]): Scheme {
  return {
    isProved: false,
    matches: () => false,
    authenticate(credentials) {
      if (names.length === 0 || credentials === null || credentials.length === 0) return [];
      if (names.includes(new TextDecoder('utf-8').decode(credentials))) return [];
      const reason = `the client expects another ensemble; ensembleAuthName is ${names.join(',')}`;
      return { reason, isSilent: true };
    },
    isValid: () => false,
  };
}

function providerScheme(provider: AuthProvider): Scheme {
  const refusal = { reason: `the provider of ${provider.scheme} has refused the credentials` };
  return {
    isProved: true,
    isSlow: true,
    matches: (id, aclId) => provider.matches(id, aclId),
    authenticate: (credentials, client) =>
      provider.authenticate(credentials ?? new Uint8Array(0), client) ?? refusal,
    isValid: (aclId) => provider.isValid(aclId),
  };
}
