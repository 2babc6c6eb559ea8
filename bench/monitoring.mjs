// Measures what one scrape a second and three open pages of the console cost a saturated server.
//
// The speed of a machine drifts by more than 1 % between two runs. So one server is measured in
// hundreds of short windows. A window gets all HTTP requests of one second, and the time that it
// loses against its two neighbours is the cost per second. Control windows, treated in the same way
// but without requests, show the noise.
import { readFileSync } from 'node:fs';
import { get } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { fourLetterWord } from '../tests/dist/harness/four-letter-words.js';
import { freePort } from '../tests/dist/harness/ports.js';
import { adminKeys } from '../tests/dist/support/admin/admin-servers.js';
import { measure } from './load.mjs';
import { withEmptyServer } from './servers.mjs';
import { fixed, median, printTable, targetResult, whole } from './table.mjs';

/** @import { ServerProcess } from '../tests/dist/harness/server-process.js' */

const lossPercentMax = 1;
const windowMs = 30;
const idleSeconds = 7;
const charts = 'requestsPerSecond,latencyP50Ms,latencyP99Ms,fsyncP99Ms,outstanding,connections';

/** The requests of the console's overview, each with its interval in seconds. */
const pageRequests = Object.entries({
  '/api/v1/cluster': 1,
  [`/api/v1/history?seconds=900&series=${charts}`]: 2,
  '/api/v1/server': 10,
  '/api/v1/sign-in': 10,
});

/** @typedef {{ ms: number, requests: number, mainMs: number }} Window */
/** @typedef {[before: Window, middle: Window, after: Window]} Triple */

/** @param {import('./run.mjs').BenchSettings} settings */
export async function monitoring(settings) {
  const port = await freePort();
  const idleWithout = await withEmptyServer(settings.data, {}, idlePercent);
  await withEmptyServer(settings.data, { config: adminKeys(port) }, async (server) => {
    const idleWith = await idlePercent(server);
    await visit(port, 0);
    for (const mix of ['get', 'set']) await compare(server, port, mix, settings);
    console.log(
      `Sampling runs in all windows. An idle main thread works ${fixed(idleWith, 2)} % of the time with the admin server, ${fixed(idleWithout, 2)} % without.`,
    );
  });
}

/**
 * @param {ServerProcess} server
 * @param {number} port
 * @param {string} mix
 * @param {import('./run.mjs').BenchSettings} settings
 */
async function compare(server, port, mix, settings) {
  const { connections, warmUpSeconds, generator } = settings;
  const seconds = 5 * settings.seconds;
  const load = { address: server.connectString, mix, depth: 10, connections, warmUpSeconds };
  const running = measure({ ...load, seconds: seconds + 2 }, generator);
  const startMs = performance.now() + 1000 * warmUpSeconds;
  // A server that is monitored has long compiled its routes.
  while (performance.now() < startMs) await visit(port, 0);
  await delay(1000);
  const triples = { visited: /** @type {Triple[]} */ ([]), control: /** @type {Triple[]} */ ([]) };
  for (let second = 0; performance.now() < startMs + 1000 * seconds; second++) {
    triples.visited.push(await measureTriple(server, () => visit(port, second)));
    triples.control.push(await measureTriple(server, async () => {}));
  }
  const { errors, operationsPerSecond } = await running;
  if (errors > 0) throw new Error(`Cannot measure: ${errors} requests have failed`);
  const mainNs = median(triples.control.flat().map((each) => (1e6 * each.mainMs) / each.requests));
  printTable(
    `${mix}: ${whole(operationsPerSecond)} per second, ${whole(mainNs)} ns of the main thread each; ${triples.visited.length} comparisons, 95 % confidence`,
    [
      '',
      'loss of throughput',
      'more time of the main thread per request',
      `under ${lossPercentMax} %`,
    ],
    [rowOf('a scrape per second, three pages', triples.visited), rowOf('control', triples.control)],
  );
}

/**
 * @param {string} name
 * @param {Triple[]} triples
 */
function rowOf(name, triples) {
  const [loss, more] = [extraPercent(triples, 'ms'), extraPercent(triples, 'mainMs')];
  const isClear = Math.abs(loss.mean - lossPercentMax) > loss.error;
  return [
    name,
    ...[loss, more].map(({ mean, error }) => `${fixed(mean, 2)} ± ${fixed(error, 2)} %`),
    isClear ? targetResult(loss.mean < lossPercentMax) : 'unclear: raise --seconds',
  ];
}

/**
 * The time that the middle windows have needed beyond the pace of their neighbours, in percent of
 * that of a whole second.
 * @param {Triple[]} triples
 * @param {'ms' | 'mainMs'} time
 */
function extraPercent(triples, time) {
  const values = triples.map(([before, middle, after]) => {
    const usualMs = before[time] + after[time];
    const extraMs = middle[time] - (middle.requests * usualMs) / (before.requests + after.requests);
    return (100 * extraMs) / ((1000 * usualMs) / (before.ms + after.ms));
  });
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
  const squares = values.reduce((sum, value) => sum + (value - mean) ** 2, 0);
  return { mean, error: 2 * Math.sqrt(squares / (values.length - 1) / values.length) };
}

/**
 * @param {ServerProcess} server
 * @param {() => Promise<unknown>} action runs in the middle window, which lasts until it has ended
 * @returns {Promise<Triple>}
 */
async function measureTriple(server, action) {
  let last = await totals(server);
  const next = async (/** @type {Promise<unknown> | null} */ work) => {
    const first = last;
    await Promise.all([delay(windowMs), work]);
    last = await totals(server);
    return {
      ms: last.ms - first.ms,
      requests: last.requests - first.requests,
      mainMs: last.mainMs - first.mainMs,
    };
  };
  return [await next(null), await next(action()), await next(null)];
}

/** @param {ServerProcess} server */
async function totals(server) {
  const requests = Number(/^Received: (\d+)/m.exec(await fourLetterWord(server.port, 'srvr'))?.[1]);
  return { requests, ms: performance.now(), mainMs: mainThreadMs(server) };
}

/**
 * Unlike `cpuMs`, the scheduler's statistics are not rounded to 10 ms.
 * @param {ServerProcess} server
 */
function mainThreadMs({ pid }) {
  return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8'), 10) / 1e6;
}

/** @param {ServerProcess} server */
async function idlePercent(server) {
  const percents = [];
  for (let second = 0; second < idleSeconds; second++) {
    const beforeMs = mainThreadMs(server);
    await delay(1000);
    percents.push((mainThreadMs(server) - beforeMs) / 10);
  }
  return median(percents);
}

/**
 * Sends the requests of one second.
 * @param {number} port
 * @param {number} second
 */
function visit(port, second) {
  const page = pageRequests.filter(([, every]) => second % every === 0).map(([path]) => path);
  const download = (/** @type {string} */ path) =>
    new Promise((resolve, reject) => {
      get({ host: '127.0.0.1', port, path }, (response) => {
        if (response.statusCode === 200) response.on('end', resolve).resume();
        else reject(new Error(`Cannot measure: ${path} has the status ${response.statusCode}`));
      }).on('error', reject);
    });
  // Another member with an open page sends mntr every two seconds.
  const survey = second % 2 === 1 ? ['/api/v1/words/mntr'] : [];
  return Promise.all(['/metrics', ...survey, ...page, ...page, ...page].map(download));
}
