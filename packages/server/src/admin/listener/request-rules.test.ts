import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import { test } from 'node:test';
import { RequestRules } from './request-rules.ts';

const options = { commandPath: '/commands', openTo: 'loopback', hosts: ['ui.example'] } as const;

const wide = { kind: 'admin', host: '0.0.0.0' } as const;
const network = { localAddress: '10.0.0.1', secure: false };

function status(
  rules: RequestRules,
  url: string,
  host: string,
  addresses = ['::1'],
  link = network,
): number {
  const request = { method: 'GET', url, headers: { host } };
  return (rules.checkHost(request, link) ?? rules.check(request, addresses))?.status ?? 200;
}

test('on loopback, only the names of the server are accepted', () => {
  const link = { localAddress: '127.0.0.1', secure: false };
  for (const host of ['127.0.0.1', '0.0.0.0']) {
    const rules = new RequestRules({ kind: 'admin', host }, options);
    rules.setMemberHosts(['zk1']);
    const statusOf = (url: string, name: string) => status(rules, url, name, ['::1'], link);
    const own = ['', 'localhost:9000', 'a.localhost', '[::1]:80', 'zk1', 'ui.example', hostname()];
    for (const name of own) assert.equal(statusOf('/ui/', name), 200, name);
    for (const name of ['page', 'page.', 'page.local:8080', 'page.internal', 'a.b.svc']) {
      assert.equal(statusOf('/api/v1/znodes/', name), 421, name);
      assert.equal(status(rules, '/ui/', name, ['::1'], { ...link, secure: true }), 200, name);
      for (const url of ['/metrics', '/health/live', '/commands/mntr']) {
        assert.equal(statusOf(url, name), host === '0.0.0.0' ? 200 : 421, `${host} ${url}`);
      }
    }
  }
});

test('only host names that an attacker cannot register are accepted', () => {
  const rules = new RequestRules(wide, options);
  rules.setMemberHosts(['old.example']);
  rules.setMemberHosts(['ZK1.example']);
  const known =
    '10.0.0.1:80 [::ffff:1.2.3.4]:80 zk1 a.local a.internal a.b.svc ui.example. zk1.example';
  for (const host of [...known.split(' '), hostname()]) {
    assert.equal(status(rules, '/ui/', host), 200, host);
  }
  const foreign =
    'old.example 127.0.0.1.example a.local.example a.xlocal x.ui.example a.example.:80';
  for (const host of foreign.split(' ')) assert.equal(status(rules, '/ui/', host), 421, host);
});

test('under an unknown host name, only the commands of probes answer', () => {
  const rules = new RequestRules(wide, options);
  const statusOf = (name: string) => status(rules, `/commands/${name}`, 'zookeeper.kafka:8080');
  for (const name of ['ruok', 'isro', 'monitor', 'srvr?a']) assert.equal(statusOf(name), 200, name);
  for (const name of ['', 'conf', 'cons', 'stat', 'dump', 'srst', 'snapshot', 'ruok/../conf']) {
    assert.equal(statusOf(name), 421, name);
  }
  const certified = new RequestRules(wide, { ...options, openTo: 'certificates' });
  assert.equal(status(certified, '/commands/ruok', 'zookeeper.kafka'), 401);
});

test('other machines reach only commands, health and metrics, however a path is spelt', () => {
  const rules = new RequestRules(wide, options);
  const open = new RequestRules(wide, { ...options, openTo: 'all' });
  const remote = ['10.0.0.7', '127.0.0.1'];
  for (const url of ['/commands', '/commands/ruok?a', '/metrics', '/health/safe-to-stop']) {
    assert.equal(status(rules, url, 'zk1', remote), 200, url);
  }
  for (const url of ['/ui/', '/%61pi/v1', '/commands/../api', '/health/../api', 'http://a/api']) {
    assert.equal(status(rules, url, 'zk1', remote), 403, url);
    assert.equal(status(open, url, 'zk1', remote), 200, url);
  }
});

test('without a certificate, a port for certificates has only health and metrics', () => {
  const rules = new RequestRules(wide, { ...options, openTo: 'certificates' });
  const remote = ['10.0.0.7'];
  for (const url of ['/metrics', '/health/safe-to-stop']) {
    assert.equal(status(rules, url, 'zk1', remote), 200, url);
  }
  for (const url of ['/ui/', '/commands/cons', '/api/v1/words/cons', '/api/v1/cluster/settings']) {
    assert.equal(status(rules, url, 'zk1'), 401, url);
    assert.equal(rules.check({ method: 'GET', url, headers: {} }, remote, true), null, url);
  }
  assert.equal(status(rules, '/api/v1/cluster?fresh', 'zk1'), 200);
  assert.equal(status(rules, '/api/v1/cluster?fresh', 'zk1', remote), 401);
});

test('a port for certificates needs TLS from other machines', () => {
  const rules = new RequestRules(wide, { ...options, openTo: 'certificates' });
  const plain = { secure: false, address: '10.0.0.7' };
  assert.ok(rules.lacksTls(plain));
  assert.ok(!rules.lacksTls({ ...plain, secure: true }));
  assert.ok(!rules.lacksTls({ ...plain, address: '127.0.0.1' }));
  assert.ok(
    !new RequestRules(
      { ...wide, kind: 'metrics' },
      { ...options, openTo: 'certificates' },
    ).lacksTls(plain),
  );
});
