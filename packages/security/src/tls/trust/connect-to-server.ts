import { isIP, type OnReadOpts } from 'node:net';
import { connect, type SecureContext, type TLSSocket } from 'node:tls';
import type { Refusal } from './path-rules.ts';
import type { Trust } from './trust.ts';

/** A server, and the name that it has to prove. */
export interface ServerTarget {
  /** The name or address to dial. */
  readonly host: string;
  readonly port: number;
  /** The expected name or address in the certificate. */
  readonly name: string;
  /** False admits a valid certificate for any name. */
  readonly verifiesName: boolean;
  readonly onread?: OnReadOpts | undefined;
}

/**
 * Connects as a client. If the server is refused, the socket is destroyed with an error that has
 * the code and the reason, before any written byte is sent. Listeners of `secureConnect` still run
 * then.
 *
 * @param secureContext from `trust.createContext`
 */
export function connectToServer(
  target: ServerTarget,
  trust: Trust,
  secureContext: SecureContext,
): TLSSocket {
  const { host, port, name, onread } = target;
  const options = { host, port, onread, secureContext };
  const socket = connect({
    ...options,
    // SNI does not allow addresses.
    servername: isIP(name) === 0 ? name : '',
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  });
  // Node emits this event in the same call in which it would refuse a server itself.
  return socket.setNoDelay(true).once('secureConnect', () => {
    const refusal = checkServer(socket, trust, target);
    if (refusal === null) return;
    const error = new Error(`the server is refused: ${refusal.reason}`);
    socket.destroy(Object.assign(error, { code: refusal.code }));
  });
}

function checkServer(socket: TLSSocket, trust: Trust, target: ServerTarget): Refusal | null {
  const { certificate, refusal } = trust.verify(socket, 'server');
  if (refusal !== null || !target.verifiesName) return refusal;
  if (certificate?.hasHost(target.name)) return null;
  return {
    code: 'ERR_TLS_CERT_ALTNAME_INVALID',
    reason: `its certificate ${certificate?.describe()} lacks ${target.name}`,
  };
}
