import assert from 'node:assert/strict';
import { join } from 'node:path';
import { assertChecks } from '../../support/checks.ts';
import { runProgram } from '../../support/child-processes.ts';
import { programsDirectory } from '../../support/paths.ts';
import { peerTest, pythonPath } from '../../support/peers.ts';
import { withServer } from '../../support/server-process.ts';

/* Tests the Python client kazoo and its recipes with two clients on one server. */

peerTest('kazoo and its recipes work with the server', ['kazoo'], () =>
  withServer({ movesConnections: true }, async (server) => {
    const program = join(programsDirectory, 'kazoo_recipes.py');
    const result = await runProgram(pythonPath, [program, server.connectString]);
    assertChecks(result, [
      'nodes',
      'watches',
      'transactions',
      'access_control',
      'lock',
      'election',
      'party',
      'queues',
      'counter',
      'barrier',
      'watchers',
      'session',
      'four_letter_words',
    ]);
  }),
);

peerTest('a write without room fails, and kazoo keeps its session', ['kazoo'], () =>
  withServer({ config: { maxEphemeralsPerSession: 1 } }, async (server) => {
    const program = join(programsDirectory, 'kazoo_refused.py');
    const { stdout, stderr } = await runProgram(pythonPath, [program, server.connectString]);
    assert.equal(stdout, 'APIError() [APIError()] True\n', stderr);
  }),
);
