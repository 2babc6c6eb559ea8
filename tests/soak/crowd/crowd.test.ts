import assert from 'node:assert/strict';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { RunningProgram } from '../../support/running-program.ts';

peerTest(
  'a crowd causes no election, no second holder of a lock, and no loss that ZooKeeper avoids',
  ['javac', 'zookeeper.jar', 'gcc', 'openssl'],
  async () => {
    const args = ['bench/crowd/sample.mjs', temporaryDirectory('crowd')];
    const sample = new RunningProgram(args, repositoryRoot, [process.execPath]);
    assert.equal(await sample.exitCode, 0, sample.output);
  },
  { timeoutMs: 19 * 60_000 },
);
