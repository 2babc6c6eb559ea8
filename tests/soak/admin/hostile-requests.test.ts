import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, test } from 'node:test';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser, accepted } from '../../support/admin/api-user.ts';
import { type RequestOptions, request } from '../../support/admin/http.ts';
import { openRaw } from '../../support/admin/raw-connection.ts';
import { withClients } from '../../support/clients.ts';

const { server, url } = await startAdminServer({
  'admin.writes': 'open',
  'admin.hosts': 'zk.example',
});
after(() => server.stop());

const put = (path: string, framing: string): string =>
  `PUT /api/v1/znodes${path} HTTP/1.1\r\nHost: localhost\r\nIf-None-Match: *\r\n` +
  `Content-Type: application/octet-stream\r\n${framing}\r\n\r\n`;

test('a foreign host name gets 421 on loopback, also from probes and metrics', async () => {
  const headers = { host: 'evil.example' };
  const refused = await request(`${url}/api/v1/cluster`, { headers });
  assert.equal(refused.status, 421);
  assert.deepEqual(Object.keys(refused.json()), ['code', 'message', 'hint']);
  assert.equal((await request(`${url}/commands/conf`, { headers })).status, 421);
  for (const path of ['/health/live', '/metrics', '/commands/ruok']) {
    assert.equal((await request(url + path, { headers })).status, 421);
    assert.equal((await request(url + path)).status, 200);
  }
  const known = await request(`${url}/api/v1/cluster`, { headers: { host: 'ZK.example:80' } });
  assert.equal(known.status, 200);
});

test('the requests that a page of another origin can send have no effect', async () => {
  const json = [{ op: 'create', path: '/forged', data: '' }];
  const post = async (headers: Record<string, string>) =>
    (await request(`${url}/api/v1/multi`, { method: 'POST', json, headers })).status;
  assert.equal(await post({ origin: 'http://evil.example' }), 403);
  assert.equal(await post({ 'sec-fetch-site': 'same-site' }), 403);
  assert.equal(await post({ 'content-type': 'text/plain; application/json' }), 415);
  assert.equal(await withClients(server, 1, (zk) => zk.exists('/forged')), null);
  assert.equal(await post({ origin: url }), 200);
});

test('every response has a content type and restricts browsers; errors have one format', async () => {
  const badJson = { method: 'POST', body: '{', headers: { 'content-type': 'application/json' } };
  const cases: [number, string, RequestOptions?][] = [
    [302, '/'],
    [200, '/ui/'],
    [200, '/commands/%3Cscript%3E'],
    [200, '/health/ready'],
    [400, '/api/v1/znodes/%ff'],
    [400, '/api/v1/words/srst'],
    [400, '/api/v1/multi', badJson],
    [403, '/api/v1/multi', { method: 'OPTIONS', headers: { origin: 'http://evil.example' } }],
    [404, '/ui/..%2f..%2fpackage.json'],
    [404, '/missing?hidden'],
    [405, '/api/v1/multi'],
    [431, '/', { headers: { cookie: 'hidden'.repeat(3000) } }],
  ];
  for (const [status, path, options] of cases) {
    const response = await request(url + path, options);
    const { headers } = response;
    assert.equal(response.status, status, path);
    assert.ok(headers['content-type'], path);
    assert.match(String(headers['content-security-policy']), /^default-src 'none'.*trusted-types/);
    assert.equal(headers['x-content-type-options'], 'nosniff');
    assert.equal(headers['referrer-policy'], 'no-referrer');
    assert.equal(headers['access-control-allow-origin'], undefined);
    if (status >= 400) assert.deepEqual(Object.keys(response.json()), ['code', 'message', 'hint']);
  }
  assert.doesNotMatch(server.log, /hidden/);
});

test('silence, slow headers and a slow body are closed with 408', async (t) => {
  const impatient = await startAdminServer({ 'admin.writes': 'open', 'admin.idleTimeout': 5000 });
  t.after(() => impatient.server.stop());
  const silent = openRaw(url, '');
  const slow = [
    openRaw(url, 'GET / HTTP/1.1\r\nHost: '),
    openRaw(impatient.url, put('/slow', 'Content-Length: 10000')),
  ];
  const drip = setInterval(() => slow.map(({ socket }) => socket.write('x')), 1000);
  t.after(() => clearInterval(drip));
  for (const { closed } of [silent, ...slow])
    assert.match(await closed, /^HTTP\/1.1 408.*TOOSLOW/s);
});

test('a body of 2 GB is closed with 413 long before its end, with or without a length', async () => {
  const starts = [
    put('/huge', `Content-Length: ${2 ** 31}`),
    `${put('/huge', 'Transfer-Encoding: chunked')}80000000\r\n`,
  ];
  const megabyte = Buffer.alloc(2 ** 20);
  for (const start of starts) {
    const { socket, closed } = openRaw(url, start);
    let megabytes = 0;
    for (; socket.writable && socket.bytesRead === 0 && megabytes < 2048; megabytes++) {
      await new Promise((resolve) => socket.write(megabyte, () => setImmediate(resolve)));
    }
    assert.match(await closed, /^HTTP\/1.1 413.*TOOLARGE/s);
    assert.ok(megabytes < 100, `the server has taken ${megabytes} MB`);
  }
});

test('an address with too many connections gets 429, but its probes are answered', async (t) => {
  const localAddress = '127.0.0.2';
  for (let i = 0; i < 32; i++) {
    const live = 'GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n';
    const { socket, closed } = openRaw(url, live, localAddress);
    t.after(() => socket.destroy());
    await Promise.race([once(socket, 'data'), closed]);
  }
  const refused = await request(`${url}/commands/ruok`, { localAddress });
  assert.deepEqual([refused.status, refused.headers['retry-after']], [429, '1']);
  assert.equal((await request(`${url}/health/live`, { localAddress })).status, 200);
  assert.equal((await request(`${url}/commands/ruok`)).status, 200);
});

test('pipelined requests are answered, but too many close the connection', async () => {
  const ruok = 'GET /commands/ruok HTTP/1.1\r\nHost: localhost\r\n\r\n';
  const last = 'GET /health/live HTTP/1.0\r\n\r\n';
  assert.equal((await openRaw(url, ruok.repeat(3) + last).closed).match(/200 OK/g)?.length, 4);
  assert.equal(await openRaw(url, ruok.repeat(100) + last).closed, '');
});

test('a forwarded address counts only if zoo.cfg says so', async (t) => {
  const proxied = await startAdminServer({ 'IPAuthenticationProvider.usexforwardedfor': 'true' });
  t.after(() => proxied.server.stop());
  for (const address of ['10.0.0.7', 'unknown']) {
    const headers = { 'x-forwarded-for': address };
    assert.equal((await request(`${url}/api/v1/cluster`, { headers })).status, 200);
    assert.match((await request(`${proxied.url}/api/v1/cluster`, { headers })).text, /openTo=all/);
    assert.equal((await request(`${proxied.url}/commands/ruok`, { headers })).status, 200);
  }
});

test('a write with a wrong type, encoding, option or condition changes nothing', async () => {
  const api = new ApiUser(url, { headers: { 'if-match': '*' } });
  await accepted(new ApiUser(url).create('/exact'), 201);
  const json = { data: 'new' };
  const deletion = { op: 'delete', path: '/exact' };
  const cases: [string, string, RequestOptions][] = [
    ['PUT', '/znodes/exact', { json: { data: 2 ** 64 } }],
    ['PUT', '/znodes/exact', { json, body: Buffer.from('{"data":"é"}', 'latin1') }],
    ['PUT', '/znodes/exact', { json, headers: { 'if-none-match': '*' } }],
    ['PUT', '/znodes/exact?dryRun', { json }],
    ['POST', '/multi', { json: [{ ...deletion, version: null }] }],
    ['POST', '/multi?dryRun', { json: [{ ...deletion, version: 0 }] }],
  ];
  for (const each of cases) await accepted(api.send(...each), 400);
  assert.equal((await api.send('GET', '/znodes/exact')).headers.etag, '"0"');
});

test('a visitor that closes its side gets the answer to a command, but keeps no stream', async () => {
  const ask = (path: string): Promise<string> => {
    const { socket, closed } = openRaw(url, `GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`);
    socket.end();
    return closed;
  };
  assert.match(await ask('/commands/ruok'), /"error" : null/);
  assert.doesNotMatch(await ask('/api/v1/events'), /: alive/);
});
