// Turns the results of a report into Markdown and pictures.
import { fixed, formatTable, megabytes, milliseconds, ratio, whole } from '../table.mjs';
import { tailTable } from '../tail.mjs';
import { throughputTable } from '../throughput.mjs';
import { drawChart } from './chart.mjs';
import { calculate, coreCounts } from './costs.mjs';

/** @typedef {import('./report.mjs').Results} Results */

/** A smaller advantage is within the noise of a shared machine. */
const clearFactor = 1.2;

/** Returns the texts of the page and its pictures, by path. @param {Results} results */
export function renderFiles(results) {
  const sections = [introduction, throughput, costs, moreCores, tail, footprint, commands];
  const cores = coreRows(results).filter((row) => [2, 8, 32].includes(row.cores));
  return {
    'docs/performance.md': sections.map((section) => section(results)).join('\n'),
    'docs/images/performance-throughput.svg': drawChart(
      'Measured requests per second',
      speeds(results),
      'a scale for each pair',
    ),
    'docs/images/performance-cores.svg': drawChart(
      'Calculated requests per second',
      cores,
      'one scale',
    ),
  };
}

/** Returns the part of the README. @param {Results} results */
export function renderSummary(results) {
  return `
![Requests per second of ZooKeeper and Meerkat](docs/images/performance-throughput.svg)

Measured on ${results.date}:
${results.machine}.

${weakPoints(results)}

[docs/performance.md](docs/performance.md) has the whole comparison: latency, memory, processor time
per thread, and a calculation for more cores. \`npm run bench -- report\` repeats it on your machine.

`;
}

/** @param {Results} results */
function introduction(results) {
  return `# Meerkat beside ZooKeeper

\`npm run bench -- report\` wrote this page on ${results.date}, with
${results.machine}.

Both servers have the same \`zoo.cfg\`, with \`forceSync\` on and without an admin server. Values have
100 bytes. The servers take turns, and each number is the median of its rounds. The load runs on the
same machine and needs a part of it, so the ratios mean more than the numbers.

${weakPoints(results)}

Not compared here: large values, watches, and the throughput of ensembles
(\`npm run bench -- ensemble\`).
`;
}

/** @param {Results} results */
function weakPoints(results) {
  const slower = (/** @type {import('./chart.mjs').Pair[]} */ pairs, note = '') =>
    pairs
      .filter(({ java, meerkat }) => meerkat < clearFactor * java)
      .map(
        ({ name, java, meerkat }) => `- ${name}${note}: ${ratio(meerkat, java)} Java's throughput`,
      );
  const latencies = [
    ...results.throughput.measured,
    ...results.tail.measured.map((row) => ({ ...row, name: `reads during ${row.name}` })),
  ].map(({ name, java, meerkat }) => ({
    name: `p99.9 of ${name}`,
    java: java.p999Us,
    meerkat: meerkat.p999Us,
    format: milliseconds,
  }));
  const larger = [...latencies, ...footprintRows(results)]
    .filter(({ java, meerkat }) => java < clearFactor * meerkat)
    .map(
      ({ name, java, meerkat, format }) => `- ${name}: ${format(meerkat)}, Java ${format(java)}`,
    );
  return [
    `**Where Meerkat is not ahead**, or by less than ${clearFactor} x:\n`,
    ...slower(speeds(results)),
    ...slower(coreRows(results), ' (calculated)'),
    ...larger,
    '- One thread runs all requests, so more cores help with sockets and TLS only. A Java member of an\n  ensemble also runs reads in several threads.',
  ].join('\n');
}

/** @param {Results} results */
function throughput({ throughput: { measured, settings } }) {
  const { head, rows } = throughputTable(measured);
  return `## Throughput

Requests per second of a standalone server with ${settings.connections} connections.

![Requests per second of ZooKeeper and Meerkat](images/performance-throughput.svg)

${formatTable(head, rows)}
`;
}

/** @param {Results} results */
function costs({ costs: { measured, settings } }) {
  const rows = measured.flatMap(({ name, java, oneThread, ioThread }) =>
    Object.entries({
      Java: java,
      'Meerkat, `ioThreads=0`': oneThread,
      'Meerkat, one I/O thread': ioThread,
    }).map(([server, { allUs, serialUs, serialThread, selectorUs }]) => [
      `${name}: ${server}`,
      fixed(allUs, 1),
      `${serialThread} ${fixed(serialUs, 1)}`,
      selectorUs > 0 ? fixed(selectorUs, 1) : '',
      fixed(allUs - serialUs - selectorUs, 1),
    ]),
  );
  return `## Processor time per request

Microseconds, including the kernel, while ${settings.connections} connections send one request at a time. A serial thread
exists only once, however many cores there are. The threads of Java's compilers are not counted.

${formatTable(['', 'all threads', 'busiest serial thread', 'selectors', 'others'], rows)}
`;
}

/** @param {Results} results */
function moreCores(results) {
  const rows = coreRows(results).map(({ name, java, oneThread, meerkat }) => [
    name,
    ...[java, oneThread, meerkat].map(whole),
    ratio(meerkat, java),
  ]);
  return `## More cores

**These numbers are calculated, not measured.** The throughput is the smallest of three limits:
cores / time of all threads, 1 / time of the busiest serial thread, and selectors / their time. The
assumptions are:

- The clients run on other machines, and there are enough of them. Disk and network are no limit.
- The time per request stays as measured. In reality, larger batches lower it, and traffic between
  cores raises it.
- Java is standalone, and has its default of max(1, ⌊√(cores / 2)⌋) selectors.
- Meerkat has enough I/O threads, and they have all connections.

![Calculated requests per second by cores](images/performance-cores.svg)

${formatTable(['', 'Java', 'Meerkat, `ioThreads=0`', 'Meerkat', 'ratio'], rows)}
`;
}

/** @param {Results} results */
function tail({ tail: { measured, settings } }) {
  const { head, rows } = tailTable(measured);
  return `## The slowest reads

A read is sent every millisecond without waiting for replies, so that a pause counts in full. The
tree has ${whole(settings.znodes)} znodes, except for the expiry. The first row shows the noise of the machine. A
collection or a purge lasts a few seconds at most, so its p99.9 is close to its maximum. For Java,
a second JVM starts both, which also takes processor time.

${formatTable(head, rows)}
`;
}

/** @param {Results} results */
function footprint(results) {
  const rows = footprintRows(results).map(({ name, java, meerkat, format }) => [
    name,
    format(java),
    format(meerkat),
    fixed(meerkat / java, 2),
  ]);
  return `## Restart and memory

Both servers start from copies of one directory. Java may use a heap of 4 GB; with a smaller one, it
takes less memory and collects more often.

${formatTable(['', 'Java', 'Meerkat', 'share'], rows)}
`;
}

/** @param {Results} results */
function commands(results) {
  const parts = [results.throughput, results.costs, results.tail, results.footprint];
  return `## Repeat it

On Debian, in a clone of the repository, with nothing else running:

\`\`\`sh
sudo apt install zookeeper libzookeeper-java openjdk-17-jdk-headless
${[...new Set(parts.map(({ command }) => command))].join('\n')}
\`\`\`
`;
}

/** @param {Results} results */
function speeds({ throughput: { measured } }) {
  return measured.map(({ name, java, meerkat }) => ({
    name,
    java: java.perSecond,
    meerkat: meerkat.perSecond,
  }));
}

/** @param {Results} results */
function coreRows({ costs: { measured } }) {
  return measured.flatMap((row) =>
    coreCounts.map((cores) => ({
      name: `${row.name}, ${cores} cores`,
      cores,
      ...calculate(row, cores),
    })),
  );
}

/** @param {Results} results */
function footprintRows({ footprint: { measured, settings } }) {
  const tree = `${whole(settings.znodes)} znodes`;
  const both = (/** @type {'restartMs' | 'idleBytes' | 'loadedBytes'} */ key) => ({
    java: measured.java[key],
    meerkat: measured.meerkat[key],
  });
  return [
    {
      name: `restart with ${tree}`,
      ...both('restartMs'),
      format: (/** @type {number} */ ms) => `${whole(ms)} ms`,
    },
    { name: `resident memory with ${tree}`, ...both('loadedBytes'), format: megabytes },
    { name: 'resident memory of an idle server', ...both('idleBytes'), format: megabytes },
  ];
}
