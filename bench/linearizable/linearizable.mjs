// Compares ordinary and linearizable reads of three members with those of etcd.
import { buildEtcd, measureEtcdReads, withEtcd } from '../shared/etcd.mjs';
import { measure } from '../shared/load.mjs';
import { withEnsembles } from '../shared/servers.mjs';
import { alternateRounds } from '../shared/side-by-side.mjs';
import { median, printTable, ratio, whole } from '../shared/table.mjs';

/** @typedef {import('../run.mjs').BenchSettings} BenchSettings */
/** @typedef {(round: BenchSettings) => Promise<number>} Subject */

/** @param {BenchSettings} settings */
export async function linearizable(settings) {
  const version = await buildEtcd();
  const kinds = [false, true];
  const variants = kinds.map((isOn) => ({ configOf: () => ({ linearizableReads: `${isOn}` }) }));
  const rounds = await withEnsembles(settings.data, variants, (ensembles) =>
    withEtcd(settings.data, (endpoints) => {
      /** @type {Subject[]} */
      const subjects = [
        ...ensembles.map(({ connectString }) => readsOf(connectString)),
        ...kinds.map(
          (isOn) => (/** @type {BenchSettings} */ round) =>
            measureEtcdReads(endpoints, round, isOn),
        ),
      ];
      return alternateRounds(subjects, settings, (subject, round) => subject(round));
    }),
  );
  const [ordinary = 0, current = 0, etcdOrdinary = 0, etcdCurrent = 0] = rounds.map(median);
  printTable(
    `Three members, reads per second: ${settings.connections} connections, one request at a time, ` +
      `median of ${settings.rounds} rounds of ${settings.seconds} s`,
    ['reads', 'Meerkat', `etcd ${version}`, 'ratio'],
    [
      [
        'ordinary; serializable',
        whole(ordinary),
        whole(etcdOrdinary),
        ratio(ordinary, etcdOrdinary),
      ],
      ['linearizable', whole(current), whole(etcdCurrent), ratio(current, etcdCurrent)],
      ['ratio', ratio(current, ordinary), ratio(etcdCurrent, etcdOrdinary), ''],
    ],
  );
}

/**
 * @param {string} address
 * @returns {Subject}
 */
function readsOf(address) {
  return async ({ connections, seconds }) => {
    const load = { address, mix: 'get', connections, depth: 1, seconds, warmUpSeconds: 1 };
    const { operationsPerSecond, errors } = await measure(load);
    if (errors > 0) throw new Error(`Cannot measure: ${errors} requests failed`);
    return operationsPerSecond;
  };
}
