import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkEnsembleFolder, writeEnsemble } from './ensemble-folder.ts';
import { planEnsemble } from './ensemble-plan.ts';
import { findPorts } from './ports.ts';

const ports = Array.from({ length: 16 }, (_, index) => 2181 + index);

test('ports are assigned to clients first, then to the quorum, then to elections', () => {
  const plan = planEnsemble({ members: 3, observers: 1, folder: '/e' }, ports);
  assert.equal(plan.connectString, '127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183,127.0.0.1:2184');
  const [first, , , fourth] = plan.members;
  assert.deepEqual([first?.role, fourth?.role], ['participant', 'observer']);
  assert.equal(fourth?.configurationPath, join('/e', '4', 'zoo.cfg'));
  const servers = first?.configuration.split('\n').filter((line) => line.startsWith('server.'));
  assert.deepEqual(servers, [
    'server.1=127.0.0.1:2185:2189:participant;127.0.0.1:2181',
    'server.2=127.0.0.1:2186:2190:participant;127.0.0.1:2182',
    'server.3=127.0.0.1:2187:2191:participant;127.0.0.1:2183',
    'server.4=127.0.0.1:2188:2192:observer;127.0.0.1:2184',
  ]);
  assert.match(fourth?.configuration ?? '', /^clientPort=2184$/m);
  assert.match(fourth?.configuration ?? '', /^admin.serverPort=2196$/m);
});

test('a folder can only be used with its number of members', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'meerkat-ensemble-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const options = { members: 3, observers: 1, folder };
  checkEnsembleFolder({ ...options, folder: join(folder, 'not-there') });
  checkEnsembleFolder(options);
  writeEnsemble(planEnsemble(options, ports));
  assert.equal(readFileSync(join(folder, '4', 'data', 'myid'), 'utf8'), '4\n');
  checkEnsembleFolder({ ...options, observers: 0 });
  assert.throws(() => checkEnsembleFolder({ ...options, members: 2 }), {
    name: 'EnsembleFolderError',
    message: `Cannot start 2 members in ${folder}: it has the data of an ensemble with 3 members. Use --members 3 or another --folder`,
  });
});

test('free ports are distinct, and ports in use are reported', async () => {
  const found = await findPorts(0, 9);
  assert.equal(new Set(found).size, 9);
  assert.ok(Math.max(...found) < 32_768, 'below the ephemeral ports');
  await assert.rejects(findPorts(65_530, 9), {
    message: /the highest port is 65535. Use a lower --port/,
  });
});
