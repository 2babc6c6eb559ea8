import { join } from 'node:path';
import { runProgram } from '../../harness/child-processes.ts';
import { meerkatPath, programsDirectory } from '../../harness/paths.ts';
import { peerTest, pythonPath } from '../../harness/peers.ts';
import { assertChecks } from '../../support/checks.ts';

/* Uses the test server from a Python program, with kazoo and HTTP. */

peerTest('a Python program can use meerkat test-server', ['kazoo'], async () => {
  const program = join(programsDirectory, 'test_server_kazoo.py');
  const result = await runProgram(pythonPath, [program, process.execPath, meerkatPath]);
  assertChecks(result, ['connected', 'expired', 'failover', 'kept alive', 'refused', 'ended']);
});
