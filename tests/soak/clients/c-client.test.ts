import assert from 'node:assert/strict';
import { join } from 'node:path';
import { connect } from '@meerkat/client';
import { formatRules, rulesPath, rulesRoot } from '@meerkat/engine';
import { superuserKey } from '../../support/admin/superuser.ts';
import { assertChecks } from '../../support/checks.ts';
import { runProgram, runProgramOk } from '../../support/child-processes.ts';
import { programsDirectory, temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { withServer } from '../../support/server-process.ts';

/* ZooKeeper's C client, libzookeeper_mt. */

peerTest('the C client works with the server', ['libzookeeper_mt'], async () => {
  const program = await compile('c_client');
  const systemProperties = { 'zookeeper.extendedTypesEnabled': 'true' };
  await withServer({ systemProperties, movesConnections: true }, async (server) => {
    const result = await runProgram(program, [server.connectString]);
    assertChecks(result, [
      'async',
      'pipeline',
      'multi',
      'watches',
      'acl',
      'ttl and container',
      'session',
    ]);
  });
});

peerTest(
  'a multi that is refused as a whole does not end a C program',
  ['libzookeeper_mt'],
  async () => {
    const program = await compile('c_refused');
    await withServer({ config: superuserKey }, async (server) => {
      await using zk = await connect(server.connectString, {
        auth: [{ scheme: 'digest', auth: 'super:s3' }],
      });
      await Promise.all(['/own', '/other', rulesRoot].map((path) => zk.create(path)));
      const confine = { kind: 'confine', client: 'ip:127.0.0.1', write: ['/own'], read: [] };
      await zk.create(rulesPath, formatRules([confine]));
      const { stdout, stderr } = await runProgram(program, [server.connectString]);
      assert.equal(stdout, '-102 -102 -101\n-5 -5 -101\n', stderr);
    });
  },
);

/** Compiles a program of `tests/programs`, and returns its path. */
async function compile(name: string): Promise<string> {
  const program = join(temporaryDirectory('c-client'), name);
  const source = join(programsDirectory, `${name}.c`);
  const options = ['-std=gnu23', '-O1', '-Wall', '-DTHREADED', '-o', program];
  await runProgramOk('gcc', [...options, source, '-lzookeeper_mt', '-lpthread']);
  return program;
}
