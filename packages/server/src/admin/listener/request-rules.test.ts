import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import { test } from 'node:test';
import { RequestRules } from './request-rules.ts';

const options = { commandPath: '/commands', openTo: 'loopback', hosts: ['ui.example'] } as const;

function status(rules: RequestRules, url: string, host: string, addresses = ['::1']): number {
  return rules.check({ method: 'GET', url, headers: { host } }, addresses)?.status ?? 200;
}

test('only host names that an attacker cannot register are accepted', () => {
  const rules = new RequestRules('admin', options);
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
  const rules = new RequestRules('admin', options);
  const statusOf = (name: string) => status(rules, `/commands/${name}`, 'zookeeper.kafka:8080');
  for (const name of ['ruok', 'isro', 'monitor', 'srvr?a']) assert.equal(statusOf(name), 200, name);
  for (const name of ['', 'conf', 'cons', 'stat', 'dump', 'srst', 'snapshot', 'ruok/../conf']) {
    assert.equal(statusOf(name), 421, name);
  }
  const certified = new RequestRules('admin', { ...options, openTo: 'certificates' });
  assert.equal(status(certified, '/commands/ruok', 'zookeeper.kafka'), 401);
});

test('other machines reach only commands, health and metrics, however a path is spelt', () => {
  const rules = new RequestRules('admin', options);
  const open = new RequestRules('admin', { ...options, openTo: 'all' });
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
  const rules = new RequestRules('admin', { ...options, openTo: 'certificates' });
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
  const rules = new RequestRules('admin', { ...options, openTo: 'certificates' });
  const plain = { secure: false, address: '10.0.0.7' };
  assert.ok(rules.lacksTls(plain));
  assert.ok(!rules.lacksTls({ ...plain, secure: true }));
  assert.ok(!rules.lacksTls({ ...plain, address: '127.0.0.1' }));
  assert.ok(!new RequestRules('metrics', { ...options, openTo: 'certificates' }).lacksTls(plain));
});
