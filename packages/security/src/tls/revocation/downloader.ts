import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import type { Readable } from 'node:stream';
import { tlsLimits } from '../base/limits.ts';
import { RevocationError } from './status.ts';

// An import would read all exports, and so load the code of `fetch`, in each thread with TLS.
const http = process.getBuiltinModule('node:http');
const https = process.getBuiltinModule('node:https');

/** Requests revocation lists and OCSP responses, within limits of time, size and sockets. */
export class Downloader {
  readonly #httpAgent = new http.Agent({ maxSockets: tlsLimits.downloadsMax });
  readonly #httpsAgent = new https.Agent({ maxSockets: tlsLimits.downloadsMax });

  /**
   * Returns the body from the first HTTP address that answers; a list may also be in a file. The
   * addresses share the time limit. Redirects are not followed.
   *
   * @param ocspRequest the body of a POST; without it, the method is GET
   * @throws RevocationError with the reason for each address
   */
  async download(
    addresses: readonly string[],
    bytesMax: number,
    ocspRequest?: Buffer,
  ): Promise<Buffer> {
    const schemes = ocspRequest === undefined ? /^(https?|file):/ : /^https?:/;
    const urls = addresses.filter((address) => schemes.test(address));
    if (urls.length === 0) throw new RevocationError('the certificate has no HTTP address for it');
    const failures: string[] = [];
    for (const url of urls) {
      const signal = AbortSignal.timeout(Math.ceil(tlsLimits.downloadTimeoutMs / urls.length));
      try {
        const body = url.startsWith('file:')
          ? await openFile(new URL(url), signal)
          : await this.#request(url, signal, ocspRequest);
        return await readBody(body, bytesMax);
      } catch (error) {
        failures.push(`${url}: ${signal.aborted ? 'no answer in time' : (error as Error).message}`);
      }
    }
    throw new RevocationError(failures.join(', '));
  }

  async #request(url: string, signal: AbortSignal, body?: Buffer): Promise<IncomingMessage> {
    const post = { method: 'POST', headers: { 'content-type': 'application/ocsp-request' } };
    const options = { signal, ...(body === undefined ? {} : post) };
    const request = url.startsWith('https:')
      ? https.request(url, { ...options, agent: this.#httpsAgent })
      : http.request(url, { ...options, agent: this.#httpAgent });
    // Errors after the headers also end the response.
    request.on('error', () => {}).end(body);
    const [response] = (await once(request, 'response', { signal })) as [IncomingMessage];
    if (response.statusCode === 200) return response;
    response.destroy();
    throw new RevocationError(`HTTP status ${response.statusCode}`);
  }
}

async function openFile(url: URL, signal: AbortSignal): Promise<Readable> {
  // Opening a pipe would block a thread forever.
  if (!(await stat(url)).isFile()) throw new RevocationError('it is not a regular file');
  return createReadStream(url, { signal });
}

async function readBody(body: Readable, bytesMax: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of body as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > bytesMax) throw new RevocationError(`the answer has more than ${bytesMax} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
