import { wordLimits } from '../base/limits.ts';
import type { HostAndPort } from './bench-options.ts';
import type { Dial } from './load-socket.ts';

/**
 * Sends a four-letter word, with or without TLS, and returns the answer.
 *
 * @throws Error when the connection fails, or the answer is too late or too long
 */
export function askWord(dial: Dial, server: HostAndPort, word: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const buffer = Buffer.alloc(4096);
    let answer = '';
    const socket = dial(server, {
      buffer,
      callback(count) {
        answer += buffer.toString('latin1', 0, count);
        if (answer.length > wordLimits.answerBytesMax) fail('the answer is too long');
        return true;
      },
    });
    const fail = (reason: string) => void socket.destroy(new Error(reason));
    const timer = setTimeout(fail, wordLimits.timeoutMs, 'there is no answer');
    socket.on('error', reject).on('close', () => {
      clearTimeout(timer);
      resolve(answer);
    });
    socket.resume().write(word);
  });
}
