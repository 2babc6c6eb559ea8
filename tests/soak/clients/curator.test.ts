import { assertChecks } from '../../support/checks.ts';
import { runProgram } from '../../support/child-processes.ts';
import { curatorChecks } from '../../support/curator/curator-checks.ts';
import { javaArguments } from '../../support/java-programs.ts';
import { peerTest } from '../../support/peers.ts';
import { withServer } from '../../support/server-process.ts';

/* Tests the recipes of Curator with two clients on one server. */

peerTest(
  'Curator and its recipes work with the server',
  ['java', 'javac', 'zookeeper.jar', 'curator'],
  async () => {
    const args = await javaArguments('CuratorRecipes', 'curator');
    const systemProperties = { 'zookeeper.extendedTypesEnabled': 'true' };
    await withServer({ systemProperties, movesConnections: true }, async (server) => {
      const result = await runProgram('java', [...args, server.connectString]);
      assertChecks(result, curatorChecks);
    });
  },
);
