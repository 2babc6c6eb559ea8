import type { ServerResponse } from 'node:http';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Api } from './api.ts';
import { responseEnd } from './response-end.ts';

/**
 * Limits the total size of the large bodies, and of the large responses, that are in transit.
 *
 * The limit of the heap is no substitute: buffers do not count, and a full heap ends the thread
 * with all its requests and probes.
 */
export function limitMemory(app: Api): void {
  const bodies = new ByteBudget('requests');
  const responses = new ByteBudget('responses');
  app.addHook('preParsing', ({ headers, routeOptions: { bodyLimit } }, reply, _body, done) => {
    const isChunked = headers['transfer-encoding'] !== undefined;
    const bytes = isChunked ? bodyLimit : Number(headers['content-length'] ?? 0);
    done(bodies.reserve(Math.min(bytes, bodyLimit), reply.raw));
  });
  app.addHook('onSend', ({ method }, reply, payload, done) => {
    // A text would stay in the heap until the visitor has read it.
    const body = typeof payload === 'string' ? Buffer.from(payload) : payload;
    // The response to a write cannot be refused, because the write has happened.
    const isRead = method === 'GET' && reply.statusCode === 200;
    const refusal = isRead && Buffer.isBuffer(body) && responses.reserve(body.length, reply.raw);
    if (refusal) done(refusal);
    else done(null, body);
  });
}

class ByteBudget {
  readonly #kind: string;
  #bytes = 0;

  constructor(kind: string) {
    this.#kind = kind;
  }

  /** Counts bytes until the end of a response, or returns a refusal. */
  reserve(bytes: number, response: ServerResponse): ApiError | null {
    if (bytes <= adminLimits.uncountedBytesMax) return null;
    if (this.#bytes >= adminLimits.transitBytesMax) {
      const message = `Too many large ${this.#kind} are in transit.`;
      return new ApiError('THROTTLEDOP', message, 'Try again when one has ended.');
    }
    this.#bytes += bytes;
    void responseEnd(response).then(() => {
      this.#bytes -= bytes;
    });
    return null;
  }
}
