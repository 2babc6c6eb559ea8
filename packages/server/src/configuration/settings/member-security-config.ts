import type { TlsSettings } from '@meerkat/security/tls';
import { defaultTlsSettings } from './tls-defaults.ts';

/** TLS and SASL on the election, quorum and observer master ports. */
export interface MemberSecurityConfig {
  /** Whether this server dials with TLS and requires it of others. */
  readonly sslQuorum: boolean;
  /** Whether it accepts both TLS and plain connections. */
  readonly portUnification: boolean;
  /** `ssl.quorum.*`. */
  readonly tls: TlsSettings;
  /** `ssl.quorum.allowedNames`: hosts, or `*.<domain>`, in lower case. */
  readonly allowedNames: readonly string[];
  /** Whether it answers SASL. */
  readonly enableSasl: boolean;
  /** Whether it uses SASL when it dials. */
  readonly learnerRequireSasl: boolean;
  /** Whether it refuses peers without SASL. */
  readonly serverRequireSasl: boolean;
  /** The section of the JAAS file for accepting. */
  readonly serverSection: string;
  /** The section of the JAAS file for dialling. */
  readonly learnerSection: string;
  /** The Kerberos principal of a dialled member; `_HOST` stands for its host. */
  readonly servicePrincipal: string;
}

/** Creates the settings of a zoo.cfg without these keys. */
export function defaultMemberSecurity(): MemberSecurityConfig {
  return {
    sslQuorum: false,
    portUnification: false,
    tls: defaultTlsSettings('ssl.quorum.'),
    allowedNames: [],
    enableSasl: false,
    learnerRequireSasl: false,
    serverRequireSasl: false,
    serverSection: 'QuorumServer',
    learnerSection: 'QuorumLearner',
    servicePrincipal: 'zkquorum/localhost',
  };
}
