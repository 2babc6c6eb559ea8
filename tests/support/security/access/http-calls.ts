/** The requests of a caller to the admin server. A refused connection counts as the status 403. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import * as http from 'node:http';
import * as https from 'node:https';
import { join } from 'node:path';
import { type RequestOptions, request } from '../../admin/http.ts';
import { repositoryRoot } from '../../paths.ts';
import type { Caller, Site } from './sites.ts';

const record = readFileSync(
  join(repositoryRoot, 'tests/process/promises/records/server.txt'),
  'utf8',
);

export function send(
  { url }: Site,
  caller: Caller,
  path: string,
  options: RequestOptions = {},
): Promise<{ readonly status: number; readonly text: string }> {
  return request(url + path, optionsOf(caller, options)).catch((error: unknown) => {
    assertRefusal(error);
    return { status: 403, text: '' };
  });
}

/**
 * Returns the answers to each recorded GET route, so that a new route joins the table by itself.
 *
 * @param known the session of the owner, and the transaction that has created `/vault`
 */
export async function getAll(
  site: Site,
  caller: Caller,
  selection: RegExp,
  known: { readonly id: string; readonly zxid: string },
): Promise<string> {
  const values = { ...known, path: 'vault', index: '0', word: 'cons' };
  const queries = [
    'path=/',
    'path=/vault',
    'children',
    'ended',
    'by=subtree',
    `session=${known.id}`,
    `at=${known.zxid}`,
  ];
  const paths = [...record.matchAll(/^route (\S+) GET$/gm)].flatMap(([line, route = '']) => {
    if (!selection.test(route) || route.endsWith('/events')) return [];
    const path = route.replace(/\{(\w+)\}/g, (_, name: 'id') => values[name]);
    const taken = queries.filter((query) =>
      record.includes(`${line} query.${query.split('=')[0]} `),
    );
    return [path, ...taken.map((query) => `${path}?${query}`)];
  });
  assert.ok(paths.length > 0);
  const agent = new (moduleOf(site).Agent)({ keepAlive: true });
  let text = '';
  for (const path of paths) text += (await send(site, caller, path, { agent })).text;
  agent.destroy();
  return text;
}

/** Opens the stream of all events, or else of those below `/billing`. Null if both are refused. */
export async function openEvents(site: Site, caller: Caller): Promise<http.IncomingMessage | null> {
  for (const path of ['/', '/billing']) {
    const url = `${site.url}/api/v1/events?path=${path}`;
    const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
      moduleOf(site)
        .get(url, optionsOf(caller, { agent: false }), resolve)
        .on('error', reject);
    }).catch(assertRefusal);
    if (response?.statusCode === 200) return response;
    response?.destroy();
  }
  return null;
}

function moduleOf({ url }: Site): typeof http | typeof https {
  return url.startsWith('https:') ? https : http;
}

function optionsOf({ digest, tls }: Caller, options: RequestOptions): RequestOptions {
  const headers = { ...(digest && { authorization: `digest ${digest}` }), ...options.headers };
  return { ...tls, ...options, headers };
}

function assertRefusal(error: unknown): undefined {
  assert.match(
    (error as NodeJS.ErrnoException).code ?? `${error as Error}`,
    /^(ECONNRESET|EPIPE|ERR_SSL)/,
  );
}
