/** The two sides of SASL between members (`SaslQuorumAuthServer`, `SaslQuorumAuthLearner`). */

import {
  decodeQuorumAuthHeader,
  encodeQuorumAuth,
  errorText,
  QuorumAuthStatus,
  quorumAuthHeaderBytes,
  type SaslClientStep,
  type SaslServerStep,
} from '@meerkat/protocol';
import type { SaslMechanism } from '@meerkat/security/sasl';
import { serverLimits } from '../../base/limits.ts';
import type { PeerHandshake } from './peer-handshake.ts';

/**
 * Authenticates a peer that has dialled this server, and closes the mechanism.
 *
 * @returns its user name or principal
 * @throws Error with the reason of a failure
 */
export async function acceptSasl(
  handshake: PeerHandshake,
  mechanism: SaslMechanism<SaslServerStep>,
): Promise<string> {
  try {
    for (;;) {
      const packet = await readPacket(handshake);
      const { token, user } = await handshake.wait(mechanism.step(packet.token));
      const status = user === null ? QuorumAuthStatus.inProgress : QuorumAuthStatus.success;
      handshake.write(encodeQuorumAuth(status, token));
      if (user !== null) return user;
    }
  } catch (error) {
    handshake.write(encodeQuorumAuth(QuorumAuthStatus.error, noToken));
    throw saslFailure(error);
  } finally {
    mechanism.close();
  }
}

/**
 * Authenticates this server to a peer that it has dialled, and closes the mechanism. The peer has
 * to prove itself too: its status alone counts for nothing.
 *
 * @throws Error with the reason of a failure
 */
export async function initiateSasl(
  handshake: PeerHandshake,
  mechanism: SaslMechanism<SaslClientStep>,
): Promise<void> {
  try {
    let step = await handshake.wait(mechanism.step(noToken));
    for (;;) {
      handshake.write(encodeQuorumAuth(QuorumAuthStatus.inProgress, step.token));
      const { status, token } = await readPacket(handshake);
      if (status === QuorumAuthStatus.error) {
        throw new Error(
          'it has refused the credentials of this server; compare the JAAS files of both',
        );
      }
      const isLast = status === QuorumAuthStatus.success;
      if (!step.isComplete) step = await handshake.wait(mechanism.step(token));
      else if (!isLast) throw new Error('it has sent more tokens than the mechanism has');
      if (isLast) break;
    }
    if (!step.isComplete) throw new Error('it has not proved its own identity');
  } catch (error) {
    throw saslFailure(error);
  } finally {
    mechanism.close();
  }
}

async function readPacket(
  handshake: PeerHandshake,
): Promise<{ status: QuorumAuthStatus; token: Uint8Array }> {
  const header = decodeQuorumAuthHeader(await handshake.read(quorumAuthHeaderBytes));
  if (header === null) {
    throw new Error('it has sent no SASL packet; set quorum.auth.enableSasl=true on all members');
  }
  if (header.tokenBytes > serverLimits.peerTokenBytesMax) {
    throw new Error(`it announces a token of ${header.tokenBytes} bytes`);
  }
  return { status: header.status, token: await handshake.read(header.tokenBytes) };
}

function saslFailure(cause: unknown): Error {
  return new Error(`SASL failed: ${errorText(cause)}`);
}

const noToken = new Uint8Array(0);
