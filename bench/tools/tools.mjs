// Times the tools that walk and change subtrees at two sizes, beside ZooKeeper's shell and server.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@meerkat/client';
import { superuserKey } from '../../tests/support/admin/superuser.ts';
import { zooKeeperClassPath } from '../../tests/support/peers.ts';
import { freePort } from '../../tests/support/ports.ts';
import { choose } from '../shared/choose.mjs';
import { withDirectory, withServer } from '../shared/servers.mjs';
import { printTable, ratio, rounded, whole } from '../shared/table.mjs';
import { targetsOf } from '../shared/targets.mjs';
import { measure } from './measure.mjs';
import { exportFile, exportTree, rows, steps } from './rows.mjs';
import { createTree } from './trees.mjs';

/** @import { Figures, Site } from './measure.mjs' */
/** @import { Row } from './rows.mjs' */
/**
 * @typedef {Map<string, Figures>} Results by the name of the row, and for ZooKeeper by `java
 * <name>`
 */

/** @param {import('../run.mjs').BenchSettings} settings */
export async function tools({ data, only, rows: names, sizes = [100_000, 1_000_000] }) {
  const chosen = choose('--rows', rows, names);
  const hasJava = targetsOf(only).includes('java') && chosen.some(({ zkCli }) => zkCli);
  /** @type {Results[]} */
  const results = [];
  for (const size of sizes) {
    const run = (/** @type {Site | null} */ java) =>
      withSite(data, 'meerkat', size, (site) => measureRows(chosen, site, java));
    results.push(await (hasJava ? withSite(data, 'java', size, run) : run(null)));
  }
  printTable(
    'Processor seconds of tool and server; peak MB of a walk, in brackets of a plan; longest wait of another client',
    [
      '',
      'Interface',
      ...sizes.flatMap((size) => [whole(size), 'of ZooKeeper']),
      'Growth',
      'MB',
      'Wait, ms',
    ],
    chosen.map((row) => lineOf(row, results)),
  );
}

/**
 * @param {Row} row
 * @param {Results[]} results
 */
function lineOf({ name, kind, isWalk }, results) {
  const own = results.map((each) => /** @type {Figures} */ (each.get(name)));
  const [first, last] = /** @type {[Figures, Figures]} */ ([own[0], own.at(-1)]);
  const times = own.flatMap(({ seconds }, at) => {
    const java = results[at]?.get(`java ${name}`);
    return [rounded(seconds), java ? (seconds / java.seconds).toFixed(2) : ''];
  });
  const megabytes = isWalk ? whole(last.megabytes) : `(${whole(last.megabytes)})`;
  const waitMs = Math.max(...own.map((each) => each.waitMs));
  return [name, kind, ...times, ratio(last.seconds, first.seconds), megabytes, whole(waitMs)];
}

/**
 * @param {Row[]} chosen
 * @param {Site} site
 * @param {Site | null} java
 */
async function measureRows(chosen, site, java) {
  /** @type {Results} */
  const results = new Map();
  /** @type {(name: string, figures: Figures) => void} */
  const record = (name, figures) => {
    results.set(name, figures);
    const { seconds, megabytes, waitMs } = figures;
    console.error(`${name}: ${rounded(seconds)} s, ${whole(megabytes)} MB, ${whole(waitMs)} ms`);
  };
  // The creation of the tree has warmed the writes of Java up, and this its reads.
  if (java !== null) await measureZkCli(java, ['ls', '-R', '/t/kafka']);
  for (const row of chosen) {
    await prepare(site, row);
    record(row.name, await measure(site, (run) => row.use(run, site)));
    if (java !== null && row.zkCli) record(`java ${row.name}`, await measureZkCli(java, row.zkCli));
  }
  return results;
}

/**
 * Makes what a row needs, if the row before has not left it.
 * @param {Site} site
 * @param {Row} row
 */
async function prepare(site, { name, copy }) {
  if (name === 'import' && !existsSync(exportFile(site)))
    await measure(site, (run) => exportTree(run, site));
  const exists = (await site.zk.exists('/copy')) !== null;
  // The row before an undo is a deletion, unless `--rows` has left it out.
  const needsCopy = copy === 'present' || (copy === 'deleted' && !copied.has(site));
  if (needsCopy && !exists) await measure(site, steps.copy);
  if (exists || needsCopy) copied.add(site);
  const isWanted = copy === undefined || copy === 'present';
  if (!isWanted && (exists || needsCopy)) await measure(site, steps.delete);
}

/** The sites that have had a /copy. */
const copied = new WeakSet();

/**
 * @param {Site} site
 * @param {string[]} words
 */
function measureZkCli(site, words) {
  const main = ['-cp', zooKeeperClassPath, 'org.apache.zookeeper.ZooKeeperMain'];
  const quiet = '-Dorg.slf4j.simpleLogger.defaultLogLevel=off';
  const args = [quiet, ...main, '-server', site.server.connectString, ...words];
  return measure(site, (run) => run('java', `-Djute.maxbuffer=${javaMaxBuffer}`, ...args));
}

/** ZooKeeper cannot list the widest parent with its default. */
const javaMaxBuffer = 64_000_000;

/**
 * Calls `use` with a standalone server that has the tree.
 * @template T
 * @param {string} parent on the disk to measure
 * @param {'java' | 'meerkat'} target
 * @param {number} size
 * @param {(site: Site) => Promise<T>} use
 */
async function withSite(parent, target, size, use) {
  const port = await freePort();
  const admin = { 'admin.enableServer': 'true', 'admin.serverPort': `${port}` };
  const config = { ...superuserKey, ...(target === 'meerkat' && admin) };
  return withDirectory(parent, (directory) => {
    const dataDirectory = join(directory, 'data');
    return withServer({ target, dataDirectory, config, heap: '3g' }, async (server) => {
      const zk = await connect(server.connectString, { sessionTimeoutMs: 40_000 });
      try {
        await createTree(zk, '/t', size);
        return await use({ server, zk, directory, adminUrl: `http://127.0.0.1:${port}` });
      } finally {
        await zk.close();
      }
    });
  });
}
