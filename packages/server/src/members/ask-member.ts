import { connect, type Socket } from 'node:net';
import { hostNames } from '../ports/host-names.ts';
import { memberLimits } from './limits.ts';
import type { Endpoint } from './member-places.ts';

/** The answer of another member. */
export interface MemberAnswer {
  readonly text: string;
  /** The IP address and the port that have answered. */
  readonly from: Endpoint;
}

/**
 * Sends a request, usually a four-letter word, for the admin server.
 *
 * @returns null if the member cannot be reached, or its answer is too late or too long
 */
export function askMember(
  { host, port }: Endpoint,
  request: string,
  {
    timeoutMs = memberLimits.memberTimeoutMs,
    bytesMax = memberLimits.memberAnswerBytesMax,
  }: Partial<AnswerLimits> = {},
): Promise<MemberAnswer | null> {
  const socket = connect({ host, port, lookup: hostNames.lookup, autoSelectFamily: true });
  const from = { host, port };
  socket.on('connect', () => (from.host = socket.remoteAddress ?? host));
  return exchange(socket, request, { timeoutMs, bytesMax }).then(
    (text) => ({ text, from }),
    () => null,
  );
}

/**
 * Sends a four-letter word for a command, on a new socket with or without TLS.
 *
 * @throws Error when the connection fails, or the answer is too late or too long
 */
export function askWord(socket: Socket, word: string): Promise<string> {
  const { commandWordTimeoutMs: timeoutMs, memberAnswerBytesMax: bytesMax } = memberLimits;
  return exchange(socket, word, { timeoutMs, bytesMax });
}

interface AnswerLimits {
  /** Time for the whole exchange, including the connection. */
  readonly timeoutMs: number;
  readonly bytesMax: number;
}

/** Sends a request, and reads until the member closes the connection. */
async function exchange(socket: Socket, request: string, limits: AnswerLimits): Promise<string> {
  const timer = setTimeout(() => socket.destroy(new Error('there is no answer')), limits.timeoutMs);
  try {
    socket.write(request);
    const chunks: Buffer[] = [];
    let bytes = 0;
    // Every end of this loop destroys the socket.
    for await (const chunk of socket as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > limits.bytesMax) throw new Error('the answer is too long');
      chunks.push(chunk);
    }
    return Buffer.concat(chunks).toString();
  } finally {
    clearTimeout(timer);
  }
}

/** Whether a member has refused a word that is not in its `4lw.commands.whitelist`. */
export function isRefusal(text: string): boolean {
  return /^\w{4} is not executed because/.test(text);
}
