/** The schemes x509, sasl and ensemble, and the identities that clients must have. */
export interface AccessConfig {
  /** Whether the scheme x509 exists: clients can use TLS, or `authProvider.N` names it. */
  readonly x509Enabled: boolean;
  /** The subject that passes every ACL; null for none. `X509AuthenticationProvider.superUser`. */
  readonly x509Superuser: string | null;
  /** The scheme whose provider has to accept each client with a certificate. `ssl.authProvider`. */
  readonly certificateScheme: string;
  /** Whether the scheme sasl exists: JAAS is set up, or `authProvider.N` names it. */
  readonly saslEnabled: boolean;
  /** The SASL ids that pass every ACL. `superUser`, `superUser.N`. */
  readonly saslSuperusers: readonly string[];
  /** The id in ACLs that stands for every SASL user; null for none. `letAnySaslUserDoX`. */
  readonly anySaslUserId: string | null;
  /**
   * The names of this ensemble. An empty list accepts every name; with null, the scheme ensemble
   * does not exist. `ensembleAuthName`.
   */
  readonly ensembleNames: readonly string[] | null;
  /** A client needs an identity of one of these schemes, if there are any. `enforce.auth.*`. */
  readonly requiredSchemes: readonly string[];
  /**
   * Whether they come from `requireClientAuthScheme`. Java ignores that key, so clients of such a
   * server expect the usual error after a wrong password.
   */
  readonly isRequiredByOlderKey?: boolean;
  /** Whether a client whose SASL fails stays connected. `allowSaslFailedClients`. */
  readonly allowSaslFailedClients: boolean;
  /**
   * Whether users are protected from each other beyond ZooKeeper's ACLs: see `Reservations` and
   * `Permissions.isPrivate`. It has no key: a server sets it if its users are those of `meerkat
   * init`.
   */
  readonly isolatesUsers: boolean;
}

/** None of the three schemes exists by default. */
export const defaultAccessConfig: AccessConfig = {
  x509Enabled: false,
  x509Superuser: null,
  certificateScheme: 'x509',
  saslEnabled: false,
  saslSuperusers: [],
  anySaslUserId: null,
  ensembleNames: null,
  requiredSchemes: [],
  isRequiredByOlderKey: false,
  allowSaslFailedClients: false,
  isolatesUsers: false,
};
