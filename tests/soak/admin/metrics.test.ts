import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { History } from '@meerkat/api';
import { declareStore } from '@meerkat/cli';
import { connect } from '@meerkat/client';
import { startAdminEnsemble } from '../../support/admin/admin-servers.ts';
import { request } from '../../support/admin/http.ts';
import { startPrometheus } from '../../support/admin/prometheus.ts';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { until } from '../../support/until.ts';

const read = (path: string): string => readFileSync(join(repositoryRoot, path), 'utf8');
const alertCases = 'tests/soak/admin/testdata/alert-cases.yaml';
const alerts = read('deploy/monitoring/alerts.yaml');
const officialSeries = [
  ...read('tests/soak/admin/testdata/dashboard-10465.tsv').matchAll(/^(.*)\t(.*)\t(.*)$/gm),
].map(([, panel = '', series = '', type = '']) => ({ panel, series, type }));

/** A panel also plots the past. A quantile is NaN again a minute after its last value. */
const atAnyTime = (query: string): string => `max_over_time((${query})[5m:1s])`;

peerTest('Prometheus reads the metrics of an ensemble', ['prometheus'], async (t) => {
  const store = temporaryDirectory('store');
  declareStore(store);
  const { ensemble, urlOf } = await startAdminEnsemble(t, {
    config: { snapCount: 500, syncLimit: 600, 'backup.store': store },
  });
  const untilData = await startPrometheus(t, [1, 2, 3].map(urlOf));
  const leader = await ensemble.leader();
  const url = urlOf(leader.id);
  const zk = await connect(leader.connectString, { sessionTimeoutMs: 60_000 });
  t.after(() => zk.close());
  // A restart replays transactions from the log.
  await zk.create('/tasks');
  await untilData(['count(sync_processor_request_queued >= 2) == 3']);
  // A rate needs a sample from before the other writes.
  await untilData(['count(ack_latency_count > 0) == 3']);
  const follower = ensemble.member((leader.id % 3) + 1);
  await follower.kill();
  follower.start();
  await follower.untilServing();
  await Promise.all(Array.from({ length: 1000 }, (_, i) => zk.create(`/tasks/${i}`)));
  await zk.getData('/tasks');
  await zk.close();

  await t.test(
    '55 panels of the official dashboard have data, with the types of Java',
    async () => {
      assert.equal(new Set(officialSeries.map(({ panel }) => panel)).size, 55);
      const { text } = await request(`${url}/metrics`);
      for (const { series, type } of officialSeries) {
        const name = type === 'summary' ? series.replace(/_(sum|count)$/, '') : series;
        assert.ok(text.includes(`# TYPE ${name} ${type}\n`), `${name} is a ${type}`);
        // A panel plots a series, or the rate of one that is no quantile.
        const selector = `${series}{instance=~".+"}`;
        const isQuantile = type === 'summary' && name === series;
        await untilData(isQuantile ? [atAnyTime(selector)] : [selector, `rate(${selector}[5m])`]);
      }
      await untilData(
        ['election_time', 'fsynctime', 'snapshottime'].map((name) => `${name}_sum / ${name}_count`),
      );
    },
  );

  await t.test('only the leader reports on replication, and counts each transaction', async () => {
    await untilData([
      `count(leader_uptime) == 1`,
      'commit_count == 1003',
      'quorum_ack_latency_count == 1003 and quorum_ack_latency_sum > 0',
      `ack_latency_count{key="${follower.id}"} == 1001`,
      'count(ack_latency_count == 1003) == 2',
      'max(meerkat_learner_lag_transactions) == 0',
      'meerkat_epoch_transactions_max - meerkat_epoch_transactions_left == 1003',
    ]);
  });

  await t.test("all panels of Meerkat's dashboard have data", async () => {
    const { panels } = JSON.parse(read('deploy/monitoring/dashboard.json')) as {
      panels: { targets?: { expr: string }[] }[];
    };
    const queries = panels.flatMap(({ targets = [] }) =>
      targets.map(({ expr }) => atAnyTime(expr)),
    );
    await untilData(
      queries.map((query) =>
        query
          .replaceAll('$job', 'meerkat')
          .replaceAll('$instance', '.+')
          .replaceAll('$__rate_interval', '5m'),
      ),
    );
  });

  await t.test('the alert rules use metrics that exist', async () => {
    const names = new Set(read(alertCases).match(/(?<=series: ')\w+/g));
    // This ensemble has no certificates.
    assert.ok(names.delete('meerkat_certificate_expires_seconds'));
    await untilData([...names]);
  });

  await t.test("promtool objects only to ZooKeeper's names", async () => {
    const { text: input } = await request(`${url}/metrics`);
    const { status, stderr } = spawnSync('promtool', ['check', 'metrics'], {
      input,
      encoding: 'utf8',
    });
    // The status of a syntax error is 1.
    assert.equal(status, 3, stderr);
    assert.doesNotMatch(stderr, /^(meerkat|process)_/m);
  });

  await t.test('counters keep their names when OpenMetrics is requested', async () => {
    const accept = 'application/openmetrics-text; version=1.0.0';
    const { headers, text } = await request(`${url}/metrics`, { headers: { accept } });
    assert.match(headers['content-type'] ?? '', /^text\/plain; version=0\.0\.4/);
    assert.match(text, /^commit_count 1003$/m);
    assert.doesNotMatch(text, /commit_count_total/);
  });

  await t.test('the history has the writes, and refuses an unknown series', async () => {
    await until('the history has the writes', async () => {
      const response = await request(`${url}/api/v1/history?series=znodes,fsyncP99Ms`);
      const { znodes = [], fsyncP99Ms = [] } = response.json<History>().series;
      return znodes.at(-1) === 1006 && fsyncP99Ms.some((value) => value !== null);
    });
    assert.equal((await request(`${url}/api/v1/history?series=__proto__`)).status, 400);
  });
});

peerTest('each alert fires for its fault, and not without it', ['prometheus'], () => {
  assert.deepEqual(
    [...new Set(read(alertCases).match(/(?<=alertname=")\w+/g))],
    alerts.match(/(?<=alert: )\w+/g),
  );
  const args = ['test', 'rules', join(repositoryRoot, alertCases)];
  const { status, stdout, stderr } = spawnSync('promtool', args, { encoding: 'utf8' });
  assert.equal(status, 0, stdout + stderr);
});
