import { constants } from 'node:crypto';
import type { SecureContextOptions } from 'node:tls';
import { TlsSettingError, type TlsSettings, type TlsVersion } from './base/tls-settings.ts';
import { opensslNames } from './cipher-names.ts';

/**
 * Translates versions and cipher suites to options of Node. As in Java, a version is disabled if
 * none of the configured suites belongs to it.
 *
 * @throws TlsSettingError when no version is left
 */
export function protocolOptions(
  settings: TlsSettings,
  warn: (message: string) => void,
): SecureContextOptions {
  const key = `${settings.prefix}ciphersuites`;
  const wanted = settings.cipherSuites ?? defaultSuites;
  const known = wanted.filter((name) => opensslNames.has(name));
  const enabled = allVersions.filter(
    (version) => settings.enabledProtocols?.includes(version) ?? version <= settings.protocol,
  );
  const [minVersion, newer] = enabled.filter((version) =>
    known.some((name) => versionOf(name) === version),
  );
  if (minVersion === undefined) {
    const example = defaultSuites.find((name) => enabled.includes(versionOf(name)));
    throw new TlsSettingError(
      `${key} has no supported suite for ${enabled.join(' or ')}; use IANA names such as ${example}, or remove the key`,
    );
  }
  const unknown = wanted.filter((name) => !opensslNames.has(name));
  if (unknown.length > 0)
    warn(`${key} has unknown or weak suites, which are not used: ${unknown.join(', ')}`);
  return {
    minVersion,
    maxVersion: newer ?? minVersion,
    ciphers: known.map((name) => opensslNames.get(name)).join(':'),
    honorCipherOrder: true,
    dhparam: 'auto',
    ecdhCurve: keyExchangeGroups(),
    // A resumed session would skip the checks for expired and revoked certificates. Without a
    // context id, a client that tries to resume would fail instead of making a full handshake.
    secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
    sessionIdContext: 'meerkat',
  };
}

const allVersions: readonly TlsVersion[] = ['TLSv1.2', 'TLSv1.3'];

/** Suites with forward secrecy and authenticated encryption. */
const defaultSuites = [...opensslNames.keys()].filter((name) =>
  /^TLS_(ECDHE_\w+_WITH_)?(AES_\d+_GCM|CHACHA20)/.test(name),
);

function versionOf(suite: string): TlsVersion {
  return suite.includes('_WITH_') ? 'TLSv1.2' : 'TLSv1.3';
}

/**
 * OpenSSL's default includes finite-field groups of up to 8,192 bits, with which any client could
 * make each handshake many times as expensive (CVE-2002-20001).
 */
function keyExchangeGroups(): string {
  const [major = 0, minor = 0] = process.versions.openssl.split('.').map(Number);
  const hasMlKem = major > 3 || (major === 3 && minor >= 5);
  return `${hasMlKem ? 'X25519MLKEM768:' : ''}X25519:P-256:P-384:P-521`;
}
