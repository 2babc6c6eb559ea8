import assert from 'node:assert/strict';
import { repositoryRoot, temporaryDirectory } from '../../harness/paths.ts';
import { peerTest } from '../../harness/peers.ts';
import { RunningProgram } from '../../harness/running-program.ts';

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
