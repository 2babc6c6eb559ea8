import assert from 'node:assert/strict';
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatZxid } from '@meerkat/protocol';
import { ArchiverProcess } from '../../support/archive/backup-commands.ts';
import { meerkat, printedOptions, refusal } from '../../support/archive/restore-commands.ts';
import { withClient } from '../../support/clients.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { filesIn, temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { withServer } from '../../support/server-process.ts';

function contentOf(folder: string): Map<string, Buffer> {
  const paths = filesIn(folder).map((name) => join(folder, name));
  return new Map(paths.map((path) => [path, readFileSync(path)]));
}

peerTest(
  'the drill verifies the backup of a Java server under load, and Java starts from its restore',
  ['java', 'zookeeper.jar'],
  (t) =>
    withServer(
      { target: 'java', systemProperties: { 'zookeeper.snapCount': 200 } },
      async (server) => {
        const [file, store] = [join(server.directory, 'zoo.cfg'), join(server.directory, 'store')];
        await meerkat('backup', 'init', file, '--store', store);
        const archiver = new ArchiverProcess(t, [file]);
        const names = await withClient(server, async (zk) => {
          let isLoaded = true;
          const writers = Array.from({ length: 4 }, async () => {
            // The tree stops growing, or each delay of the drill would make the snapshots larger.
            for (let count = 0, path = ''; isLoaded; count++) {
              if (count < 500) path = await zk.create('/n', '', { mode: 'persistentSequential' });
              await zk.setData(path, 'x');
            }
          });
          try {
            await archiver.untilStored(1000);
            assert.match(
              await meerkat('backup', 'drill', '--store', store),
              /every digest equal\n.*saved as a full backup\nno gap/,
            );
          } finally {
            isLoaded = false;
            await Promise.all(writers);
          }
          await archiver.untilStored(Number((await zk.setData('/', 'last')).mzxid));
          return (await zk.getChildren('/')).sort();
        });
        await archiver.kill();
        const command = ['restore', file, '--source', store, '--at', 'latest', '--apply'];
        assert.match(await refusal(...command), /this member is running/);
        await server.kill();
        assert.match(await meerkat(...command), /digest equal.*Start the server/s);
        await server.restart();
        assert.deepEqual((await withClient(server, (zk) => zk.getChildren('/'))).sort(), names);
      },
    ),
);

peerTest(
  'the command restores a single server',
  [],
  (t) =>
    withServer({ target: 'meerkat' }, async (server) => {
      const [file, store] = [join(server.directory, 'zoo.cfg'), join(server.directory, 'store')];
      const restore = ['restore', file, '--source', store];
      const badZxid = await withClient(server, async (zk) => {
        await zk.create('/app', 'good');
        await zk.create('/kafka/brokers/topics', '', { parents: 'persistent' });
        await zk.create('/lock', '', { mode: 'ephemeral' });
        return formatZxid(Number((await zk.setData('/app', 'bad')).mzxid));
      });
      await meerkat('backup', 'now', file, '--store', store);
      await server.stop();
      const before = contentOf(server.directory);

      await t.test(
        'a plan names both sides of the point, ephemerals and products, and writes nothing',
        async () => {
          const json = await meerkat(...restore, '--before', badZxid, '--json');
          assert.ok(json.includes(`"firstOut":{"zxid":"${badZxid}"`), json);
          assert.match(json, /"path":"\/lock","ephemeralOwner":"0x\w+".*"name":"Kafka"/);
          assert.match(
            await refusal(...restore, '--at', 'latest', '--path', '/app', '--apply'),
            /would be lost/,
          );
          assert.deepEqual(contentOf(server.directory), before);
        },
      );

      await t.test(
        'the drill names an object with a flipped byte, and a restore touches nothing',
        async () => {
          // The records of the archivers are no part of a backup; see trial-restore.test.ts.
          const objects = [...contentOf(store)].filter(
            ([path, bytes]) => bytes.length > 0 && !path.includes('/writers/'),
          );
          assert.ok(objects.length >= 6);
          for (const [path, bytes] of objects) {
            writeFileSync(
              path,
              bytes.map((byte, at) => (at === bytes.length >> 1 ? byte ^ 0xff : byte)),
            );
            const runs = [refusal('backup', 'drill', '--store', store, '--dry-run')];
            if (!path.includes('/authors/'))
              runs.push(refusal(...restore, '--at', 'latest', '--apply'));
            for (const message of await Promise.all(runs))
              assert.ok(message.includes(path), message);
            writeFileSync(path, bytes);
          }
          assert.deepEqual(contentOf(server.directory), before);
        },
      );

      await t.test(
        'the members of a clone get one snapshot, and cannot write to the store',
        async (t) => {
          const clone = await Ensemble.of(t, { voters: ['meerkat', 'meerkat', 'meerkat'] });
          const on = (id: number) => ['restore', clone.member(id).configPath];
          const snapshot = (id: number) =>
            join(clone.member(id).dataDirectory, 'version-2/snapshot.6400000000');
          const identity = join(clone.member(1).dataDirectory, 'backup.id');
          writeFileSync(identity, '');
          const first = [...on(1), '--source', store, '--at', 'latest', '--apply'];
          assert.match(await refusal(...first), /other members.*--clone/);
          await meerkat(
            ...on(2),
            ...printedOptions(await meerkat(...first, '--clone', '--path', '/app')),
          );
          assert.match(await meerkat(...on(3), '--as', snapshot(1), '--apply'), /: 5 znodes/);
          for (const id of [2, 3])
            assert.deepEqual(readFileSync(snapshot(id)), readFileSync(snapshot(1)));
          assert.ok(!existsSync(identity));
          assert.match(
            await refusal(...on(1), '--source', store, '--back', '--apply'),
            /is a clone/,
          );
          assert.deepEqual(contentOf(server.directory), before);
        },
      );

      await t.test(
        'a second restore finds an earlier point in the line before the first one',
        async () => {
          await meerkat(...restore, '--at', 'latest', '--apply');
          assert.match(await meerkat(...restore, '--before', badZxid, '--apply'), /epoch 200/);
          await server.restart();
          const { text, stat } = await withClient(server, (zk) => zk.getData('/app'));
          assert.deepEqual([text, stat.version], ['good', 2]);
        },
      );

      await t.test('a snapshot without its log needs --fuzzy-is-fine', async () => {
        const download = join(temporaryDirectory('download'), 'tree.bin');
        copyFileSync(join(server.dataDirectory, 'version-2/snapshot.c800000000'), download);
        const command = ['restore', file, '--source', download, '--at', 'latest'];
        assert.match(await refusal(...command), /--fuzzy-is-fine/);
        assert.match(
          await meerkat(...command, '--fuzzy-is-fine'),
          /8 znodes in epoch 300; not verified/,
        );
      });
    }),
  { timeoutMs: 300_000 },
);
