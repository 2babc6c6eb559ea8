import type { Secret } from '@meerkat/protocol';

/** The settings of SASL. */
export interface SaslSettings {
  /** `java.security.auth.login.config`; null without SASL. */
  readonly jaasFile: string | null;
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
): string[] {
  const { requiresSasl, isEnabled, schemes, olderSchemes } = keys;
  if (requiresSasl) return ['sasl'];
  if (!isEnabled) return olderSchemes;
  if (schemes.length > 0) return schemes;
  return fail(
    'Cannot start: enforce.auth.enabled is true, but no scheme is listed; add a line like enforce.auth.schemes=sasl',
  );
}
