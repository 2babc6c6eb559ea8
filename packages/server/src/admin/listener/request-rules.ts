import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { isIPv4 } from 'node:net';
import { hostname } from 'node:os';
import type { AdminOptions } from '../../configuration/settings/admin-config.ts';
import type { HttpPort } from '../base/admin-settings.ts';
import { ApiError } from '../base/api-error.ts';
import { isLoopback, type Visitor } from '../base/visitor.ts';

/**
 * Decides whether a request reaches the routes. Only exact spellings of paths are exempt from a
 * rule, so every path that the router would decode first is subject to all rules.
 */
export class RequestRules {
  readonly #kind: HttpPort['kind'];
  readonly #portHost: string;
  readonly #options: RuleOptions;
  #hosts: ReadonlySet<string> = new Set();

  constructor({ kind, host }: Pick<HttpPort, 'kind' | 'host'>, options: RuleOptions) {
    this.#kind = kind;
    this.#portHost = host;
    this.#options = options;
    this.setMemberHosts([]);
  }

  /** Sets the names of the members, which are accepted in `Host`. */
  setMemberHosts(hosts: readonly string[]): void {
    const [machine, short = ''] = [hostname(), ...hostname().split('.', 1)];
    const own = ['', 'localhost', machine, short, this.#portHost];
    this.#hosts = new Set([...own, ...this.#options.hosts, ...hosts].map(canonical));
  }

  /** Whether a connection must be refused for want of TLS, before anything is answered. */
  lacksTls({ secure, address }: Pick<Visitor, 'secure' | 'address'>): boolean {
    const isRequired = this.#kind === 'admin' && this.#options.openTo === 'certificates';
    return isRequired && !secure && !isLoopback(address);
  }

  /**
   * Returns the reason to refuse a request for its `Host`, or null. With a name whose address an
   * attacker controls, the attacker's page would be of this origin.
   *
   * Any machine nearby can announce a name without a dot or in `.local`, and point it at loopback.
   * Loopback therefore answers only under the server's own names. A browser checks the name of a
   * certificate itself.
   */
  checkHost(request: RequestHead, { localAddress, secure }: RequestLink): ApiError | null {
    const { host = '' } = request.headers;
    const name = canonical(host.replace(/:\d*$/, ''));
    const isAddress = isIPv4(name) || /^\[[\da-f:.]+\]$/.test(name);
    if (isAddress || name.endsWith('.localhost') || this.#hosts.has(name)) return null;
    const isOnLoopback = isLoopback(localAddress) && !secure;
    if (!isOnLoopback && /^[^.]*$|\.(local|internal|svc)$/.test(name)) return null;
    // A proxy beside the server can pass probes and scrapes to loopback, under a service's name.
    const hasOnlyLoopback = isOnLoopback && !['0.0.0.0', '::'].includes(this.#portHost);
    return !hasOnlyLoopback && this.#isMonitoring(request) ? null : unknownHost(host);
  }

  /**
   * Returns the reason to refuse a request that has passed `checkHost`, or null.
   *
   * @param addresses that of the connection, and the forwarded one
   * @param isCertified whether the connection has proved an identity with a certificate
   */
  check(request: RequestHead, addresses: readonly string[], isCertified = false): ApiError | null {
    const { method, url = '', headers } = request;
    const [path = ''] = url.split('?', 1);
    const isRead = method === 'GET' || method === 'HEAD';
    if (isRead && path === '/metrics') return null;
    if (this.#kind === 'metrics') return onlyMetrics();
    if (isRead && /^\/health\/[a-z-]+$/.test(path)) return null;
    const { commandPath, openTo } = this.#options;
    if (!isRead && isFromOtherOrigin(headers)) return otherOrigin();
    const isLocal = addresses.every(isLoopback);
    // `meerkat status` works for every user of the machine, who cannot read the member's keys.
    const isLocalStatus = isLocal && path === `/api/v1/cluster${isRead ? '' : '/restart-permit'}`;
    if (openTo === 'certificates' && !isCertified && !isLocalStatus) return onlyCertificates();
    if (path.startsWith(commandPath) && /^(\/\w*)?$/.test(path.slice(commandPath.length))) {
      return null;
    }
    if (openTo === 'loopback' && !isLocal) return onlyLoopback();
    // Pages can send a POST with the content type of a form, or with none, to every origin.
    const [type = ''] = (headers['content-type'] ?? '').toLowerCase().split(';', 1);
    return method === 'POST' && !bodyTypes.includes(type.trim()) ? badContentType() : null;
  }

  #isMonitoring({ method, url = '' }: RequestHead): boolean {
    if (this.#kind === 'metrics') return true;
    const [path = ''] = url.split('?', 1);
    const isProbe = probeCommands.some((name) => path === `${this.#options.commandPath}/${name}`);
    const isRead = method === 'GET' || method === 'HEAD';
    return isRead && (isProbe || /^\/(metrics|health\/[a-z-]+)$/.test(path));
  }
}

/** The settings of the rules. */
export type RuleOptions = Pick<AdminOptions, 'commandPath' | 'openTo' | 'hosts'>;

/** The server's end of the connection of a request. */
export interface RequestLink {
  readonly localAddress: string;
  readonly secure: boolean;
}

/** A request without its body. */
export type RequestHead = Pick<IncomingMessage, 'method' | 'url' | 'headers'>;

/** The content types of bodies that routes receive as bytes. */
export const binaryTypes: readonly string[] = ['application/octet-stream', 'application/x-ndjson'];

/**
 * Probes and exporters send these under names like Kubernetes's `zookeeper.kafka`. They change
 * nothing, and show the kind of figures that `/metrics` shows under every name.
 */
const probeCommands = ['ruok', 'isro', 'is_read_only', 'mntr', 'monitor', 'srvr', 'server_stats'];

const bodyTypes = ['application/json', ...binaryTypes];

/** The error for a body that has none of the accepted types. */
export function badContentType(types: readonly string[] = bodyTypes): ApiError {
  return new ApiError(
    'BADCONTENTTYPE',
    'The content type of the request is missing or not supported.',
    `Set the header Content-Type to one of ${types.join(', ')}.`,
  );
}

/** The error for a request without TLS. */
export function needsTls(): ApiError {
  return new ApiError('BADARGUMENTS', 'This port needs TLS.', 'Use https://.');
}

/** Browsers send `Sec-Fetch-Site` only over HTTPS and to loopback addresses. */
function isFromOtherOrigin({ origin, host, 'sec-fetch-site': site }: IncomingHttpHeaders): boolean {
  if (site !== undefined) return site !== 'same-origin';
  return origin !== undefined && origin !== `http://${host}` && origin !== `https://${host}`;
}

function canonical(host: string): string {
  return host.toLowerCase().replace(/\.$/, '');
}

function onlyMetrics(): ApiError {
  return new ApiError(
    'NOTFOUND',
    'This port serves only GET /metrics.',
    'Send other requests to admin.serverPort.',
  );
}

function unknownHost(host: string): ApiError {
  return new ApiError(
    'UNKNOWNHOST',
    `The host ${host} is not a known name of this server.`,
    'Use the IP address, or add the name to admin.hosts in zoo.cfg.',
  );
}

function otherOrigin(): ApiError {
  return new ApiError(
    'FORBIDDEN',
    'Pages of other origins cannot send changes to this server.',
    'Use the console of this server. A proxy has to pass on the header Host unchanged.',
  );
}

function onlyCertificates(): ApiError {
  return new ApiError(
    'NOTSIGNEDIN',
    'The console, the API and the commands answer only visitors with a client certificate.',
    "Use https:// with a user's certificate; a browser can import client.p12.",
  );
}

function onlyLoopback(): ApiError {
  return new ApiError(
    'FORBIDDEN',
    'The console and the API answer only requests from the machine of the server.',
    'Use a tunnel (ssh -L, kubectl port-forward), or set admin.openTo=all in zoo.cfg.',
  );
}
