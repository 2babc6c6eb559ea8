import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import { createServer } from 'node:tls';
import { type Environment, openBucket } from '../../support/archive/aws-environment.ts';
import { refusedBackup } from '../../support/archive/backup-commands.ts';
import { HttpProxy } from '../../support/archive/http-proxy.ts';
import { S3Service } from '../../support/archive/s3-service.ts';
import { contentOf, keysOf } from '../../support/archive/store-contract.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort, listenOnLoopback } from '../../support/ports.ts';
import { TestAuthority, type TestCertificate } from '../../support/security/pki.ts';

test('all requests to a store go through HTTP_PROXY, unless NO_PROXY names it', async (t) => {
  const { s3, proxy, variables } = await start(t);
  const store = await openBucket(variables);
  const large = randomBytes(6_000_000);
  assert.ok(await store.putIfAbsent('large', [large]));
  assert.ok(large.equals(await contentOf(store, 'large')));
  assert.deepEqual(await keysOf(store), ['large']);
  await store.remove('large');
  const sent = s3.requests.map(({ method, url }) => `${method} ${s3.url}${url}`);
  assert.deepEqual(proxy.requests, sent);
  assert.equal(await (await openBucket({ ...variables, NO_PROXY: '127.0.0.0/8' })).get('a'), null);
  assert.deepEqual(proxy.requests, sent);
});

peerTest('HTTPS_PROXY gets a tunnel, in which the store is verified', ['openssl'], async (t) => {
  const { s3, proxy, variables } = await start(t);
  const authority = new TestAuthority();
  const listFrom = async (host: string) => {
    const port = await addTls(t, s3, authority.issue('s3', { hosts: [host] }));
    const message = await refusedBackup(['list', '--store', 's3://backups'], {
      ...variables,
      HTTPS_PROXY: proxy.url.replace('127.0.0.1', 'localhost'),
      AWS_ENDPOINT_URL: `https://127.0.0.1:${port}`,
      NODE_EXTRA_CA_CERTS: authority.certPath,
    });
    assert.deepEqual(proxy.requests.splice(0), [`CONNECT 127.0.0.1:${port}`]);
    return message;
  };
  assert.match(await listFrom('localhost'), /does not match certificate's altnames/);
  assert.equal(s3.requests.length, 0);
  assert.match(await listFrom('127.0.0.1'), /it has no repository.json/);
});

test('the failures of a proxy name it, but not its password', async (t) => {
  const { proxy, variables } = await start(t);
  const tunnelled = { ...variables, AWS_ENDPOINT_URL: `https://127.0.0.1:${await freePort()}` };
  const fails = async (more: Environment, reason: RegExp, attempts: number) => {
    const store = await openBucket({ ...tunnelled, ...more });
    await assert.rejects(store.get('a'), ({ message }: Error) => {
      assert.match(message, reason);
      assert.match(message, /Check HTTPS_PROXY or HTTP_PROXY/);
      return !/cret|wrong/.test(message);
    });
    assert.equal(proxy.requests.splice(0).length, attempts);
  };
  const wrong = proxy.url.replace('se%40cret', 'wrong');
  await fails({ HTTPS_PROXY: wrong }, /the proxy 127.0.0.1:\d+: it has answered HTTP 407/, 1);
  await fails({ ...variables, HTTP_PROXY: wrong }, /HTTP 407 Proxy Authentication Required/, 1);
  await fails({ HTTPS_PROXY: `ann:wrong@127.0.0.1:${await freePort()}` }, /proxy.*ECONNREFUSED/, 0);
  proxy.onConnect = (socket) => socket.end('HTTP/1.1 503 Busy\r\n\r\n');
  await fails({}, /it has answered HTTP 503/, 3);
  proxy.onConnect = (socket) =>
    socket.end('HTTP/1.1 404 Not Found\r\n\r\n<Error><Code>NoSuchKey</Code></Error>');
  await fails({}, /it has answered HTTP 404/, 1);
});

for (const [peer, answer] of [
  ['proxy', ''],
  ['store behind a proxy', 'HTTP/1.1 200 OK\r\n\r\n'],
] as const) {
  test(`a silent ${peer} ends the attempt, and its connection is closed`, async (t) => {
    const { proxy, variables } = await start(t);
    const AWS_ENDPOINT_URL = `https://127.0.0.1:${await freePort()}`;
    const closed = new Promise((resolve) => {
      proxy.onConnect = (socket) => {
        socket.write(answer);
        resolve(once(socket.resume(), 'end'));
      };
    });
    const settings = { ...variables, AWS_ENDPOINT_URL, AWS_MAX_ATTEMPTS: '1' };
    const store = await openBucket(settings, undefined, 1000);
    await assert.rejects(store.get('a'), /through the proxy .*: no answer within 1000 ms/);
    await closed;
  });
}

async function start(
  t: TestContext,
): Promise<{ s3: S3Service; proxy: HttpProxy; variables: Environment }> {
  const [s3, proxy] = [await S3Service.start(t), await HttpProxy.start(t)];
  const variables = {
    ...s3.environment,
    HTTP_PROXY: proxy.url,
    HTTPS_PROXY: proxy.url,
    NO_PROXY: '',
  };
  return { s3, proxy, variables };
}

/** Returns a port on which the service has TLS. */
function addTls(t: TestContext, s3: S3Service, certificate: TestCertificate): Promise<number> {
  const [cert, key] = [certificate.certPath, certificate.keyPath].map((path) => readFileSync(path));
  const server = createServer({ cert, key }, (socket) => {
    const plain = connect(Number(new URL(s3.url).port), '127.0.0.1').on('error', () => {});
    socket
      .on('error', () => {})
      .pipe(plain)
      .pipe(socket);
  });
  t.after(() => server.close());
  return listenOnLoopback(server);
}
