import assert from 'node:assert/strict';
import { appendFileSync, cpSync, readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ArchiverProcess } from '../../support/archive/backup-commands.ts';
import { meerkat, refusal } from '../../support/archive/restore-commands.ts';
import { withClient } from '../../support/clients.ts';
import { peerTest } from '../../support/peers.ts';
import { withServer } from '../../support/server-process.ts';

peerTest(
  'the commands cope with missing and damaged files',
  [],
  (t) =>
    withServer({ target: 'meerkat' }, async (server) => {
      const file = join(server.directory, 'zoo.cfg');
      const write = () =>
        withClient(server, async (zk) => Number((await zk.setData('/', 'x')).mzxid));
      await write();

      await t.test('a backup of a data directory without its logs fails', async () => {
        const [copy, store] = [join(server.directory, 'copy'), join(server.directory, 'no-logs')];
        const filter = (path: string) => !basename(path).startsWith('log.');
        cpSync(join(server.dataDirectory, 'version-2'), join(copy, 'version-2'), {
          recursive: true,
          filter,
        });
        assert.match(
          await refusal('backup', 'now', copy, '--store', store, '--server', server.connectString),
          /incomplete.*after 0x0.*dataLogDir/,
        );
      });

      const store = join(server.directory, 'store');
      await meerkat('backup', 'now', file, '--store', store);

      await t.test('an archiver continues when its spool is deleted', async (t) => {
        const archiver = new ArchiverProcess(t, [file]);
        await archiver.untilStored(1);
        const spool = join(server.dataDirectory, 'backup-spool');
        for (const name of readdirSync(spool)) rmSync(join(spool, name), { recursive: true });
        await archiver.untilStored(await write());
      });

      await t.test(
        'a new line can be listed and restored after damage in the old one',
        async () => {
          appendFileSync(join(store, '000001/ranges/000001.json'), 'x');
          await meerkat('backup', 'init', file, '--new-timeline');
          await meerkat('backup', 'now', file);
          assert.match(await meerkat('backup', 'list', '--store', store), /DAMAGED.*restorable/s);
          const restore = ['restore', file, '--source', store, '--at', 'latest'];
          assert.match(await refusal(...restore), /000001\.json.*--skip-ahead/s);
          assert.match(await meerkat(...restore, '--skip-ahead', '1000'), /digest equal/);
        },
      );
    }),
  { timeoutMs: 300_000 },
);
