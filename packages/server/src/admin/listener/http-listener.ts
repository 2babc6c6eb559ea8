import { once } from 'node:events';
import * as http from 'node:http';
import * as net from 'node:net';
import type { Id } from '@meerkat/protocol';
import { BlockedCertificates, blockRemedy } from '../../base/blocked-certificates.ts';
import { hasProxyHeader } from '../../base/proxy-header.ts';
import { plainAddress, withBothFamilies } from '../../base/socket-addresses.ts';
import type { HttpPort } from '../base/admin-settings.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Visitor } from '../base/visitor.ts';
import type { Admin } from '../channel/admin.ts';
import type { ListenResult } from '../channel/server-queries.ts';
import { startBodyDeadline } from './body-deadline.ts';
import { ConnectionLimits } from './connection-limits.ts';
import { probe } from './probes.ts';
import { needsTls, type RequestLink, RequestRules } from './request-rules.ts';
import {
  endGently,
  refuseMalformed,
  refuseProxyHeader,
  sendError,
  sendJson,
  setCommonHeaders,
} from './responses.ts';
import type { TlsGate } from './tls-gate.ts';
import { recordVisitor } from './visitors.ts';

/** A port of the admin thread. Applies limits and rules, answers probes, and routes the rest. */
export class HttpListener {
  readonly #port: HttpPort;
  readonly #admin: Admin;
  readonly #route: http.RequestListener;
  readonly #rules: RequestRules;
  readonly #limits: ConnectionLimits;
  readonly #blocked = new BlockedCertificates();
  readonly #connections = new WeakMap<object, Connection>();
  /** It does not listen itself, because a port can have both plain and encrypted connections. */
  readonly #http: http.Server;
  #tls: TlsGate | null = null;

  constructor(port: HttpPort, admin: Admin, route: http.RequestListener) {
    this.#port = port;
    this.#admin = admin;
    this.#route = route;
    this.#limits = new ConnectionLimits(admin.settings.portDescriptors);
    this.#rules = new RequestRules(port, admin.settings);
    admin.main.on('memberHosts', (hosts) => this.#rules.setMemberHosts(hosts));
    admin.main.on('blockedCertificates', (clients) => this.#blocked.replace(clients));
    const { idleTimeoutMs } = admin.settings;
    this.#http = http.createServer({
      maxHeaderSize: adminLimits.headerBytesMax,
      requestTimeout: 0,
      keepAliveTimeout: idleTimeoutMs,
      connectionsCheckingInterval: adminLimits.headersTimeoutMs / 5,
    });
    this.#http.headersTimeout = adminLimits.headersTimeoutMs;
    // Tools like nc close their side of the connection after the request, and wait for the answer.
    Object.assign(this.#http, { httpAllowHalfOpen: true });
    this.#http.timeout = idleTimeoutMs;
    this.#http.on('request', (request, response) => this.#onRequest(request, response));
    this.#http.on('clientError', (error, socket) => {
      const connection = this.#connections.get(socket);
      const { rawPacket } = error as { rawPacket?: Buffer };
      if (connection?.unanswered !== 0) socket.destroy();
      else if (rawPacket && hasProxyHeader(rawPacket))
        refuseProxyHeader(socket, connection.address, admin.log);
      else refuseMalformed(socket, error);
    });
  }

  /** Opens the port. */
  async listen(): Promise<ListenResult> {
    const { host, port, tls } = this.#port;
    if (tls !== null) {
      const { TlsGate } = await import('./tls-gate.ts');
      this.#tls = await TlsGate.load(tls, this.#admin);
    }
    const options = { noDelay: true, allowHalfOpen: true };
    const server = net.createServer(options, (socket) => this.#onConnection(socket));
    try {
      await once(server.listen(withBothFamilies({ host, port })), 'listening');
    } catch (error) {
      return { errorCode: (error as NodeJS.ErrnoException).code ?? String(error) };
    }
    server.on('error', ({ message }) => {
      this.#admin.log.warn('the admin server cannot accept a connection', { error: message });
    });
    // Starts the checks of `headersTimeout`.
    this.#http.emit('listening');
    return { port: (server.address() as net.AddressInfo).port };
  }

  #onConnection(socket: net.Socket): void {
    socket.on('error', () => socket.destroy());
    const { remoteAddress, remotePort: port } = socket;
    const localAddress = plainAddress(socket.localAddress ?? '');
    if (remoteAddress === undefined || port === undefined) return void socket.destroy();
    const address = plainAddress(remoteAddress);
    const isAdmitted = this.#limits.add(socket, address);
    const serve = (stream: net.Socket, ids: readonly Id[], client?: string): void => {
      const secure = stream !== socket;
      this.#connections.set(stream, {
        address,
        localAddress,
        port,
        ids,
        client,
        isAdmitted,
        secure,
        unanswered: 0,
      });
      this.#blocked.watch(stream, client);
      // Node calls this after the last response.
      stream.destroySoon = () => endGently(stream);
      this.#http.emit('connection', stream);
    };
    if (this.#tls === null) serve(socket, []);
    else this.#tls.accept(socket, serve);
  }

  #onRequest(request: http.IncomingMessage, response: http.ServerResponse): void {
    const { socket } = request;
    const connection = this.#connections.get(socket);
    const isUsable = connection !== undefined && socket.writable;
    if (!isUsable || ++connection.unanswered > adminLimits.pipelinedRequestsMax) {
      return void socket.destroy();
    }
    response.once('close', () => connection.unanswered--);
    // Pipelined requests run one by one. A response that waits for its turn does not notice the
    // end of the connection, so its route would never release what it holds.
    const answer = (): void => this.#answer(request, response, connection);
    if (response.socket === null) response.once('socket', () => queueMicrotask(answer));
    else answer();
  }

  #answer(
    request: http.IncomingMessage,
    response: http.ServerResponse,
    connection: Connection,
  ): void {
    const { settings, health } = this.#admin;
    setCommonHeaders(response, connection.secure);
    startBodyDeadline(request, response, settings.idleTimeoutMs);
    if (!connection.isAdmitted) response.setHeader('Connection', 'close');
    if (this.#rules.lacksTls(connection)) return sendError(response, needsTls());
    const unknownHost = this.#rules.checkHost(request, connection);
    if (unknownHost !== null) return sendError(response, unknownHost);
    // Probes are exempt from the limits: otherwise a flood would get the server restarted.
    const answer = this.#port.kind === 'admin' ? probe(request, health) : null;
    if (answer !== null) return sendJson(response, answer.status, answer.body);
    if (!connection.isAdmitted) return sendError(response, tooManyConnections(this.#limits));
    if (this.#blocked.has(connection.client)) return sendError(response, blocked(connection));
    const visitor = recordVisitor(request, connection, settings.usesForwardedFor);
    const addresses = [connection.address, visitor.address];
    const refusal = this.#rules.check(request, addresses, connection.ids.length > 0);
    if (refusal === null) this.#route(request, response);
    else sendError(response, refusal);
  }
}

interface Connection extends Visitor, RequestLink {
  /** See `clientOfCertificate`. */
  readonly client: string | undefined;
  readonly isAdmitted: boolean;
  unanswered: number;
}

function blocked({ client }: Connection): ApiError {
  return new ApiError(
    'FORBIDDEN',
    `A rule blocks your certificate as ${client}.`,
    `${blockRemedy(client)}.`,
  );
}

function tooManyConnections({ connectionsMax }: ConnectionLimits): ApiError {
  const { addressConnectionsMax } = adminLimits;
  return new ApiError(
    'THROTTLEDOP',
    `There are too many connections. The limits are ${connectionsMax}, and ${addressConnectionsMax} from one address.`,
    'Close other connections, and try again.',
  );
}
