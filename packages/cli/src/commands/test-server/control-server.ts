import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestEnsemble } from '@meerkat/testing';
import { type ControlBody, ControlError, requireVerb, runVerb, statusOf } from './control-verbs.ts';

/** The largest request body that is accepted. */
const bodyBytesMax = 64 * 1024;

/**
 * The HTTP server that controls a test server, on 127.0.0.1. Requests and replies are JSON objects.
 * `GET /status` returns the status, `POST` of a verb changes the ensemble and returns the status,
 * `POST /stop` stops the test server. Errors are `{"error": "Cannot …"}`.
 *
 * The verbs are in `control-verbs.ts`. Requests that a web page may have sent are rejected.
 */
export class ControlServer {
  readonly #ensemble: TestEnsemble;
  readonly #onStop: () => void;
  readonly #server: Server;

  constructor(ensemble: TestEnsemble, onStop: () => void) {
    this.#ensemble = ensemble;
    this.#onStop = onStop;
    this.#server = createServer((request, response) => {
      void this.#answer(request, response);
    });
  }

  /** Opens a port; 0 lets the system choose one. Returns its number. */
  listen(port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(port, '127.0.0.1', () =>
        resolve((this.#server.address() as AddressInfo).port),
      );
    });
  }

  /** Closes the port and every connection. */
  close(): Promise<void> {
    return new Promise((resolve) => {
      this.#server.close(() => resolve());
      this.#server.closeAllConnections();
    });
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = pathOf(request);
    try {
      rejectBrowserRequests(request);
      checkMethod(request, path, response);
      const body = request.method === 'POST' ? await readBody(request) : {};
      if (path === '/stop') {
        // The process exits after the reply.
        response.once('close', () => this.#onStop());
        response.setHeader('Connection', 'close');
      } else if (path !== '/status') {
        await runVerb(this.#ensemble, path, body);
      }
      send(response, 200, statusOf(this.#ensemble));
    } catch (error) {
      // The connection has ended inside the body, so there is no client to answer.
      if (error === request.errored) return;
      if (!(error instanceof ControlError)) throw error;
      // The rest of the request is not read.
      if (!request.complete) response.setHeader('Connection', 'close');
      send(response, error.status, { error: error.message });
    }
  }
}

/** A target that is no URL is returned as it is, and is then an unknown path. */
function pathOf({ url = '/' }: IncomingMessage): string {
  const base = 'http://127.0.0.1';
  return URL.canParse(url, base) ? new URL(url, base).pathname : url;
}

/** Browsers send the origin of the page and the host name that was looked up. */
function rejectBrowserRequests(request: IncomingMessage): void {
  const { host, origin } = request.headers;
  const isLocal = host === undefined || /^(127\.0\.0\.1|localhost)(:\d+)?$/.test(host);
  if (isLocal && origin === undefined) return;
  const header = origin === undefined ? `Host: ${host}` : `Origin: ${origin}`;
  throw new ControlError(
    403,
    `Cannot accept a request with the header ${header}: web pages may not control a test server`,
  );
}

function checkMethod(request: IncomingMessage, path: string, response: ServerResponse): void {
  if (path !== '/status' && path !== '/stop') requireVerb(path);
  const method = path === '/status' ? 'GET' : 'POST';
  if (request.method === method) return;
  response.setHeader('Allow', method);
  throw new ControlError(405, `Cannot ${request.method} ${path}: use ${method}`);
}

/** Parses the body as JSON, independent of its content type. An empty body is an empty object. */
async function readBody(request: IncomingMessage): Promise<ControlBody> {
  const pieces: Buffer[] = [];
  let bytes = 0;
  for await (const piece of request as AsyncIterable<Buffer>) {
    bytes += piece.length;
    if (bytes > bodyBytesMax) {
      throw new ControlError(
        413,
        `Cannot read the request: the body has more than ${bodyBytesMax} bytes`,
      );
    }
    pieces.push(piece);
  }
  const text = Buffer.concat(pieces).toString();
  if (text.trim() === '') return {};
  const body = parse(text);
  if (typeof body === 'object' && body !== null && !Array.isArray(body)) return body as ControlBody;
  throw new ControlError(400, 'Cannot read the request: the body must be a JSON object');
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new ControlError(
      400,
      `Cannot read the request: the body is not JSON (${(error as Error).message})`,
    );
  }
}

function send(response: ServerResponse, status: number, body: unknown): void {
  const text = `${JSON.stringify(body)}\n`;
  response.writeHead(status, {
    'Content-Type': 'application/json',
    'Content-Length': Buffer.byteLength(text),
  });
  response.end(text);
}
