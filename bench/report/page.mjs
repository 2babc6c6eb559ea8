// Turns the results of a report into Markdown.
import { clearFactor, writeBlocks } from '../shared/pages.mjs';
import { formatTable, rounded, whole } from '../shared/table.mjs';
import { emptyFollower } from '../tail/tail.mjs';

/** @typedef {import('./report.mjs').Results} Results */

/** The page has these workloads, and those in which ZooKeeper is better. */
const mainWorkloads = [
  'getData, one at a time',
  'getData, 50 pipelined',
  'setData, one at a time',
  "Kafka's mix, 10 pipelined",
];

const blocks = { method, behind, ensembles, throughput, floor, costs, tail, footprint };

/**
 * Writes the blocks of the page, and prints them.
 * @param {Results} results
 */
export function writePage(results) {
  /** @type {[string, string][]} */
  const texts = Object.entries(blocks).map(([name, render]) => [name, render(results)]);
  for (const [name, text] of texts) console.log(`\n${name}:\n\n${text}`);
  writeBlocks('docs/internals/performance.md', Object.fromEntries(texts));
}

/** @param {Results} results */
function method(results) {
  const { date, machine, ...parts } = results;
  return `This section and its parts were measured on ${date}, with
${machine}:

\`\`\`sh
${[...new Set(Object.values(parts).map(({ command }) => command))].join('\n')}
\`\`\``;
}

/** @param {Results} results */
function behind(results) {
  const measured = [
    ...results.ensembles.measured.map((row) => ({ ...row, name: `three members: ${row.name}` })),
    ...results.throughput.measured.map((row) => ({ ...row, name: `standalone: ${row.name}` })),
  ];
  const rates = speeds({ measured }).map(({ name, java, meerkat }) => ({
    name: `throughput, ${name}`,
    lead: meerkat / java,
  }));
  const latencies = [
    ...measured.map(({ name, java, meerkat }) => ({
      name: `p99.9, ${name}`,
      java: java.p999Us,
      meerkat: meerkat.p999Us,
    })),
    ...results.tail.measured.flatMap(({ name, java, meerkat }) => [
      { name: `p99 during ${name}`, java: java.p99Us, meerkat: meerkat.p99Us },
      { name: `p99.9 during ${name}`, java: java.p999Us, meerkat: meerkat.p999Us },
    ]),
  ];
  const sizes = [...latencies, ...footprintRows(results)].map(({ name, java, meerkat }) => ({
    name,
    lead: java / meerkat,
  }));
  const listOf = (/** @type {number} */ from, /** @type {number} */ to) =>
    [...rates, ...sizes]
      .filter(({ lead }) => lead >= from && lead < to)
      .map(({ name }) => `- ${name}`)
      .join('\n') || '- none of these figures';
  return `ZooKeeper is ahead in:

${listOf(0, 1 / clearFactor)}

The two differ by less than a factor of ${clearFactor}, and so within the noise, in:

${listOf(1 / clearFactor, clearFactor)}`;
}

/** @param {Results} results */
function ensembles(results) {
  return speedTable(results.ensembles);
}

/** @param {Results} results */
function throughput(results) {
  return speedTable(results.throughput);
}

/** @param {Results['ensembles' | 'throughput']} part */
function speedTable({ measured, settings }) {
  const rows = measured
    .filter(
      ({ name, java, meerkat }) =>
        mainWorkloads.includes(name) ||
        java.perSecond > meerkat.perSecond ||
        java.p999Us < meerkat.p999Us,
    )
    .map(({ name, java, meerkat }) => [
      name,
      ...[java.perSecond, meerkat.perSecond].map(rounded),
      ...[java.p999Us, meerkat.p999Us].map(asMs),
    ]);
  return `Requests per second with ${settings.connections} connections, and their p99.9 in ms:

${formatTable(['Workload', 'ZooKeeper', 'Meerkat', 'ZooKeeper p99.9', 'Meerkat p99.9'], rows)}`;
}

/** @param {Results} results */
function floor({ floor: { measured } }) {
  const { single, pipelined } = measured.perSecond;
  const { sync, read, write } = measured.us;
  return `- A server in C that only sends fixed replies answers ${rounded(single)} reads per second one at a time, and ${rounded(pipelined)} pipelined.
- A durable write needs at least a round trip and an \`fdatasync\`. One client's read from a standalone Meerkat takes ${rounded(read)} µs, and
  an \`fdatasync\` ${rounded(sync)} µs. The client's write takes ${rounded(write)} µs.`;
}

/** @param {Results} results */
function costs({ costs: { measured, settings } }) {
  const rows = measured.map(({ name, java, oneThread, ioThread }) => [
    name,
    ...[java, oneThread, ioThread].map(
      ({ allUs, serialUs }) => `${rounded(allUs)} (${rounded(serialUs)})`,
    ),
  ]);
  return `Microseconds of all threads, while ${settings.connections} connections send one request at a time:

${formatTable(['Request', 'ZooKeeper', 'Meerkat, `ioThreads=0`', 'Meerkat, one I/O thread'], rows)}`;
}

/** @param {Results} results */
function tail({ tail: { measured, settings } }) {
  const rows = measured.map(({ name, java, meerkat }) => [
    name,
    ...[java, meerkat].flatMap(({ p99Us, p999Us }) => [p99Us, p999Us].map(asMs)),
  ]);
  const head = ['Reads during', 'ZooKeeper p99', 'p99.9', 'Meerkat p99', 'p99.9'];
  return `Latency in ms. The tree has ${whole(settings.znodes)} znodes, except for the expiry.

${formatTable(head, rows)}`;
}

/** @param {Results} results */
function footprint(results) {
  const rows = footprintRows(results).map(({ name, java, meerkat, format }) => [
    name,
    format(java),
    format(meerkat),
  ]);
  return formatTable(['', 'ZooKeeper', 'Meerkat'], rows);
}

/** @param {{ measured: import('../throughput/workloads.mjs').SpeedRow[] }} part */
function speeds({ measured }) {
  return measured.map(({ name, java, meerkat }) => ({
    name,
    java: java.perSecond,
    meerkat: meerkat.perSecond,
  }));
}

/** @param {Results} results */
function footprintRows({ footprint: { measured, settings }, tail: tails }) {
  const tree = `${whole(settings.znodes)} znodes`;
  const both = (/** @type {'restartMs' | 'idleBytes' | 'loadedBytes'} */ key) => ({
    java: measured.java[key],
    meerkat: measured.meerkat[key],
  });
  const follower = tails.measured.find(({ name }) => name === emptyFollower);
  const format = (/** @type {number} */ ms) => `${rounded(ms / 1000)} s`;
  const megabytes = (/** @type {number} */ bytes) => `${rounded(bytes / 1e6)} MB`;
  return [
    { name: `restart with ${tree}`, ...both('restartMs'), format },
    {
      name: `an empty follower serves ${whole(tails.settings.znodes)} znodes after`,
      java: follower?.java.durationMs ?? Number.NaN,
      meerkat: follower?.meerkat.durationMs ?? Number.NaN,
      format,
    },
    { name: `resident memory with ${tree}`, ...both('loadedBytes'), format: megabytes },
    { name: 'resident memory when idle', ...both('idleBytes'), format: megabytes },
  ];
}

/** @param {number} us */
function asMs(us) {
  return rounded(us / 1000);
}
