import assert from 'node:assert/strict';
import { repositoryRoot } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { RunningProgram } from '../../support/running-program.ts';

peerTest(
  'the crowd of the benchmark dials and gives up as Java, kazoo and Curator do',
  ['javac', 'zookeeper.jar', 'gcc', 'openssl', 'kazoo', 'application curator'],
  async () => {
    const args = ['bench/run.mjs', 'crowd-rules'];
    const check = new RunningProgram(args, repositoryRoot, [process.execPath]);
    assert.equal(await check.exitCode, 0, check.output);
  },
  { timeoutMs: 5 * 60_000 },
);
