import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createServer, type TLSSocket, type TlsOptions as TlsServerOptions } from 'node:tls';
import { pathToFileURL } from 'node:url';
import { BadArgumentsError } from '../base/errors.ts';
import type { HostPort, Stream } from '../base/ports.ts';
import { connect, open } from '../connect.ts';
import { certify, encryptKey } from '../testing/certificates.ts';
import { nodePorts } from './node-ports.ts';
import type { TlsOptions } from './tls-options.ts';
import { tlsTransport } from './tls-transport.ts';

const authority = certify({ name: 'authority' });
const untrusted = certify({ name: 'untrusted' });
const localhost = certify({
  name: 'server',
  issuer: authority,
  hosts: ['localhost', 'zk.example', '127.0.0.1'],
});
const elsewhere = certify({ name: 'elsewhere', issuer: authority, hosts: ['elsewhere.example'] });
const me = certify({ name: 'me', issuer: authority });

/** Runs `use` with a TLS server that sends the subject of the client's certificate, then echoes. */
async function withServer(
  options: TlsServerOptions,
  use: (port: number) => Promise<void>,
): Promise<void> {
  const sockets = new Set<TLSSocket>();
  const server = createServer(options, (socket) => {
    sockets.add(socket);
    socket.on('error', () => {});
    const { CN = 'anonymous' } = socket.getPeerCertificate().subject ?? {};
    socket.write(`you are ${String(CN)}; `);
    socket.pipe(socket);
  });
  server.on('tlsClientError', () => {});
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  try {
    await use((server.address() as AddressInfo).port);
  } finally {
    for (const socket of sockets) socket.destroy();
    server.close();
  }
}

/**
 * Sends a text and returns everything that the server sends. Fails when the stream does not open.
 */
function ask(options: TlsOptions, server: HostPort, text: string, length: number): Promise<string> {
  return new Promise((resolve, reject) => {
    let received = '';
    const stream: Stream = tlsTransport(options).dial(server, {
      onOpen: () => void stream.write(Buffer.from(text)),
      onBytes(bytes) {
        received += Buffer.from(bytes).toString();
        if (received.length < length) return;
        stream.close();
        resolve(received);
      },
      onDrained() {},
      onClosed: (cause) => reject(cause ?? new Error('closed gracefully')),
    });
  });
}

function greet(options: TlsOptions, server: HostPort, who = 'anonymous'): Promise<void> {
  const expected = `you are ${who}; hello`;
  return ask(options, server, 'hello', expected.length).then((received) =>
    assert.equal(received, expected),
  );
}

test('a server with a certificate for its name or address is accepted', () =>
  withServer({ ...localhost }, async (port) => {
    const ca = authority.cert;
    await greet({ ca }, { host: 'localhost', port });
    await greet({ ca }, { host: '127.0.0.1', port });
    await greet({ ca: [untrusted.cert, Buffer.from(ca)] }, { host: 'localhost', port });
    await greet({ ca, servername: 'zk.example' }, { host: '127.0.0.1', port });
    await greet({ trustStore: { store: ca } }, { host: 'localhost', port });
  }));

test('a server without a trusted certificate is rejected', () =>
  withServer({ ...localhost }, async (port) => {
    await assert.rejects(greet({ ca: untrusted.cert }, { host: 'localhost', port }));
    await assert.rejects(greet({}, { host: 'localhost', port }));
    const lax = { ca: untrusted.cert, hostnameVerification: false };
    await assert.rejects(greet(lax, { host: 'localhost', port }));
  }));

test('a certificate for another name is rejected, unless names are not verified', () =>
  withServer({ ...elsewhere }, async (port) => {
    const ca = authority.cert;
    const wrongName = { code: 'ERR_TLS_CERT_ALTNAME_INVALID' };
    await assert.rejects(greet({ ca }, { host: 'localhost', port }), wrongName);
    await assert.rejects(greet({ ca }, { host: '127.0.0.1', port }), wrongName);
    await greet({ ca, servername: 'elsewhere.example' }, { host: 'localhost', port });
    await greet({ ca, hostnameVerification: false }, { host: 'localhost', port });
  }));

test('the client certificate may come from text, bytes and files, with an encrypted key', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'meerkat-tls-'));
  const certFile = join(directory, 'me.pem');
  const keyFile = join(directory, 'me.key');
  writeFileSync(certFile, me.cert);
  writeFileSync(keyFile, encryptKey(me.key, 'secret'));
  const ca = authority.cert;
  const strict = { ...localhost, ca, requestCert: true, rejectUnauthorized: true };
  try {
    await withServer(strict, async (port) => {
      const server = { host: 'localhost', port };
      await greet({ ca, cert: me.cert, key: me.key }, server, 'me');
      await greet({ ca, cert: Buffer.from(me.cert), key: Buffer.from(me.key) }, server, 'me');
      const cert = pathToFileURL(certFile);
      await greet({ ca, cert, key: keyFile, passphrase: 'secret' }, server, 'me');
      await greet({ ca, keyStore: { store: me.cert + me.key } }, server, 'me');
      await assert.rejects(greet({ ca }, server), 'without a certificate');
      const false_ = { ca, cert: untrusted.cert, key: untrusted.key };
      await assert.rejects(greet(false_, server), 'with an untrusted certificate');
    });
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test('a megabyte is echoed completely, also when the stream is closed after the write', () =>
  withServer({ ...localhost }, async (port) => {
    const text = 'x'.repeat(1_000_000);
    const server = { host: 'localhost', port };
    const received = await ask({ ca: authority.cert }, server, text, 1_000_000 + 19);
    assert.equal(received.length, 1_000_000 + 19);
  }));

test('a stream reports the TCP connection of a server that answers no TLS handshake', async () => {
  const server = createTcpServer((socket) => socket.once('data', () => socket.destroy()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const events: string[] = [];
  await new Promise((onClosed) => {
    const note = (event: string) => (): void => void events.push(event);
    const others = { onOpen: note('open'), onBytes: note('bytes'), onDrained: note('drained') };
    const handler = { ...others, onAccepted: note('accepted'), onClosed };
    tlsTransport({ ca: authority.cert }).dial({ host: '127.0.0.1', port }, handler);
  });
  server.close();
  assert.deepEqual(events, ['accepted']);
});

test('a stream that is closed before its files are read never connects', async () => {
  const transport = tlsTransport({ ca: authority.cert });
  const handler = { onOpen: fail, onBytes: fail, onDrained: fail, onClosed: fail };
  transport.dial({ host: 'localhost', port: 1 }, handler).close();
  const failing = tlsTransport({ ca: '/nowhere/ca.pem' });
  failing.dial({ host: 'localhost', port: 1 }, handler).close();
  await new Promise((resolve) => setImmediate(resolve));

  function fail(): void {
    assert.fail('no event may follow after close()');
  }
});

for (const [name, tls] of Object.entries<TlsOptions>({
  'a missing file': { ca: '/nowhere/ca.pem' },
  'a key without its certificate': { key: me.key },
  'a certificate without its key': { cert: me.cert },
  'a key of another certificate': { cert: me.cert, key: untrusted.key },
  'a wrong passphrase': {
    cert: me.cert,
    key: encryptKey(me.key, 'secret'),
    passphrase: 'wrong',
  },
  'both ca and trustStore': { ca: authority.cert, trustStore: { store: authority.cert } },
  'both cert and keyStore': { cert: me.cert, key: me.key, keyStore: { store: me.cert + me.key } },
  'bytes that are not a store': { keyStore: { store: Uint8Array.of(1, 2, 3, 4) } },
  'text that is not a certificate': { ca: '-----BEGIN CERTIFICATE-----\nAAAA\n' },
  'bytes that are not a certificate': { ca: Uint8Array.of(1, 2, 3) },
  'a truncated store': { keyStore: { store: Uint8Array.of(0x30, 0x80), passphrase: 'x' } },
  'a file of the wrong type': { ca: 7 as unknown as string },
  'an empty name': { servername: '' },
})) {
  test(`connect() rejects TLS options: ${name}`, async () => {
    const message = /^Cannot connect: tls.* (is .*, expected |cannot be used, )/;
    await assert.rejects(connect('localhost:1', { tls, connectTimeoutMs: 5000 }), (error) => {
      assert.ok(error instanceof BadArgumentsError);
      assert.match(error.message, message);
      assert.ok(!error.message.includes('BEGIN'), 'the message contains no secrets');
      return true;
    });
  });
}

test('open() rejects option tls together with option ports', () => {
  assert.throws(() => open('localhost', { tls: true, ports: nodePorts }), BadArgumentsError);
});
