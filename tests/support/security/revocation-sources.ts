import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { openssl, type TestCertificate } from './pki.ts';
import { pki, putFile } from './tls-server.ts';

/* Servers of revocation lists and OCSP responders on loopback, and certificates that name them. */

/** Starts an HTTP server and returns its address. It stays silent if `answer` returns null. */
export async function serve(
  t: TestContext,
  answer: (body: Buffer) => Uint8Array | null,
): Promise<string> {
  const server = createServer((request, response) => {
    // Java sends a short OCSP request in the path.
    const inPath = Buffer.from(decodeURIComponent(request.url?.slice(1) ?? ''), 'base64');
    void buffer(request)
      .then((body) => answer(body.length > 0 ? body : inPath))
      .then((bytes) => bytes !== null && response.end(bytes));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

/** Answers an OCSP request for the authority of `pki`. The response is valid for a day. */
export function respond(
  request: Buffer,
  signer: { certPath: string; keyPath: string } = pki().authority,
  ...flags: string[]
): Buffer {
  const { indexPath, certPath } = pki().authority;
  const output = putFile('');
  const keys = ['-CA', certPath, '-rsigner', signer.certPath, '-rkey', signer.keyPath];
  openssl([
    'ocsp',
    '-index',
    indexPath,
    ...keys,
    '-ndays',
    '1',
    '-reqin',
    putFile(request),
    '-respout',
    output,
    ...flags,
  ]);
  return readFileSync(output);
}

/** Issues a certificate that names a revocation list. */
export function withList(url: string, authority = pki().authority): TestCertificate {
  return authority.issue('client', { extensions: [`crlDistributionPoints=URI:${url}`] });
}

/** Issues a certificate that names an OCSP responder. */
export function withResponder(url: string): TestCertificate {
  return pki().authority.issue('client', { extensions: [`authorityInfoAccess=OCSP;URI:${url}`] });
}
