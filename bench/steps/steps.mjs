// Measures the longest steps that a client can cause in the engine, each at its limit.
import { defaultLimits, defaultReplicaConfig } from '@meerkat/engine';
import { OpCode } from '@meerkat/protocol';
import { operations } from '@meerkat/simulator';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { median, printTable } from '../shared/table.mjs';

const { acl, create, ephemeral, exists, getChildren, getData, multi, onPath, onPathWith, setData } =
  operations;

/** @typedef {import('@meerkat/simulator').operations.Operation} Operation */

/**
 * Prepares the tree with requests, and returns the request that is measured.
 * @typedef {(run: (count: number, make: (n: number) => Operation) => void) => Operation} Step
 */

const { sessionEphemeralsMax, connectionWatchesMax } = defaultLimits;
/** @type {Operation} */
const closeSession = [OpCode.closeSession, () => {}];

/** @type {(count: number, make: (n: number) => Operation) => Operation[]} */
const times = (count, make) => Array.from({ length: count }, (_, n) => make(n));

/** @type {(make: (path: string) => Operation, count: number, last: Operation) => Step} */
const after = (make, count, last) => (run) => {
  run(count, (n) => make(`/${n}`));
  return last;
};

/** @type {Record<string, Step>} */
const steps = {
  'a write of 1 MB': () => setData('/', new Uint8Array(1_000_000)),
  'a multi of 1 MB': () => multi(times(18_000, (n) => create(`/${n}`))),
  'an ACL of 10,000 entries': () =>
    create('/a', {
      acl: Array.from({ length: 10_000 }, (_, n) => acl('digest', `user${n}:x`)).flat(),
    }),
  'a recursive removal of 20,000': (run) => {
    run(20_000, (n) => create(n === 0 ? '/a' : `/a/${n}`));
    return onPathWith(OpCode.removeRecursive, '/a', -1);
  },
  'a setWatches of 1 MB': () =>
    operations.setWatches(0, { exist: Array.from({ length: 90_000 }, (_, n) => `/${n}`) }),
  'a multiRead with a reply of 64 MB': (run) => {
    run(1, () => setData('/', new Uint8Array(1_000_000)));
    return multi(
      times(64, () => getData('/')),
      OpCode.multiRead,
    );
  },
  'a multiRead of ten lists of 250,000': after(
    create,
    250_000,
    multi(
      times(10, () => getChildren('/')),
      OpCode.multiRead,
    ),
  ),
  'a list of 250,000': after(create, 250_000, getChildren('/')),
  'a count of 250,000 descendants': after(
    create,
    250_000,
    onPath(OpCode.getAllChildrenNumber, '/'),
  ),
  'a list of all ephemerals': after(
    ephemeral,
    sessionEphemeralsMax,
    onPath(OpCode.getEphemerals, '/'),
  ),
  'the end of a session with all ephemerals': after(ephemeral, sessionEphemeralsMax, closeSession),
  'the end of a connection with all watches': after(
    (path) => exists(path, true),
    connectionWatchesMax - 2,
    closeSession,
  ),
};

/** @param {import('../run.mjs').BenchSettings} settings */
export function longestSteps({ rounds }) {
  const rows = Object.entries(steps).map(([name, step]) => {
    const results = Array.from({ length: rounds }, () => longestMs(step));
    return [name, median(results).toFixed(0)];
  });
  printTable(`The longest step of the engine, median of ${rounds} rounds`, ['cause', 'ms'], rows);
  return Promise.resolve();
}

/** @param {Step} step */
function longestMs(step) {
  const txnLog = { ...defaultReplicaConfig.txnLog, snapCount: 1e9 };
  const server = new InProcessServer({ config: { keeperExtensions: true, txnLog } }).start();
  const client = ScriptedClient.open(server, { timeOut: 40_000 });
  // The time of the client must not count.
  client.connection.onBytes = () => {};
  const request = step((count, make) => {
    for (let n = 0; n < count; n++) {
      client.send(...make(n));
      if (n % 500 === 0) server.advance(1);
    }
    server.advance(1000);
  });
  client.send(...request);
  let longest = 0;
  for (const endMs = server.clock.monotonicMs() + 5000; server.clock.monotonicMs() < endMs;) {
    const startMs = performance.now();
    server.clock.step();
    longest = Math.max(longest, performance.now() - startMs);
  }
  return longest;
}
