import { nodePorts } from '#packages/client/dist/node/node-ports.js';
import { assertRule, rules } from '#packages/client/dist/testing/contract/rules.js';
import { peerTest } from '../../harness/peers.ts';
import { peersOf, withServer } from '../../harness/server-process.ts';

/* The rules of `client/recipes/contract.test.ts`, with ZooKeeper as the server. */

const options = {
  target: 'java',
  config: { maxSessionTimeout: 60_000, forceSync: 'no' },
  systemProperties: { 'zookeeper.enforceQuota': 'true' },
} as const;

peerTest(
  'all recipes keep their contract on ZooKeeper',
  peersOf(['java']),
  (t) =>
    withServer(options, async ({ host, port }) => {
      const server = {
        address: `${host}:${port}`,
        transport: nodePorts.transport,
        hidesChanges: true,
      };
      for (const [name, rule] of Object.entries(rules))
        await t.test(name, () => assertRule(rule, server));
    }),
  { timeoutMs: 600_000 },
);
