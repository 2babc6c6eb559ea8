import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runProgramOk } from '../../support/child-processes.ts';
import { withClient } from '../../support/clients.ts';
import { repositoryRoot } from '../../support/paths.ts';
import { type PeerName, peerTest } from '../../support/peers.ts';
import { defaultTarget, serverPeers, withServer } from '../../support/server-process.ts';

/*
 * Runs the programs in examples/, each with its own Meerkat server, or on a Java server with
 * `PEER_TARGET=java`.
 */

const folder = join(repositoryRoot, 'examples');

const examples: readonly {
  readonly name: string;
  readonly peers?: readonly PeerName[];
  readonly says: readonly RegExp[];
}[] = [
  {
    name: 'distributed-lock',
    says: [/without a lock: 20 sold of 10/, /with a lock: +10 sold of 10/, /Write rejected: token/],
  },
  { name: 'leader-election', says: [/ran 9 times, in one process at a time/, /NoNodeError/] },
  { name: 'work-queue', says: [/all 20 images are processed/] },
  {
    name: 'two-phase-transfer',
    says: [/committed: north 70, south 80/, /aborted: north 70/, /back: north 90, south 60/],
  },
  {
    name: 'service-discovery',
    says: [/two providers: \{ (ada|cem): \d+, (ada|cem): \d+ \}/, /two instances are registered/],
  },
  {
    name: 'config-center',
    peers: ['mariadb'],
    says: [/green, .*: in use/, /rejected by the database/, /^0 requests failed/m],
  },
];

for (const { name, peers = [], says } of examples) {
  peerTest(`the example ${name} succeeds`, [...serverPeers, ...peers], async () => {
    const said =
      defaultTarget === 'java'
        ? await withServer({}, (server) => run(name, server.connectString))
        : await run(name, '');
    for (const text of says) assert.match(said, text);
  });
}

peerTest('an example deletes its znodes on an existing server', serverPeers, () =>
  withServer({}, async (server) => {
    await run('two-phase-transfer', server.connectString);
    assert.deepEqual(await withClient(server, (zk) => zk.getChildren('/')), ['zookeeper']);
  }),
);

test('every example is listed, and its page says how to run it', () => {
  const list = readFileSync(join(folder, 'README.md'), 'utf8');
  const names = readdirSync(folder).filter((name) => existsSync(join(folder, name, 'main.ts')));
  assert.deepEqual(names.sort(), examples.map(({ name }) => name).sort());
  for (const name of names) {
    assert.ok(list.includes(`(${name}/README.md)`), name);
    assert.match(readFileSync(join(folder, name, 'README.md'), 'utf8'), /^node main\.ts$/m, name);
  }
});

/** Runs an example and returns its output. */
async function run(name: string, zkConnect: string): Promise<string> {
  const program = join(folder, name, 'main.ts');
  const options = { env: { ZK_CONNECT: zkConnect }, timeoutMs: 100_000 };
  const { stdout, stderr } = await runProgramOk(process.execPath, [program], options);
  return stdout + stderr;
}
