import { isIP } from 'node:net';
import { invalidValue } from '../settings/configuration-error.ts';
import type { Draft } from '../settings/draft.ts';
import {
  defaultMemberSecurity,
  type MemberSecurityConfig,
} from '../settings/member-security-config.ts';
import { type ConfigurationKey, ignored, supported } from '../values/configuration-key.ts';
import { type Reader, strictBoolean, text } from '../values/readers.ts';
import { fixedKey, separateStoreKeys, tlsKeys } from './tls-keys.ts';

const hostPatterns: Reader<string[]> = {
  type: 'comma-separated list',
  read(value) {
    const names = value.toLowerCase().match(/[^\s,]+/g) ?? [];
    if (names.every((name) => isIP(name) !== 0 || /^(\*\.)?[\w-]+(\.[\w-]+)*$/.test(name)))
      return names;
    throw invalidValue(value, 'host names, addresses or patterns such as *.zk.example');
  },
};

/** TLS and SASL between members. */
export const memberSecurityKeys: readonly ConfigurationKey[] = [
  key(
    'sslQuorum',
    'sslQuorum',
    strictBoolean,
    'dials other members with TLS, and requires it of them',
  ),
  key(
    'portUnification',
    'portUnification',
    strictBoolean,
    'accepts members with and without TLS, for a rolling change',
  ),
  supported(
    'sslQuorumReloadCertFiles',
    strictBoolean,
    'true',
    'uses changed stores without a restart; false by default in ZooKeeper',
    'server.memberSecurity.tls.reload',
  ),
  ...tlsKeys('ssl.quorum.', (draft) => draft.server.memberSecurity.tls),
  ...separateStoreKeys(
    'ssl.quorum.client.keyStore',
    'the key and certificate chain for dialling members, instead of `ssl.quorum.keyStore`',
    'clientKeyStore',
    (draft) => draft.server.memberSecurity.tls,
  ),
  ...separateStoreKeys(
    'ssl.quorum.server.trustStore',
    'the authorities of members that connect, instead of `ssl.quorum.trustStore`',
    'serverTrustStore',
    (draft) => draft.server.memberSecurity.tls,
  ),
  key(
    'ssl.quorum.allowedNames',
    'allowedNames',
    hostPatterns,
    'names that admit servers outside the configuration, such as `*.zk.example`; only in Meerkat',
  ),
  key('quorum.auth.enableSasl', 'enableSasl', strictBoolean, 'answers SASL of other members'),
  key(
    'quorum.auth.learnerRequireSasl',
    'learnerRequireSasl',
    strictBoolean,
    'dials other members with SASL',
  ),
  key(
    'quorum.auth.serverRequireSasl',
    'serverRequireSasl',
    strictBoolean,
    'refuses members without SASL',
  ),
  key(
    'quorum.auth.server.saslLoginContext',
    'serverSection',
    text,
    'section of the JAAS file for accepting members',
  ),
  key(
    'quorum.auth.learner.saslLoginContext',
    'learnerSection',
    text,
    'section of the JAAS file for dialling members',
  ),
  key(
    'quorum.auth.kerberos.servicePrincipal',
    'servicePrincipal',
    text,
    'principal of a dialled member; `_HOST` stands for its host',
  ),
  fixedKey(
    'kerberos.canonicalizeHostNames',
    'false',
    'reverse DNS is never used, so the server.N lines need the hosts of the principals',
  ),
  ...ignored('many guides have these names, but ZooKeeper too reads only `saslLoginContext`', {
    'quorum.auth.server.loginContext': null,
    'quorum.auth.learner.loginContext': null,
  }),
  ...ignored('connections between members need no threads', { 'quorum.cnxn.threads.size': '20' }),
];

function key<Field extends Exclude<keyof MemberSecurityConfig, 'tls'>>(
  name: string,
  field: Field,
  reader: Reader<Draft<MemberSecurityConfig>[Field]>,
  description: string,
): ConfigurationKey {
  const defaultText = String(defaultMemberSecurity()[field]) || null;
  return supported(name, reader, defaultText, description, (draft, value) => {
    draft.server.memberSecurity[field] = value;
  });
}
