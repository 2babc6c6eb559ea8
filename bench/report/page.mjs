// Turns the results of a report into Markdown and a picture.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../tools/set-up.mjs';
import { writeBlocks } from '../shared/pages.mjs';
import { fixed, formatTable, megabytes, whole } from '../shared/table.mjs';
import { emptyFollower } from '../tail/tail.mjs';
import { drawChart } from './chart.mjs';

/** @typedef {import('./report.mjs').Results} Results */

/** A smaller advantage is within the noise of a shared machine. */
const clearFactor = 1.2;

const blocks = { method, behind, ensembles, throughput, floor, costs, tail, footprint };

/** @param {Results} results */
export function writePage(results) {
  /** @type {[string, string][]} */
  const texts = Object.entries(blocks).map(([name, render]) => [name, render(results)]);
  writeBlocks('docs/internals/performance.md', Object.fromEntries(texts));
  const chart = drawChart('Requests per second of three members', speeds(results.ensembles));
  writeFileSync(join(root, 'docs/images/performance-throughput.svg'), chart);
}

/** @param {Results} results */
function method(results) {
  const { date, machine, ...parts } = results;
  return `The next six sections were measured on ${date}, with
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

${listOf(0, 1)}

Meerkat's lead is below a factor of ${clearFactor}, and so within the noise, in:

${listOf(1, clearFactor)}`;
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
  const rows = measured.map(({ name, java, meerkat }) => [
    name,
    ...[java.perSecond, meerkat.perSecond].map(whole),
    fixed(meerkat.perSecond / java.perSecond, 1),
    ...[java.p999Us, meerkat.p999Us].map(asMs),
  ]);
  return `Requests per second with ${settings.connections} connections, and their p99.9 in ms:

${formatTable(['Workload', 'Java', 'Meerkat', 'Ratio', 'Java p99.9', 'Meerkat p99.9'], rows)}`;
}

/** @param {Results} results */
function floor({ floor: { measured } }) {
  const { single, pipelined } = measured.perSecond;
  const { sync, read, write } = measured.us;
  return `- A server in C that only sends fixed replies answers ${whole(single)} reads per second one at a time, and ${whole(pipelined)} pipelined.
- A durable write needs at least a round trip and an \`fdatasync\`. One client's read from a standalone Meerkat takes ${whole(read)} µs, and
  an \`fdatasync\` ${whole(sync)} µs. The client's write takes ${whole(write)} µs, or ${fixed(write / (sync + read), 2)} times these two together.`;
}

/** @param {Results} results */
function costs({ costs: { measured, settings } }) {
  const rows = measured.map(({ name, java, oneThread, ioThread }) => [
    name,
    ...[java, oneThread, ioThread].map(
      ({ allUs, serialUs }) => `${fixed(allUs, 1)} (${fixed(serialUs, 1)})`,
    ),
  ]);
  return `Microseconds of all threads, while ${settings.connections} connections send one request at a time:

${formatTable(['Request', 'Java', 'Meerkat, `ioThreads=0`', 'Meerkat, one I/O thread'], rows)}`;
}

/** @param {Results} results */
function tail({ tail: { measured, settings } }) {
  const rows = measured.map(({ name, java, meerkat }) => [
    name,
    ...[java, meerkat].flatMap(({ p99Us, p999Us }) => [p99Us, p999Us].map(asMs)),
  ]);
  const head = ['Reads during', 'Java p99', 'p99.9', 'Meerkat p99', 'p99.9'];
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
  return formatTable(['', 'Java', 'Meerkat'], rows);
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
  const format = (/** @type {number} */ ms) => `${whole(ms)} ms`;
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
  return fixed(us / 1000, us < 10_000 ? 2 : 1);
}
