import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { playgroundSite, type StaticSite } from '@meerkat/server/static';
import { cliLimits } from '../../base/limits.ts';

/**
 * Serves the files of the playground on 127.0.0.1.
 *
 * @param port 0 chooses a free one
 * @param folder the URL of another build's folder
 * @throws when the files are missing or the port cannot be used
 */
export async function startPlaygroundServer(port = 0, folder?: string): Promise<PlaygroundServer> {
  const site = playgroundSite(folder);
  if ((await site.respond('index.html', {})) === undefined) {
    throw new Error('its files are missing. In a clone of the repository, run npm run build');
  }
  const server = createServer((request, response) => void answer(site, request, response));
  server.maxConnections = cliLimits.playgroundConnectionsMax;
  server.timeout = cliLimits.playgroundIdleMs;
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    async close() {
      server.close().closeAllConnections();
      await once(server, 'close');
    },
  };
}

/** A running server of the playground. */
export interface PlaygroundServer {
  /** The address of the page, with a final slash. */
  readonly url: string;
  close(): Promise<void>;
}

async function answer(site: StaticSite, request: IncomingMessage, response: ServerResponse) {
  const { method, url = '', headers } = request;
  if (method !== 'GET' && method !== 'HEAD') {
    response.writeHead(405, { Allow: 'GET, HEAD' }).end();
    return;
  }
  const file = await site.respond(url.slice(1).split('?')[0] || 'index.html', headers);
  if (file === undefined) response.writeHead(404).end();
  else response.writeHead(file.status, file.headers).end(file.body);
}
