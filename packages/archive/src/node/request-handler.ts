import { once } from 'node:events';
import { type ClientRequest, STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import { NodeHttpHandler, type NodeHttpHandlerOptions } from '@smithy/node-http-handler';
import { HttpProxyAgent } from 'http-proxy-agent';
import { HttpsProxyAgent } from 'https-proxy-agent';
import { ProxyError, proxyFor } from './proxy-variables.ts';

/** Sends each request of the SDK directly, or through the proxy that the variables name for it. */
export class RequestHandler extends NodeHttpHandler {
  readonly #silenceMsMax: number;
  /** By the URL of their proxy. */
  readonly #handlers = new Map<string, NodeHttpHandler>();

  /** @param silenceMsMax an attempt fails when its connection is idle for this time */
  constructor(silenceMsMax: number) {
    super(timeoutsOf(silenceMsMax));
    this.#silenceMsMax = silenceMsMax;
  }

  override async handle(
    ...[request, options]: Parameters<NodeHttpHandler['handle']>
  ): ReturnType<NodeHttpHandler['handle']> {
    const proxy = proxyFor(request, process.env);
    if (proxy === undefined) return super.handle(request, options);
    try {
      return await this.#handlerOf(proxy).handle(request, options);
    } catch (cause) {
      // The SDK decides by these fields whether it repeats a request.
      const { name, code, $metadata } = cause as Record<string, unknown>;
      const error = new ProxyError(`through the proxy ${proxy.host}`, { cause });
      throw Object.assign(error, { name, code, $metadata });
    }
  }

  #handlerOf(proxy: URL): NodeHttpHandler {
    const handler =
      this.#handlers.get(proxy.href) ??
      new NodeHttpHandler({
        ...timeoutsOf(this.#silenceMsMax),
        httpAgent: new HttpProxyAgent(proxy, { keepAlive: true }),
        httpsAgent: new TunnelAgent(proxy, this.#silenceMsMax),
      });
    this.#handlers.set(proxy.href, handler);
    return handler;
  }
}

function timeoutsOf(silenceMsMax: number): NodeHttpHandlerOptions {
  return { connectionTimeout: silenceMsMax, socketTimeout: silenceMsMax };
}

type TunnelOptions = Parameters<HttpsProxyAgent<string>['connect']>[1];

/**
 * Opens tunnels with CONNECT. On its own, the library waits for a silent proxy forever, passes a
 * refusal off as an answer of the service, and expects the proxy's name in the certificate of an IP
 * address.
 */
class TunnelAgent extends HttpsProxyAgent<string> {
  readonly #silenceMsMax: number;

  constructor(proxy: URL, silenceMsMax: number) {
    super(proxy, { keepAlive: true });
    this.#silenceMsMax = silenceMsMax;
  }

  override async connect(request: ClientRequest, options: TunnelOptions): Promise<Socket> {
    const silence = new AbortController();
    const timer = setTimeout(() => silence.abort(), this.#silenceMsMax);
    let status = 0;
    request.once('proxyConnect', (answer: { statusCode: number }) => (status = answer.statusCode));
    const identity = {
      checkServerIdentity: (_: string, certificate: PeerCertificate) =>
        checkServerIdentity(options.host ?? '', certificate),
    };
    const socket = await new HttpsProxyAgent(this.proxy, { signal: silence.signal })
      .connect(request, { ...options, ...identity })
      .then(async (opened) => {
        // After an abort, the socket's own error comes late.
        opened.on('error', () => {});
        // Node 26 drops a socket with unread bytes, such as those of a handshake that has begun.
        if (status === 200) await once(opened, 'secureConnect', { signal: silence.signal });
        return opened;
      })
      .catch((error: unknown) => {
        if (!silence.signal.aborted) throw error;
        const message = `no answer within ${this.#silenceMsMax} ms`;
        throw Object.assign(new Error(message), { name: 'TimeoutError' });
      })
      .finally(() => clearTimeout(timer));
    if (status === 200) return socket;
    const refusal = new Error(
      `it has answered HTTP ${status} ${STATUS_CODES[status] ?? ''}`.trim(),
    );
    throw Object.assign(refusal, { $metadata: { httpStatusCode: status } });
  }
}
