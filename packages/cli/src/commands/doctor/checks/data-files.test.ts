import assert from 'node:assert/strict';
import {
  chmodSync,
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  defaultEnsembleConfig,
  defaultReplicaConfig,
  listLogs,
  parseQuorumConfig,
  replayLogs,
} from '@meerkat/engine';
import { asZxid, type Zxid } from '@meerkat/protocol';
import { probeDataFiles } from '../../../past/files/data-files.ts';
import { FrozenDisk } from '../../../past/files/frozen-disk.ts';
import { probeLogged } from '../probes/disks.ts';
import { checkDataFiles } from './data-files.ts';

function javaFiles(t: TestContext, name: string) {
  const dataDir = mkdtempSync(join(tmpdir(), 'meerkat-doctor-'));
  t.after(() => rmSync(dataDir, { recursive: true }));
  const golden = `../../../../../engine/src/storage/testdata/java-3.8.0/${name}`;
  cpSync(new URL(golden, import.meta.url), dataDir, { recursive: true });
  const config = {
    ...defaultReplicaConfig,
    dataDir,
    dataLogDir: dataDir,
    extendedTypesEnabled: true,
  };
  const probe = () => probeDataFiles(config, false);
  const report = async () =>
    (await checkDataFiles(probe())).map((one) => Object.values(one).join(' ')).join('\n');
  return { folder: `${dataDir}/version-2`, config, probe, report };
}

test('sound files give the extremes of their tree', (t) => {
  const { recovery, digestMismatches, tree } = javaFiles(t, 'log-only').probe();
  assert.ok(tree !== null, recovery as Error);
  assert.equal(digestMismatches, 0);
  assert.deepEqual(tree.highestCounter, { path: '/round-0', value: 31 });
  assert.deepEqual([tree.largestValue.path, tree.largestList.path], ['/round-0/large', '/round-0']);
  assert.deepEqual([tree.recent.transactions, tree.recent.creates], [63, 31]);
});

test('a torn end, leftovers and open permissions are reported and left as they are', async (t) => {
  const { folder, report } = javaFiles(t, 'torn-tail');
  writeFileSync(`${folder}/unfinished-snapshot.9`, '');
  chmodSync(`${folder}/log.1`, 0o666);
  const content = () => readdirSync(folder).map((name) => readFileSync(join(folder, name)));
  const before = content();
  assert.match(await report(), /log.1 has a torn end.*snapshot.9 is left over.*by every user/s);
  assert.deepEqual(content(), before);
});

test('a missing log is critical, with the remedy of the storage error', async (t) => {
  const { folder, report } = javaFiles(t, 'rolled');
  rmSync(`${folder}/log.29`);
  assert.match(
    await report(),
    /^critical Transactions between 0x38 and 0x3a .* Restore the missing log/,
  );
});

test('files that end before the zxid of their running server are critical', async (t) => {
  const { config, probe } = javaFiles(t, 'log-only');
  const members = parseQuorumConfig('server.1=localhost:2888:3888');
  const ensemble = { ...defaultEnsembleConfig, myId: 1, members };
  const member = { ...config, tickTimeMs: 1, ensemble };
  for (const server of [config, member]) {
    const report = async (zxid: number) => {
      const served = { zxid, isLogged: (from: Zxid) => probeLogged(server, from, zxid) };
      return JSON.stringify(await checkDataFiles(probe(), served));
    };
    assert.match(await report(0x40), /critical.*lead only to 0x3f, but the server is at 0x40/);
    for (const zxid of [0x3e, 0x3f, 2 ** 32]) assert.doesNotMatch(await report(zxid), /critical/);
  }
});

test('logs that arrive after the rehearsal count only without a gap', async (t) => {
  const { folder, config } = javaFiles(t, 'rolled');
  const isLogged = () => probeLogged(config, asZxid(0x28), 0x3a);
  assert.equal(await isLogged(), true);
  rmSync(`${folder}/log.29`);
  assert.equal(await isLogged(), false);
});

test('transactions that a server appends during the rehearsal are not seen', (t) => {
  const { folder: directory } = javaFiles(t, 'padded-log');
  const whole = readFileSync(`${directory}/log.1`);
  writeFileSync(`${directory}/log.1`, Buffer.from(whole).fill(0, 29 + whole.readInt32BE(24)));
  const disk = new FrozenDisk();
  for (const log of listLogs(disk, directory)) disk.freezeEnd(log);
  const options = { directory, fromZxid: asZxid(0), anchored: true, tearBytesMax: 100 };
  const replay = replayLogs(disk, options, () => writeFileSync(`${directory}/log.1`, whole));
  assert.deepEqual([replay.lastZxid, replay.repairs], [1, []]);
});
