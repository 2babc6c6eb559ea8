import {
  clientPortService,
  type DigestCredential,
  DigestMd5Client,
  SaslError,
} from '@meerkat/protocol';
import type { ClientPorts, KerberosCredential, Random, SaslMechanism } from '../base/ports.ts';

/** A user and its password for DIGEST-MD5, or Kerberos credentials for GSSAPI. */
export type SaslCredential =
  (DigestCredential & { readonly mechanism?: 'DIGEST-MD5' }) | KerberosCredential;

/** Creates the mechanism for one connection to `host`. */
export function createMechanism(
  credential: SaslCredential,
  host: string,
  ports: ClientPorts,
): SaslMechanism {
  if (credential.mechanism === 'GSSAPI') return ports.kerberos?.(credential, host) ?? noKerberos;
  const digest = new DigestMd5Client(clientPortService, credential, createNonce(ports.random));
  return { step: (token) => new Promise((resolve) => resolve(digest.step(token))), close() {} };
}

const noKerberos: SaslMechanism = {
  step: () => Promise.reject(new SaslError('GSSAPI needs ports with the function kerberos')),
  close() {},
};

function createNonce(random: Random): string {
  const words = [0, 0, 0, 0].map(() => random.below(0x1_0000_0000));
  return words.map((word) => word.toString(16).padStart(8, '0')).join('');
}
