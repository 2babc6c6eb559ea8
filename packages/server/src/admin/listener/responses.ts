/** The responses that need no route, and the headers of all responses. */
import { type ServerResponse, STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import { proxyHeaderReason } from '../../base/proxy-header.ts';
import type { AdminLog } from '../base/admin-log.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { sendRefusalPage, wantsPage } from './refusal-page.ts';

const contentSecurityPolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "font-src 'self'",
  "connect-src 'self'",
  "img-src 'self' data:",
  "frame-ancestors 'none'",
  "base-uri 'none'",
  "form-action 'none'",
  "require-trusted-types-for 'script'",
].join('; ');

const commonHeaders = Object.entries({
  'Content-Security-Policy': contentSecurityPolicy,
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'no-referrer',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Cache-Control': 'no-store',
});

/** The content type of JSON. */
export const jsonType = 'application/json; charset=utf-8';

/** Sets the headers that restrict browsers. */
export function setCommonHeaders(response: ServerResponse, isSecure: boolean): void {
  for (const [name, value] of commonHeaders) response.setHeader(name, value);
  // One day, as in Java.
  if (isSecure) response.setHeader('Strict-Transport-Security', 'max-age=86400');
}

/** Tells the visitor when to try again, if the failure is temporary. */
export function setRetryAfter(response: ServerResponse, status: number): void {
  if (status === 429 || status === 503) response.setHeader('Retry-After', 1);
}

/** Sends a whole response. */
export function sendJson(response: ServerResponse, status: number, body: object): void {
  setRetryAfter(response, status);
  response.statusCode = status;
  response.setHeader('Content-Type', jsonType).end(`${JSON.stringify(body)}\n`);
}

/** Sends an error and closes the connection. A browser that wants the console gets a page. */
export function sendError(response: ServerResponse, error: ApiError): void {
  if (wantsPage(response.req)) return sendRefusalPage(response, error);
  sendJson(response.setHeader('Connection', 'close'), error.status, error);
}

/** Like `sendError`, for a connection without a complete request. */
export function refuse(socket: Duplex, error: ApiError): void {
  if (!socket.writable) return;
  const body = `${JSON.stringify(error)}\n`;
  const head = [
    `HTTP/1.1 ${error.status} ${STATUS_CODES[error.status]}`,
    ...commonHeaders.map(([name, value]) => `${name}: ${value}`),
    `Content-Type: ${jsonType}`,
    `Content-Length: ${Buffer.byteLength(body)}`,
    'Connection: close',
  ];
  socket.write(`${head.join('\r\n')}\r\n\r\n${body}`);
  endGently(socket);
}

/** Refuses a connection that has begun with the PROXY protocol. Its client may get no answer. */
export function refuseProxyHeader(
  socket: Duplex,
  address: string | undefined,
  log: AdminLog,
): void {
  log.warn(`connection to an HTTP port refused: ${proxyHeaderReason}`, { address });
  const message = 'The request begins with a header of the PROXY protocol.';
  refuse(socket, new ApiError('BADARGUMENTS', message, 'Turn it off in the load balancer.'));
}

/** Answers an error of Node's HTTP parser. */
export function refuseMalformed(socket: Duplex, { code }: NodeJS.ErrnoException): void {
  const { headersTimeoutMs, headerBytesMax } = adminLimits;
  if (code === 'ERR_HTTP_REQUEST_TIMEOUT') {
    refuse(socket, tooSlow('headers', headersTimeoutMs));
  } else if (code === 'HPE_HEADER_OVERFLOW') {
    const message = `URL and headers are longer than ${headerBytesMax} bytes.`;
    const hint = 'Shorten the URL, or delete the cookies of this host.';
    refuse(socket, new ApiError('TOOLARGE', message, hint, { status: 431 }));
  } else {
    const hint = 'This is the admin port. Clients of ZooKeeper connect to clientPort.';
    refuse(socket, new ApiError('BADARGUMENTS', 'The request is not valid HTTP/1.1.', hint));
  }
}

/** The error for a request that is incomplete after its time. */
export function tooSlow(part: 'headers' | 'body', timeoutMs: number): ApiError {
  return new ApiError(
    'TOOSLOW',
    `The ${part} of the request did not arrive within ${timeoutMs} ms.`,
    'Check the network, and try again.',
  );
}

/**
 * Closes a connection when the peer has had time to read. Closing at once would reset it if the
 * peer is still sending, and the peer would lose the response.
 */
export function endGently(socket: Duplex): void {
  const timer = setTimeout(() => socket.destroy(), adminLimits.lingerMs);
  socket.once('close', () => clearTimeout(timer)).end();
}
