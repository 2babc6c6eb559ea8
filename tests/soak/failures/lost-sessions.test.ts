import assert from 'node:assert/strict';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { RunningProgram } from '../../support/running-program.ts';

peerTest(
  'after a fault, no client loses a session that it keeps on ZooKeeper',
  ['javac', 'zookeeper.jar', 'application curator', 'kazoo', 'network-namespaces', 'nft'],
  async () => {
    const args = ['bench/failures/sample.mjs', temporaryDirectory('failures')];
    const sample = new RunningProgram(args, repositoryRoot, [process.execPath]);
    assert.equal(await sample.exitCode, 0, sample.output);
  },
  { timeoutMs: 19 * 60_000 },
);
