import { parseNameRules, Secret } from '@meerkat/protocol';
import { ValueError } from '../settings/configuration-error.ts';
import { type ConfigurationKey, ignored, supported } from '../values/configuration-key.ts';
import {
  lenientBoolean,
  path,
  type Reader,
  strictBoolean,
  text,
  unlessEmpty,
} from '../values/readers.ts';

/** Java reads a misspelt `true` as false, which would leave the server open. */
const protection = unlessEmpty(strictBoolean);

const schemeList: Reader<string[]> = {
  type: 'list of schemes',
  read: (value) => value.split(/[\s,]+/).filter((scheme) => scheme !== ''),
};

const nameRules: Reader<string> = {
  type: 'rules',
  read(value) {
    try {
      parseNameRules(value);
      return value;
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      throw new ValueError(`is invalid: ${error.message}; see docs/reference/security.md#use-sasl`);
    }
  },
};

/** SASL on the client port, and mandatory authentication. */
export const saslKeys: readonly ConfigurationKey[] = [
  supported(
    'java.security.auth.login.config',
    unlessEmpty(path),
    null,
    'the JAAS file with the users or the Kerberos keytab; enables [SASL](security.md#use-sasl)',
    (draft, value) => {
      draft.server.sasl.jaasFile = value;
      draft.server.replica.access.saslEnabled = true;
    },
  ),
  supported(
    'sasl.serverconfig',
    text,
    'Server',
    'the section of the JAAS file for the client port',
    'server.sasl.section',
  ),
  supported(
    'SASLAuthenticationProvider.superPassword',
    unlessEmpty(text),
    null,
    'DIGEST-MD5 password of the user `super`, who passes all ACLs of the scheme sasl',
    (draft, value) => {
      draft.server.sasl.superPassword = new Secret(value);
    },
  ),
  supported(
    'allowSaslFailedClients',
    lenientBoolean,
    'false',
    'a client whose SASL fails stays connected without the identity, unless SASL is required',
    'server.replica.access.allowSaslFailedClients',
  ),
  supported(
    'fips-mode',
    protection,
    'false',
    'refuses a JAAS file that needs DIGEST-MD5',
    'server.sasl.fipsMode',
  ),
  supported(
    'java.security.krb5.conf',
    unlessEmpty(path),
    null,
    'the Kerberos configuration, instead of `KRB5_CONFIG` or /etc/krb5.conf',
    'server.sasl.kerberosConfig',
  ),
  supported(
    'security.auth_to_local',
    nameRules,
    'DEFAULT',
    'turns Kerberos principals into short names; a principal without a rule stays whole',
    'server.sasl.nameRules',
  ),
  supported(
    'kerberos.removeHostFromPrincipal',
    lenientBoolean,
    'false',
    'the id of a principal has no host',
    'server.sasl.removeHost',
  ),
  supported(
    'kerberos.removeRealmFromPrincipal',
    lenientBoolean,
    'false',
    'the id of a principal has no realm',
    'server.sasl.removeRealm',
  ),
  supported(
    'enforce.auth.enabled',
    protection,
    'false',
    'clients must sign in with one of `enforce.auth.schemes`',
    'enforcement.isEnabled',
  ),
  supported(
    'enforce.auth.schemes',
    schemeList,
    null,
    'the schemes for `enforce.auth.enabled`, such as `sasl,x509`',
    'enforcement.schemes',
  ),
  supported(
    'sessionRequireClientSASLAuth',
    protection,
    'false',
    'clients must sign in with SASL; overrides `enforce.auth.*`',
    'enforcement.requiresSasl',
  ),
  supported(
    'requireClientAuthScheme',
    unlessEmpty(schemeList),
    null,
    "clients must sign in with this scheme, unless the keys above are on; Java's server ignores it",
    (draft, value, warn) => {
      draft.enforcement.olderSchemes = value;
      warn(
        "is enforced, although Java's server ignores it; remove it if some clients do not sign in, or else use enforce.auth.*",
      );
    },
  ),
  ...ignored('tickets are requested from the keytab when they are needed', {
    'kerberos.minReLoginTimeMs': '60000',
    'kerberos.shutdownTimeoutMs': '5000',
    jaasLoginRenew: null,
  }),
  ...ignored('the Kerberos setup is always checked at the start', { requireKerberosConfig: null }),
];
