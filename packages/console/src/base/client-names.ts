/** Reads the names of clients in each form in which the console shows them. */
import { endpointText } from '@meerkat/api/text';

/** Reads `10.0.3.7`, `10.0.3.7:52110`, `[::1]:52110` or `ip:10.0.3.7`; undefined for a part. */
export function parseEndpoint(text: string): { address: string; port: number | null } | undefined {
  const bare = text.trim().replace(/^ip:/, '');
  const [, address, port] = endpointForms.map((form) => form.exec(bare)).find(Boolean) ?? [];
  return address === undefined ? undefined : { address, port: port ? Number(port) : null };
}

/** Returns the parameter of `/sessions` for a typed address. A whole one matches only itself. */
export function addressFilter(text = ''): { address?: string; endpoint?: string } {
  const endpoint = parseEndpoint(text);
  return endpoint ? { endpoint: endpointText(endpoint) ?? '' } : { address: text.trim() };
}

/** Returns the parameter for a typed user. A name with its scheme matches only itself. */
export function userFilter(text = ''): { user?: string; identity?: string } {
  const name = withoutRole(text);
  return /^[\w.-]+:./.test(name) ? { identity: name } : { user: name };
}

/** Returns the client of a rule for a user, an address or a network; undefined for other texts. */
export function ruleClientOf(text: string): string | undefined {
  const [, start = '', bits = ''] = /^(.*?)(\/\d+)?$/s.exec(text.trim()) ?? [];
  const endpoint = parseEndpoint(start);
  return endpoint ? `ip:${endpoint.address}${bits}` : userFilter(text).identity;
}

/** Whether a text is a whole session id or zxid. */
export function isHexId(text: string): boolean {
  return /^0x[\da-f]{1,16}$/i.test(text);
}

function withoutRole(user: string): string {
  return user.trim().replace(/ \((superuser|超级用户)\)$/, '');
}

const endpointForms = [
  /^(\d{1,3}(?:\.\d{1,3}){3})(?::(\d{1,5}))?$/,
  /^\[([\da-f.]*:[\da-f.:]*)\](?::(\d{1,5}))?$/i,
  /^((?:[\da-f]{1,4}:){7}[\da-f]{1,4}|[\da-f:]*::[\da-f.:]*)$/i,
];
