import type { ConnectionOptions } from 'node:tls';
import { passwordBytes, writePublicPassword } from '@meerkat/engine';
import { ConnectionClosedError, RawConnection } from '../wire.ts';

/** Whether a server resumes a session with the password that follows from its id. */
export async function takesSession(
  port: number,
  id: bigint,
  tls?: ConnectionOptions,
): Promise<boolean> {
  const [sessionIdHi, sessionIdLo] = [id >> 32n, id].map((half) =>
    Number(BigInt.asIntN(32, half)),
  ) as [number, number];
  const passwd = new Uint8Array(passwordBytes);
  writePublicPassword(sessionIdHi, sessionIdLo, passwd, 0);
  const connection = await RawConnection.open(port, tls);
  try {
    const { timeOut } = await connection.handshake({
      session: { sessionIdHi, sessionIdLo, passwd },
    });
    return timeOut > 0;
  } catch (error) {
    if (error instanceof ConnectionClosedError) return false;
    throw error;
  } finally {
    connection.destroy();
  }
}
