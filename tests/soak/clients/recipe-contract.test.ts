import { nodePorts } from '#packages/client/src/node/node-ports.ts';
import { assertRule, rules } from '#packages/client/src/testing/contract/rules.ts';
import { peerTest } from '../../support/peers.ts';
import { peersOf, withServer } from '../../support/server-process.ts';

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
