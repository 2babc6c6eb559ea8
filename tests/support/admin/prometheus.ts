import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { temporaryDirectory } from '../paths.ts';
import { freePort } from '../ports.ts';
import { RunningProgram } from '../running-program.ts';
import { until } from '../until.ts';
import { request } from './http.ts';

/** Waits until each query returns a number other than NaN. */
export type UntilData = (queries: readonly string[]) => Promise<void>;

/** Starts a Prometheus that scrapes admin servers as the job `meerkat`, until the test ends. */
export async function startPrometheus(t: TestContext, urls: readonly string[]): Promise<UntilData> {
  const cwd = temporaryDirectory('prometheus');
  const targets = urls.map((url) => new URL(url).host);
  const job = { job_name: 'meerkat', scrape_interval: '1s', static_configs: [{ targets }] };
  writeFileSync(join(cwd, 'prometheus.yaml'), JSON.stringify({ scrape_configs: [job] }));
  return startPrometheusIn(t, cwd);
}

/** Starts a Prometheus with the `prometheus.yaml` of a folder, until the test ends. */
export async function startPrometheusIn(t: TestContext, cwd: string): Promise<UntilData> {
  const address = `127.0.0.1:${await freePort()}`;
  const args = [
    '--config.file=prometheus.yaml',
    '--storage.tsdb.path=data',
    `--web.listen-address=${address}`,
  ];
  const prometheus = new RunningProgram(args, cwd, ['prometheus']);
  t.after(() => prometheus.close('SIGKILL'));

  const hasData = async (query: string): Promise<boolean> => {
    assert.equal(prometheus.ending, null, prometheus.output);
    const url = `http://${address}/api/v1/query?query=${encodeURIComponent(query)}`;
    const response = await request(url).catch(() => null);
    if (response === null || response.status === 503) return false;
    assert.equal(response.status, 200, response.text);
    const { data } = response.json<{ data: { result: { value: [number, string] }[] } }>();
    return data.result.some(({ value }) => Number.isFinite(Number(value[1])));
  };
  return async (queries) => {
    for (const query of queries) await until(`${query} has data`, () => hasData(query));
  };
}
