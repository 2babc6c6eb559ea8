import { connect } from 'node:net';
import { patienceMs } from './until.ts';

/** Timeout of a word that is repeated until it has the expected reply, ms. */
export const pollTimeoutMs = 2_000;

/**
 * Sends a four-letter word and returns the reply, or an empty string when the server closes the
 * connection without one. Rejects when the connection is refused or times out.
 */
export function fourLetterWord(
  port: number,
  word: string,
  timeoutMs: number = patienceMs,
  host = '127.0.0.1',
): Promise<string> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    const socket = connect({ port, host }, () => socket.write(word));
    socket.setTimeout(timeoutMs, () => socket.destroy(new Error(`no answer to ${word}`)));
    socket.on('data', (chunk: Buffer) => chunks.push(chunk));
    socket.once('error', reject);
    socket.once('close', (hadError) => {
      if (!hadError) resolve(Buffer.concat(chunks).toString('utf8'));
    });
  });
}

/** Whether the server at `port` serves requests: its reply to `srvr` has a mode. */
export async function isServing(port: number): Promise<boolean> {
  try {
    return (await fourLetterWord(port, 'srvr', pollTimeoutMs)).includes('Mode:');
  } catch {
    return false;
  }
}
