import * as http from 'node:http';
import * as https from 'node:https';
import { buffer } from 'node:stream/consumers';

/** Sends a request on a connection of its own. Unlike `fetch`, it adds and forbids no headers. */
export async function request(url: string, options: RequestOptions = {}): Promise<HttpResponse> {
  const { json, body = JSON.stringify(json), ...rest } = options;
  const type = json === undefined ? {} : { 'content-type': 'application/json' };
  const headers = { ...type, ...options.headers };
  const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
    (url.startsWith('https:') ? https : http)
      .request(url, { agent: false, ...rest, headers }, resolve)
      .on('error', reject)
      .end(body);
  });
  const bytes = await buffer(response);
  const text = bytes.toString();
  return {
    status: response.statusCode ?? 0,
    headers: response.headers,
    bytes,
    text,
    json: <Body>() => JSON.parse(text) as Body,
  };
}

/** Node's options, like `method` and `localAddress`, and a body. */
export interface RequestOptions extends https.RequestOptions {
  readonly headers?: http.OutgoingHttpHeaders;
  readonly body?: string | Uint8Array;
  /** A body that is sent as JSON, with its content type. */
  readonly json?: unknown;
}

/** A complete response. */
export interface HttpResponse {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly bytes: Buffer;
  readonly text: string;
  json<Body = Record<string, unknown>>(): Body;
}
