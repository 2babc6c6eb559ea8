import { randomBytes } from 'node:crypto';
import {
  DigestMd5Client,
  DigestMd5Server,
  type DigestService,
  type SaslClientStep,
  type SaslServerStep,
} from '@meerkat/protocol';
import type { KerberosTarget } from './gssapi/gss-context.ts';
import { GssapiClient } from './gssapi/gssapi-client.ts';
import { GssapiServer } from './gssapi/gssapi-server.ts';
import type { ClientLogin, ServerLogin } from './jaas/jaas-file.ts';

/** One side of one SASL exchange. */
export interface SaslMechanism<Step> {
  /**
   * Handles a token of the other side. A client starts with an empty one. Steps must not overlap.
   *
   * @throws SaslError when the authentication has failed
   */
  step(token: Uint8Array): Promise<Step>;
  /** Releases native memory. Required after every exchange; allowed during a step. Idempotent. */
  close(): void;
}

/** Starts the server's side of an exchange. `service` is for DIGEST-MD5, `dataDir` for GSSAPI. */
export function createSaslServer(
  login: ServerLogin,
  service: DigestService,
  dataDir?: string,
): SaslMechanism<SaslServerStep> {
  if (login.mechanism === 'GSSAPI') return new GssapiServer(login, dataDir);
  return asMechanism(new DigestMd5Server(service, login.users, createNonce()));
}

/** Starts the client's side of an exchange. `service` is for DIGEST-MD5, `target` for GSSAPI. */
export function createSaslClient(
  login: ClientLogin,
  service: DigestService,
  target: KerberosTarget,
): SaslMechanism<SaslClientStep> {
  if (login.mechanism === 'GSSAPI') return new GssapiClient(login, target);
  const credential = { username: login.username, password: login.password.reveal() };
  return asMechanism(new DigestMd5Client(service, credential, createNonce()));
}

function asMechanism<Step>(digest: { step(token: Uint8Array): Step }): SaslMechanism<Step> {
  return { step: (token) => new Promise((resolve) => resolve(digest.step(token))), close() {} };
}

/** 40 characters, as in Java. */
function createNonce(): string {
  return randomBytes(30).toString('base64');
}
