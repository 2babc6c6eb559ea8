import { once } from 'node:events';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { siteFolder } from './settings.mjs';

/** @typedef {(folder: string, options: object) => import('node:http').RequestListener} Sirv */

/**
 * Serves the built site on 127.0.0.1. The preview of VitePress would listen on all interfaces.
 * @param {string} base the path that the site was built for
 * @param {number} port 0 for a free one
 * @returns {Promise<string>} the address of the home page
 */
export async function serveSite(base, port) {
  const sirv = /** @type {Sirv} */ (createRequire(import.meta.url)('sirv'));
  const sendFile = sirv(siteFolder, { dev: true });
  const server = createServer((request, response) => {
    if (request.url?.startsWith(base)) {
      request.url = request.url.slice(base.length - 1);
      sendFile(request, response);
    } else {
      response.writeHead(404).end();
    }
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const address = /** @type {import('node:net').AddressInfo} */ (server.address());
  return `http://127.0.0.1:${address.port}${base}`;
}
