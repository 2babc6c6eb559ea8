import type { Secret } from '@meerkat/protocol';

/** The settings of SASL. */
export interface SaslSettings {
  /** `java.security.auth.login.config`; null without SASL. */
  readonly jaasFile: string | null;
  /** Java's system properties, for `${name}` in that file. */
  readonly properties?: ReadonlyMap<string, Secret>;
  /** The section for the client port. `sasl.serverconfig`. */
  readonly section: string;
  /** `SASLAuthenticationProvider.superPassword`. */
  readonly superPassword: Secret | null;
  /** Whether DIGEST-MD5 is forbidden. `fips-mode`. */
  readonly fipsMode: boolean;
  /** `java.security.krb5.conf`; null for the system's file. */
  readonly kerberosConfig: string | null;
  /** `security.auth_to_local`, with valid syntax. */
  readonly nameRules: string;
  /** `kerberos.removeHostFromPrincipal`. */
  readonly removeHost: boolean;
  /** `kerberos.removeRealmFromPrincipal`. */
  readonly removeRealm: boolean;
}

/** SASL is off by default. */
export const defaultSaslSettings: SaslSettings = {
  jaasFile: null,
  properties: new Map(),
  section: 'Server',
  superPassword: null,
  fipsMode: false,
  kerberosConfig: null,
  nameRules: 'DEFAULT',
  removeHost: false,
  removeRealm: false,
};

/** The keys that require an identity. */
export interface EnforcementKeys {
  /** `sessionRequireClientSASLAuth`. */
  requiresSasl: boolean;
  /** `enforce.auth.enabled`. */
  isEnabled: boolean;
  /** `enforce.auth.schemes`. */
  schemes: string[];
  /** `requireClientAuthScheme`. */
  olderSchemes: string[];
}

/** The schemes of which a client needs one. The first key that is on decides, as in Java. */
export function resolveRequiredSchemes(
  keys: EnforcementKeys,
  fail: (problem: string) => never,
): { requiredSchemes: string[]; isRequiredByOlderKey: boolean } {
  const { requiresSasl, isEnabled, schemes, olderSchemes } = keys;
  if (requiresSasl) return { requiredSchemes: ['sasl'], isRequiredByOlderKey: false };
  if (!isEnabled) {
    return { requiredSchemes: olderSchemes, isRequiredByOlderKey: olderSchemes.length > 0 };
  }
  if (schemes.length > 0) return { requiredSchemes: schemes, isRequiredByOlderKey: false };
  return fail(
    'Cannot start: enforce.auth.enabled is true, but no scheme is listed; add a line like enforce.auth.schemes=sasl',
  );
}
