import assert from 'node:assert/strict';
import { leastLoaded, ServiceProvider, ServiceRegistration, uriOf } from '@meerkat/client/recipes';
import { withClients } from '../../support/clients.ts';
import { shareServices, untilKnown } from '../../support/curator/shared-services.ts';
import { javaArguments } from '../../support/java-programs.ts';
import { Partner } from '../../support/partner.ts';
import { type PeerName, peerTest } from '../../support/peers.ts';
import { serverPeers, withServer } from '../../support/server-process.ts';

/* Tests service discovery with both servers, and its compatibility with Curator's. */

const discoveryPeers: PeerName[] = ['java', 'javac', 'zookeeper.jar', 'curator-x-discovery'];

peerTest('instances that died or are unhealthy are not selected', serverPeers, () =>
  withServer({}, (server) =>
    withClients(server, 4, async (...clients) => {
      const [zk, ...owners] = clients;
      assert.ok(zk);
      let isFit = true;
      const registrations = await Promise.all(
        owners.map((owner, index) =>
          ServiceRegistration.start(
            owner,
            '/services',
            { name: 'web', id: `${index}`, address: '127.0.0.1', port: 8000 + index },
            { health: { check: () => index !== 2 || isFit, intervalMs: 60_000 } },
          ),
        ),
      );
      const strategy = leastLoaded();
      const provider = await ServiceProvider.start(zk, '/services', 'web', { strategy });
      await untilKnown(provider, '0', '1', '2');
      const used = new Set<string>();
      const gate: { open: () => void } = { open: () => {} };
      const opened = new Promise<void>((resolve) => {
        gate.open = resolve;
      });
      const calls = [0, 1, 2].map(() =>
        provider.use(async (instance) => {
          used.add(uriOf(instance));
          await opened;
        }),
      );
      assert.deepEqual(
        [...used].sort(),
        [0, 1, 2].map((index) => `http://127.0.0.1:800${index}`),
      );
      gate.open();
      await Promise.all(calls);
      await owners[0]?.close();
      await untilKnown(provider, '1', '2');
      isFit = false;
      await registrations[2]?.checkHealth();
      await untilKnown(provider, '1');
      isFit = true;
      await registrations[2]?.checkHealth();
      await untilKnown(provider, '1', '2');
      await Promise.all(registrations.slice(1).map((registration) => registration.close()));
      await untilKnown(provider);
      await provider.close();
    }),
  ),
);

peerTest('instances of Curator are found, and Curator finds ours', discoveryPeers, async () => {
  const args = await javaArguments('CuratorDiscovery', 'curator');
  await withServer({}, (server) =>
    withClients(server, 1, (zk) =>
      Partner.with('java', [...args, server.connectString], (curator) =>
        shareServices(zk, curator),
      ),
    ),
  );
});
