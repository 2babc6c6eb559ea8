// Measures the latency of a client's reads and writes with and without idle event streams.
import { once } from 'node:events';
import { get } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '@meerkat/client';
import { freePort } from '../tests/dist/harness/ports.js';
import { adminKeys } from '../tests/dist/support/admin/admin-servers.js';
import { withEmptyServer } from './servers.mjs';
import { fixed, median, printTable } from './table.mjs';

const rounds = 5;

/** @param {import('./run.mjs').BenchSettings} settings */
export async function eventStreams({ data, seconds }) {
  const port = await freePort();
  await withEmptyServer(data, { config: adminKeys(port) }, (server) =>
    compare(server.connectString, port, (1000 * seconds) / rounds),
  );
}

/**
 * @param {string} address
 * @param {number} port
 * @param {number} roundMs
 */
async function compare(address, port, roundMs) {
  const zk = await connect(address);
  await zk.create('/busy');
  const calls = { get: () => zk.getData('/busy'), set: () => zk.setData('/busy', 'x') };
  /** @type {Record<string, number[][]>} */
  const results = {};
  for (const call of Object.values(calls)) await latencies(call, roundMs);
  for (let round = 0; round < 2 * rounds; round++) {
    const streams = round % 2 === 0 ? [] : await openStreams(port);
    // Refused connections stay open for a second.
    await delay(1200);
    for (const [name, call] of Object.entries(calls)) {
      const row = `${name}, ${streams.length} streams`;
      results[row] = [...(results[row] ?? []), await latencies(call, roundMs)];
    }
    for (const stream of streams) stream.destroy();
  }
  await zk.close();
  printTable(
    `One client, with and without 1,000 attempts to open an idle stream; medians of ${rounds} rounds`,
    ['', 'p50, ms', 'p99, ms'],
    Object.entries(results).map(([row, runs]) => [
      row,
      ...[0.5, 0.99].map((share) =>
        fixed(median(runs.map((run) => run[Math.floor(share * run.length)] ?? 0)), 3),
      ),
    ]),
  );
}

/**
 * Returns the accepted streams.
 * @param {number} port
 */
async function openStreams(port) {
  const streams = [];
  for (let count = 0; count < 1000; count++) {
    const options = { agent: false, localAddress: `127.0.2.${1 + (count % 50)}` };
    const request = get(`http://127.0.0.1:${port}/api/v1/events?path=/idle`, options);
    const [response] = /** @type {[import('node:http').IncomingMessage]} */ (
      await once(request, 'response')
    );
    if (response.resume().statusCode === 200) streams.push(response);
  }
  return streams;
}

/**
 * Returns the sorted latencies of calls that follow each other, ms.
 * @param {() => Promise<unknown>} call
 * @param {number} durationMs
 */
async function latencies(call, durationMs) {
  const results = [];
  for (const endMs = performance.now() + durationMs; performance.now() < endMs; ) {
    const startMs = performance.now();
    await call();
    results.push(performance.now() - startMs);
  }
  return results.sort((a, b) => a - b);
}
