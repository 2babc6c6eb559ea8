import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import type { Worker } from 'node:worker_threads';
import { connect } from '@meerkat/client';
import { readConfigurationFile, silentLog, startServer } from '@meerkat/server';
import { configure, occupy, run } from '../../support/admin/default-server.ts';
import { request } from '../../support/admin/http.ts';
import { until } from '../../support/until.ts';

const prometheus = [
  'admin.enableServer=false',
  'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
  'metricsProvider.httpHost=127.0.0.1',
];

test('the output names the URL of the console, which browsers can cache', async (t) => {
  const server = run(t, ['admin.serverPort=0'], ['--log-format', 'pretty']);
  const [, url = ''] = await server.printed(/Console: (http:\/\/127\.0\.0\.1:\d+\/)\n/);
  const page = await fetch(url);
  assert.equal(page.url, `${url}ui/`);
  assert.equal(page.headers.get('content-encoding'), 'gzip');
  assert.match(await page.text(), /<script/);
  const headers = { 'if-none-match': page.headers.get('etag') ?? '' };
  assert.equal((await request(page.url, { headers })).status, 304);
});

test("a configured port that is in use ends the start with Java's exit code", async (t) => {
  const port = await occupy(t, 0);
  const admin = run(t, [`admin.serverPort=${port}`]);
  const metrics = run(t, [...prometheus, `metricsProvider.httpPort=${port}`]);
  assert.deepEqual([await admin.exitCode, await metrics.exitCode], [4, 1]);
  assert.match(admin.output, /change admin.serverPort/);
  assert.match(metrics.output, /change metricsProvider.httpPort/);
});

test('the port for Prometheus serves only the metrics', async (t) => {
  const server = run(t, [...prometheus, 'metricsProvider.httpPort=0']);
  const [, url] = await server.printed(/serving metrics at (\S+)\/metrics.*listens on/s);
  assert.equal((await request(`${url}/metrics`)).status, 200);
  for (const path of ['/', '/commands/ruok', '/health/live', '/api/v1/cluster']) {
    assert.equal((await request(url + path)).status, 404);
  }
});

test('a thread that dies is replaced on the same port, and clients notice nothing', async (t) => {
  const created = once(process, 'worker') as Promise<[Worker]>;
  const errors: string[] = [];
  const { config } = readConfigurationFile(configure(['admin.serverPort=0']));
  const server = await startServer(config, { ...silentLog, error: (text) => errors.push(text) });
  const zk = await connect(`127.0.0.1:${server.port}`);
  t.after(() => zk.close().then(() => server.close()));
  const [thread] = await created;
  await thread.terminate();
  await zk.create('/meanwhile', '');
  const url = `${await server.consoleUrl}api/v1/znodes/meanwhile`;
  const response = await until('a new thread listens', () => request(url).catch(() => undefined));
  assert.equal(response.status, 200);
  assert.match(errors.join(), /^the admin server has failed and starts again/);
});
