import assert from 'node:assert/strict';
import { copyFileSync, readFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { expired, TestAuthority, type TestCertificate } from '../../support/security/pki.ts';
import { until } from '../../support/until.ts';

const superuser = { 'X509AuthenticationProvider.superUser': 'CN=ann' };

async function start(t: TestContext, config: Record<string, string | number>) {
  const { server, url } = await startAdminServer(config);
  t.after(() => server.stop());
  return { plain: url, secure: url.replace('http', 'https') };
}

function tlsOf(authority: TestAuthority, own?: TestCertificate) {
  return { ...own?.tls, ca: readFileSync(authority.trustStore()) };
}

peerTest(
  'a unified port accepts both protocols, and reloads its certificate',
  ['openssl'],
  async (t) => {
    const [first, second] = [new TestAuthority(), new TestAuthority('Second')];
    const stores = first.issue('server').settings('ssl.quorum.');
    const { plain, secure } = await start(t, {
      ...stores,
      'admin.portUnification': 'true',
      'security.reloadIntervalMs': 20,
    });
    assert.equal((await request(`${plain}/commands/ruok`)).status, 200);
    const { headers } = await request(`${secure}/commands/ruok`, tlsOf(first));
    assert.equal(headers['strict-transport-security'], 'max-age=86400');
    copyFileSync(second.issue('server').keyStore(), stores['ssl.quorum.keyStore.location'] ?? '');
    await until('the new certificate is used', () =>
      request(secure, tlsOf(second)).catch(() => false),
    );
  },
);

peerTest(
  "only valid certificates connect, and a client's is an identity",
  ['openssl'],
  async (t) => {
    const authority = new TestAuthority();
    const revoked = authority.revoke(authority.issue('revoked'));
    const { plain, secure } = await start(t, {
      ...authority.issue('server').settings('ssl.', 'PKCS12'),
      ...superuser,
      'ssl.crlFile': authority.revocationList(),
      'admin.forceHttps': 'true',
      'admin.needClientAuth': 'true',
      'admin.stores': 'client',
    });
    assert.match((await request(`${plain}/commands/ruok`)).text, /needs TLS/);
    const snapshot = (own?: TestCertificate) =>
      request(`${secure}/commands/snapshot?streaming=false`, {
        ...tlsOf(authority, own),
        headers: { authorization: 'x509' },
      });
    const foreign = new TestAuthority('Foreign').issue('ann');
    for (const own of [undefined, foreign, revoked, authority.issue('old', expired)]) {
      await assert.rejects(snapshot(own));
    }
    assert.equal((await snapshot(authority.issue('bob'))).status, 403);
    assert.equal((await snapshot(authority.issue('ann'))).status, 200);
  },
);

peerTest('a port for certificates shows only health to others', ['openssl'], async (t) => {
  const authority = new TestAuthority();
  const { plain, secure } = await start(t, {
    ...authority.issue('server').settings('ssl.'),
    'admin.openTo': 'certificates',
  });
  const [anonymous, ann] = [tlsOf(authority), tlsOf(authority, authority.issue('ann'))];
  for (const url of [plain, secure]) {
    for (const path of ['/health/ready', '/metrics']) {
      assert.equal((await request(url + path, anonymous)).status, 200, url + path);
    }
  }
  for (const path of ['/commands/cons', '/api/v1/sessions', '/api/v1/znodes/zookeeper']) {
    assert.equal((await request(plain + path)).status, 401, path);
    assert.equal((await request(secure + path, anonymous)).status, 401, path);
    assert.equal((await request(secure + path, ann)).status, 200, path);
  }
  const browse = (path: string, headers = {}) =>
    request(secure + path, { ...anonymous, headers: { accept: 'text/html,*/*', ...headers } });
  const page = await browse('/');
  assert.deepEqual([page.status, page.headers['content-type']], [401, 'text/html; charset=utf-8']);
  assert.match(page.text, /needs your certificate.*client\.p12/s);
  assert.match((await browse('/ui/', { 'accept-language': 'zh-CN,zh' })).text, /需要你的证书/);
  assert.equal((await browse('/api/v1/sessions')).json<{ code: string }>().code, 'NOTSIGNEDIN');
  const unknown = await request(`${plain}/`, {
    headers: { accept: 'text/html', host: '<b>a.example' },
  });
  assert.match(unknown.text, /The host &#60;b&#62;a\.example is not/);
  const foreign = tlsOf(authority, new TestAuthority('Foreign').issue('ann'));
  await assert.rejects(request(`${secure}/commands/cons`, foreign));
});

peerTest("a certificate of the members' authority is no identity", ['openssl'], async (t) => {
  const members = new TestAuthority();
  const { secure } = await start(t, {
    ...members.issue('server').settings('ssl.quorum.'),
    ...new TestAuthority('Clients').issue('server').settings('ssl.'),
    ...superuser,
    'admin.forceHttps': 'true',
    'admin.needClientAuth': 'true',
  });
  const asAnn = { ...tlsOf(members, members.issue('ann')), headers: { authorization: 'x509' } };
  assert.equal((await request(`${secure}/commands/snapshot`, asAnn)).status, 401);
});

for (const [stores, prefix, isSeparate] of [
  ['client', 'ssl.', true],
  ['quorum', 'ssl.quorum.', false],
] as const) {
  const verb = isSeparate ? 'uses' : 'does not use';
  peerTest(`with the ${stores} stores, HTTPS ${verb} server.trustStore`, ['openssl'], async (t) => {
    const [common, separate] = [new TestAuthority(), new TestAuthority('Separate')];
    const { secure } = await start(t, {
      ...common.issue('server').settings(prefix),
      [`${prefix}server.trustStore.location`]: separate.certPath,
      'admin.forceHttps': 'true',
      'admin.needClientAuth': 'true',
      'admin.stores': stores,
    });
    const ruok = (issuer: TestAuthority) =>
      request(`${secure}/commands/ruok`, tlsOf(common, issuer.issue('ann')));
    assert.equal((await ruok(isSeparate ? separate : common)).status, 200);
    await assert.rejects(ruok(isSeparate ? common : separate));
  });
}

peerTest('the HTTPS port for Prometheus needs a certificate by default', ['openssl'], async (t) => {
  const authority = new TestAuthority();
  const port = await freePort();
  await start(t, {
    ...authority.issue('server').settings('metricsProvider.ssl.'),
    'metricsProvider.className':
      'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    'metricsProvider.httpHost': '127.0.0.1',
    'metricsProvider.httpsPort': port,
  });
  const url = `https://127.0.0.1:${port}/metrics`;
  await assert.rejects(request(url, tlsOf(authority)));
  assert.equal((await request(url, tlsOf(authority, authority.issue('scraper')))).status, 200);
});

test('settings for HTTPS that cannot take effect prevent the start', async (t) => {
  await assert.rejects(start(t, { 'admin.forceHttps': 'true' }), /ssl.quorum.keyStore.location/);
  await assert.rejects(start(t, { 'admin.needClientAuth': 'true' }), /admin.forceHttps=true/);
});
