// The features that the benchmark times, through each of their interfaces. All work on the tree /t.
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { repositoryRoot } from '../../tests/support/paths.ts';
import { meerkatPath } from '../../tests/support/shipped-command.ts';
import { superuser } from './measure.mjs';
import { widestPath } from './trees.mjs';

/** @import { Run, Site } from './measure.mjs' */

/**
 * @typedef {object} Row
 * @property {string} name
 * @property {string} kind for `--rows`: its interface
 * @property {(run: Run, site: Site) => Promise<unknown>} use
 * @property {string[]} [zkCli] the same in ZooKeeper's shell
 * @property {'present' | 'absent' | 'deleted'} [copy] what the subtree /copy has to be before
 * @property {boolean} [isWalk] whether its memory is not meant to grow with the tree
 */

/** @param {string[]} words */
const meerkat =
  (...words) =>
  (/** @type {Run} */ run) =>
    run(process.execPath, meerkatPath, ...words);
/** @param {string[]} words */
const shell = (...words) => meerkat('shell', '--bare', ...words);

/**
 * @param {Run} run
 * @param {Site} site
 * @param {string} method
 * @param {string} target
 */
function http(run, { adminUrl }, method, target) {
  const headers = [
    `Authorization: ${superuser}`,
    'If-Match: *',
    'Content-Type: application/json',
  ].flatMap((each) => ['-H', each]);
  const body = method === 'GET' ? [] : ['-d', '{}'];
  return run(
    'curl',
    '-sS',
    '--fail-with-body',
    '-X',
    method,
    ...headers,
    ...body,
    `${adminUrl}/api/v1${target}`,
  );
}

/**
 * Asks for a preview, and then for that plan, as the console does.
 * @param {string} method
 * @param {string} target
 */
const confirmed = (method, target) => async (/** @type {Run} */ run, /** @type {Site} */ site) => {
  const preview = readFileSync(await http(run, site, method, `${target}&dryRun`), 'utf8');
  const { digest } = /** @type {{ digest: string }} */ (JSON.parse(preview));
  await http(run, site, method, `${target}&digest=${digest}`);
};

/** Programs load a bundle, as users do. With the sources, they would also time their loading. */
const bundledClient = join(repositoryRoot, '.build', 'bench-client.mjs');
buildSync({
  entryPoints: [join(repositoryRoot, 'packages/client/src/index.ts')],
  outfile: bundledClient,
  bundle: true,
  platform: 'node',
  format: 'esm',
});

/** @param {string} body runs with a client `zk` */
const program = (body) => (/** @type {Run} */ run) => {
  const client = JSON.stringify(bundledClient);
  const text = `const { connect } = await import(${client}); const zk = await connect(process.env.MEERKAT_SERVER); ${body}; await zk.close();`;
  return run(process.execPath, '--input-type=module', '-e', text);
};

/** @param {Site} site */
export const exportFile = ({ directory }) => join(directory, 'export.jsonl');

/**
 * @param {Run} run
 * @param {Site} site
 */
export function exportTree(run, site) {
  rmSync(exportFile(site), { force: true });
  return shell('export', '/t', exportFile(site))(run);
}

const topic = '/t/kafka/brokers/topics/orders-7';

/** Makes /copy from the tree, and removes it. */
export const steps = {
  copy: shell('cp', '-r', '/t', '/copy'),
  delete: shell('deleteall', '/copy'),
};

/**
 * In an order in which each row leaves /copy as the next one needs it.
 * @type {Row[]}
 */
export const rows = [
  {
    name: 'history of one change',
    kind: 'command',
    use: meerkat('history', `${topic}/partitions/3/state`),
  },
  {
    name: 'ls of a sixth',
    kind: 'shell',
    use: shell('ls', `/t${widestPath}`),
    zkCli: ['ls', `/t${widestPath}`],
    isWalk: true,
  },
  {
    name: 'ls -R',
    kind: 'shell',
    use: shell('ls', '-R', '/t'),
    zkCli: ['ls', '-R', '/t'],
    isWalk: true,
  },
  { name: 'tree', kind: 'shell', use: shell('tree', '/t'), isWalk: true },
  {
    name: 'find -data',
    kind: 'shell',
    use: shell('find', '/t', '-data', 'the root'),
    isWalk: true,
  },
  { name: 'export', kind: 'shell', use: exportTree, isWalk: true },
  {
    name: 'walk',
    kind: 'client',
    use: program("for await (const _ of zk.walk('/t', { withData: true }));"),
    isWalk: true,
  },
  {
    name: 'GET /export',
    kind: 'http',
    use: (run, site) => http(run, site, 'GET', '/export?path=/t'),
    isWalk: true,
  },
  {
    name: 'mv of 102 znodes',
    kind: 'shell',
    use: (run) => shell('mv', topic, '/moved')(run).then(() => shell('mv', '/moved', topic)(run)),
  },
  {
    name: 'POST /move of 102',
    kind: 'http',
    use: (run, site) =>
      confirmed('POST', `/move?from=${topic}&to=/moved`)(run, site).then(() =>
        confirmed('POST', `/move?from=/moved&to=${topic}`)(run, site),
      ),
  },
  { name: 'cp -r', kind: 'shell', use: steps.copy, copy: 'absent' },
  { name: 'diff', kind: 'shell', use: shell('diff', '/t', '/copy'), copy: 'present', isWalk: true },
  {
    name: 'deleteall',
    kind: 'shell',
    use: steps.delete,
    zkCli: ['deleteall', '/t'],
    copy: 'present',
    isWalk: true,
  },
  {
    name: 'undo of that',
    kind: 'command',
    use: meerkat('undo', '/copy', '--apply'),
    copy: 'deleted',
    isWalk: true,
  },
  {
    name: 'DELETE, confirmed',
    kind: 'http',
    use: confirmed('DELETE', '/znodes/copy?recursive&inParts'),
    copy: 'present',
    isWalk: true,
  },
  {
    name: 'undo --source',
    kind: 'command',
    use: (run, { server }) =>
      meerkat('undo', '/copy', '--apply', '--source', server.configPath)(run),
    copy: 'deleted',
    isWalk: true,
  },
  {
    name: 'deleteTree',
    kind: 'client',
    use: program("await zk.deleteTree('/copy')"),
    copy: 'present',
    isWalk: true,
  },
  {
    name: 'POST /copy, confirmed',
    kind: 'http',
    use: confirmed('POST', '/copy?from=/t&to=/copy'),
    copy: 'absent',
  },
  {
    name: 'import',
    kind: 'shell',
    use: (run, site) => shell('import', '/copy', exportFile(site))(run),
    copy: 'absent',
  },
];
