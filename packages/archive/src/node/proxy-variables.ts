import { BlockList, isIP } from 'node:net';

/** The place to which a request goes. */
export interface Destination {
  /** `http:` or `https:` */
  readonly protocol: string;
  readonly hostname: string;
  readonly port?: number | undefined;
}

/** A proxy is misconfigured, unreachable or has refused. The message has no password. */
export class ProxyError extends Error {}

/**
 * Returns the proxy that `https_proxy` or `http_proxy` names, unless `no_proxy` has the
 * destination. Each variable can also be in capitals.
 *
 * @throws ProxyError for a proxy that has no URL with http or https
 */
export function proxyFor(destination: Destination, variables: NodeJS.ProcessEnv): URL | undefined {
  const valueOf = (name: string) => (variables[name] || variables[name.toUpperCase()] || '').trim();
  const name = destination.protocol === 'https:' ? 'https_proxy' : 'http_proxy';
  const text = valueOf(name);
  const exceptions = valueOf('no_proxy')
    .toLowerCase()
    .split(/[\s,]+/);
  if (text === '' || exceptions.some((entry) => covers(entry, destination))) return undefined;
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  // A password with an unescaped / or # would end the URL's host early.
  if (url !== null && /^https?:\/\/[^/]+\/$/.test(url.href)) return url;
  throw new ProxyError(
    `${variables[name] ? name : name.toUpperCase()} is not a URL such as http://proxy.example.org:3128`,
  );
}

/**
 * Tools differ in the forms of `no_proxy`, so this accepts those of curl and of Go: `*`, a domain
 * with its subdomains, an address, each with an optional port, and a range such as `10.0.0.0/8`.
 * Like curl, it ignores a dot at the end of a name. `proxy-from-env` knows no ranges, and no
 * subdomains of `example.org`, so it would send such requests through the proxy.
 */
function covers(entry: string, { protocol, hostname, port }: Destination): boolean {
  const host = plainHost(hostname);
  const [, base = '', bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (bits !== undefined) return isInRange(host, base, Number(bits));
  const [, name = entry, onlyPort] = /^([^:]+|\[.+\]):(\d+)$/.exec(entry) ?? [];
  if (onlyPort && Number(onlyPort) !== (port ?? (protocol === 'https:' ? 443 : 80))) return false;
  const domain = plainHost(name).replace(/^\*?\./, '');
  return domain === '*' || host === domain || (isIP(host) === 0 && host.endsWith(`.${domain}`));
}

function isInRange(host: string, base: string, bits: number): boolean {
  const version = isIP(base);
  if (version === 0 || version !== isIP(host) || bits > (version === 4 ? 32 : 128)) return false;
  const family = version === 4 ? 'ipv4' : 'ipv6';
  const range = new BlockList();
  range.addSubnet(base, bits, family);
  return range.check(host, family);
}

/** Removes the brackets of an IPv6 address, and the dot at the end of an absolute name. */
export function plainHost(host: string): string {
  return host.replace(/^\[(.*)\]$/, '$1').replace(/\.$/, '');
}
