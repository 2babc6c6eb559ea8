/** Key stores, certificates and revocation. testdata/create.sh has made the seeds. */
import assert from 'node:assert/strict';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { Downloader } from '#packages/security/src/tls/revocation/downloader.ts';
import { OcspQuery } from '#packages/security/src/tls/revocation/ocsp.ts';
import { RevocationList } from '#packages/security/src/tls/revocation/revocation-list.ts';
import { RevocationError } from '#packages/security/src/tls/revocation/status.ts';
import {
  readKeyStore,
  readTrustStore,
  StoreError,
} from '#packages/security/src/tls/stores/index.ts';
import {
  listAddressesOf,
  responderAddressesOf,
} from '#packages/security/src/tls/x509/certificate-fields.ts';
import { DerError, DerValue } from '#packages/security/src/tls/x509/der.ts';
import { PeerCertificate } from '#packages/security/src/tls/x509/peer-certificate.ts';
import { formatX500Name } from '#packages/security/src/tls/x509/x500-name.ts';
import { repositoryRoot } from '../../support/paths.ts';
import type { Target } from '../target.ts';

const authority = new X509Certificate(seed('ca.pem'));
/** This certificate is revoked. */
const user = new X509Certificate(seed('user.pem'));
const nowMs = Date.UTC(2100, 0);

/** A store in PEM, PKCS#12 or JKS, as a trust store and as a key store. */
export function keyStore(): Target {
  return {
    seeds: ['store.pem', 'store.p12', 'store-plain.p12', 'store.jks'].map(seed),
    words: ['ENCRYPTED ', 'EC ', 'TRUSTED '],
    refusals: [StoreError],
    async run(input) {
      // Without a password, the checksum of a JKS store is not verified.
      await readTrustStore(input, input[0] === 0xfe ? '' : 'password');
      const { key, chain } = await readKeyStore(input, 'password');
      assert.ok(chain[0].checkPrivateKey(createPrivateKey(key)));
      return true;
    },
  };
}

/** The subject of a certificate. */
export function x500Name(): Target {
  return {
    seeds: [authority, user].map(({ raw }) => new DerValue(raw).child(0).child(5).bytes),
    refusals: [DerError],
    run(input) {
      const unescaped = formatX500Name(input).replace(/\\./gs, '');
      const attributes = [...new DerValue(input)].flatMap((part) => [...part]);
      assert.equal(unescaped.split('=').length - 1, attributes.length, 'no value adds attributes');
      return true;
    },
  };
}

/** The fields of a peer's certificate, if OpenSSL can read it. */
export function certificate(): Target {
  return {
    seeds: [user.raw],
    refusals: [DerError],
    run(input) {
      let x509: X509Certificate;
      try {
        x509 = new X509Certificate(input);
      } catch {
        return false;
      }
      listAddressesOf(x509);
      responderAddressesOf(x509);
      const peer = new PeerCertificate(x509.raw);
      assert.ok(!peer.hasHost('another.host.invalid'));
      return peer.hasHost('a.example') && peer.hasHost('10.0.0.1');
    },
  };
}

/** A revocation list. No change to it may make the revoked certificate good. */
export function revocationList(): Target {
  return {
    seeds: ['list.der', 'list.pem'].map(seed),
    refusals: [DerError, RevocationError],
    run(input) {
      for (const list of RevocationList.parse(input)) {
        assert.ok(Number.isFinite(list.thisUpdateMs + list.nextUpdateMs));
        const { kind } = list.statusOf(user, nowMs);
        if (list.isFrom(authority)) assert.equal(kind, 'revoked');
      }
      return true;
    },
  };
}

/** The response of an OCSP responder, with the same rule. */
export async function ocspResponse(): Promise<Target> {
  const query = await OcspQuery.create(user, authority);
  return {
    seeds: ['ocsp-ca.der', 'ocsp-responder.der'].map(seed),
    refusals: [RevocationError],
    run(input) {
      assert.equal(query.readResponse(input, nowMs).status.kind, 'revoked');
      return true;
    },
  };
}

/** The HTTP response that carries a revocation list or an OCSP response. */
export async function download(): Promise<Target> {
  let response: Buffer = Buffer.of();
  const server = createServer((socket) => {
    socket.on('error', () => {}).once('data', () => socket.end(response));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const downloader = new Downloader();
  const bytesMax = 16;
  return {
    seeds: [
      'HTTP/1.0 200 OK\r\n\r\nlist',
      'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nlist',
      'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nlist\r\n0\r\n\r\n',
    ].map((text) => Buffer.from(text)),
    words: ['302', 'Location: /\r\n'],
    refusals: [RevocationError],
    async run(input) {
      response = input;
      assert.ok((await downloader.download([url], bytesMax)).length <= bytesMax);
      return true;
    },
    close: () => server[Symbol.asyncDispose](),
  };
}

function seed(name: string): Buffer {
  return readFileSync(join(repositoryRoot, 'tests/fuzz/testdata', name));
}
