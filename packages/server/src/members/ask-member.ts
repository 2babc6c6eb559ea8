import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { connect } from 'node:net';
import { callbackify } from 'node:util';
import { adminLimits } from '../admin/base/limits.ts';
import type { Endpoint } from './member-places.ts';

/** The answer of another member. */
export interface MemberAnswer {
  readonly text: string;
  /** The IP address and the port that have answered. */
  readonly from: Endpoint;
}

/** Options of `askMember`. */
export interface AskOptions {
  /** Time for the whole exchange, ms. Default: one second. */
  readonly timeoutMs?: number;
  /** Default: one megabyte. */
  readonly bytesMax?: number;
}

/**
 * Sends a request, usually a four-letter word, and reads until the member closes the connection.
 *
 * @returns null if the member cannot be reached, or its answer is too late or too long
 */
export function askMember(
  { host, port }: Endpoint,
  request: string,
  options: AskOptions = {},
): Promise<MemberAnswer | null> {
  const { timeoutMs = adminLimits.memberTimeoutMs, bytesMax = adminLimits.memberAnswerBytesMax } =
    options;
  return new Promise((resolve) => {
    const socket = connect({
      host,
      port,
      lookup: callbackify(sharedLookup),
      autoSelectFamily: true,
    });
    const finish = (answer: MemberAnswer | null): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(answer);
    };
    const timer = setTimeout(finish, timeoutMs, null);
    socket.on('error', () => finish(null));
    socket.on('connect', () => {
      const from = { host: socket.remoteAddress ?? host, port };
      const chunks: Buffer[] = [];
      socket.on('data', (chunk: Buffer) => {
        chunks.push(chunk);
        if (socket.bytesRead > bytesMax) finish(null);
      });
      socket.on('end', () => finish({ text: Buffer.concat(chunks).toString(), from }));
      socket.write(request);
    });
  });
}

/** Whether a member has refused a word that is not in its `4lw.commands.whitelist`. */
export function isRefusal(text: string): boolean {
  return /^\w{4} is not executed because/.test(text);
}

/** The running lookups by host: at most one for each member. */
const lookups = new Map<string, Promise<LookupAddress[]>>();

/**
 * Resolves a host once at a time. A lookup cannot be cancelled, so with a silent name server they
 * would pile up in front of those that an election needs.
 */
function sharedLookup(host: string, _options: unknown): Promise<LookupAddress[]> {
  const running =
    lookups.get(host) ?? lookup(host, { all: true }).finally(() => lookups.delete(host));
  lookups.set(host, running);
  return running;
}
