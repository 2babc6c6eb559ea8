import { withClients } from '../../support/clients.ts';
import { sharedRecipes } from '../../support/curator/shared-recipes.ts';
import { javaArguments } from '../../support/java-programs.ts';
import { Partner } from '../../support/partner.ts';
import { type PeerName, peerTest } from '../../support/peers.ts';
import { withServer } from '../../support/server-process.ts';

/* Tests that our recipes and Curator's are compatible on the same znodes. */

const peers: PeerName[] = ['java', 'javac', 'zookeeper.jar', 'curator'];

for (const [name, share] of Object.entries(sharedRecipes)) {
  peerTest(`clients of Meerkat and Curator can share ${name}`, peers, async () => {
    const args = await javaArguments('CuratorPartner', 'curator');
    await withServer({}, (server) =>
      withClients(server, 1, (zk) =>
        Partner.with('java', [...args, server.connectString], (curator) => share(zk, curator)),
      ),
    );
  });
}
