import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findKey } from '../configuration/key-table.ts';
import { emptyDraft } from '../configuration/settings/draft.ts';
import { httpPorts } from './http-ports.ts';

function portsOf(...lines: string[]): string[] {
  const draft = emptyDraft();
  for (const [key = '', value = ''] of lines.map((line) => line.split('='))) {
    findKey(key)?.apply(draft, value, assert.fail);
  }
  return httpPorts(draft.server).map(({ host, port, isRequired, tls }) => {
    const protocol = tls === null ? 'http' : tls.acceptsPlain ? 'both' : 'https';
    return `${protocol} ${host}:${port}${isRequired ? '' : ' optional'}`;
  });
}

test('the admin server listens on loopback unless it is enabled explicitly', () => {
  assert.deepEqual(portsOf(), ['http 127.0.0.1:8080 optional']);
  assert.deepEqual(portsOf('admin.serverPort=9'), ['http 127.0.0.1:9']);
  assert.deepEqual(portsOf('admin.enableServer=true'), ['http 0.0.0.0:8080']);
  assert.deepEqual(portsOf('admin.enableServer=false', 'metricsProvider.httpPort=9'), []);
});

test('a port for metrics with TLS has no plain one beside it unless that is set', () => {
  const base = ['admin.enableServer=false', 'metricsProvider.className=PrometheusMetricsProvider'];
  const secure = [...base, 'metricsProvider.httpsPort=9'];
  assert.deepEqual(portsOf(...base), ['http 0.0.0.0:7000']);
  assert.deepEqual(portsOf(...secure), ['https 0.0.0.0:9']);
  assert.deepEqual(portsOf(...secure, 'metricsProvider.httpPort=9'), ['both 0.0.0.0:9']);
});

test('a misspelt value is an error, never a more open server', () => {
  for (const line of ['forceHttps=ture', 'writes=no', 'commandURL=/api/v1', 'hosts=*']) {
    assert.throws(() => portsOf(`admin.${line}`), { name: 'ValueError' });
  }
});
