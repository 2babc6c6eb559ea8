import { connect, type TcpNetConnectOpts } from 'node:net';

/**
 * Tests whether a TCP port accepts connections.
 *
 * @returns null if it does; otherwise the code of the error, `ETIMEDOUT` for silence
 */
export function dialPort(address: TcpNetConnectOpts, timeoutMs: number): Promise<string | null> {
  return new Promise((resolve) => {
    const socket = connect(address)
      .on('connect', () => finish(null))
      .on('error', (error: NodeJS.ErrnoException) => finish(error.code ?? error.message));
    // After a pause of this process, a timer fires before the socket is polled. Hence two timers.
    let timer = setTimeout(() => {
      timer = setTimeout(() => finish('ETIMEDOUT'), timeoutMs / 2);
    }, timeoutMs / 2);
    const finish = (failure: string | null): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(failure);
    };
  });
}
