import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Machines } from '../../support/journey/machines.ts';
import { peerTest } from '../../support/peers.ts';
import { until } from '../../support/until.ts';

peerTest(
  'root restores and examines a member whose encrypted store is in S3, without its variables',
  ['network-namespaces', 'util-linux', 'bash'],
  async (t) => {
    const machines = new Machines([1]);
    t.after(machines.close);
    const run = (script: string) => machines.run(1, script);
    const attempt = async (script: string) => {
      const { stdout, stderr } = await machines.try(1, script);
      return stdout + stderr;
    };
    const program = fileURLToPath(new URL('../../support/journey/s3.ts', import.meta.url));
    const s3 = machines.start(1, `exec "${process.execPath}" "${program}"`);
    mkdirSync(machines.path(1, 'etc/meerkat'));
    const [variables] = (await once(s3.stdout, 'data')) as [Buffer];
    writeFileSync(machines.path(1, 'etc/meerkat/backup.env'), variables);
    await run(`meerkat init --members zk1.example --backup s3://backups/zk
      echo ${'5e'.repeat(32)} >cluster/zk1/backup.key
      printf 'backup.keyFile=backup.key\\nbackup.interval=1s\\n' >>cluster/zk1/zoo.cfg
      meerkat set-up cluster/zk1
      cp -r cluster/zk1 older
      echo backup.keep=forever >>cluster/zk1/zoo.cfg
      systemctl stop meerkat; meerkat set-up cluster/zk1 --wait 60`);
    await until('it serves', async () =>
      /Created/.test(await attempt('meerkat shell create /kept yes')),
    );
    await run('meerkat set-up cluster/zk1; meerkat shell create /last');
    const show = `set -a; . /etc/meerkat/backup.env; MEERKAT_KEY_FILE=older/backup.key
      sleep 1; meerkat history show /last --source s3://backups/zk`;
    await until('the store has it', async () => (await machines.try(1, show)).code === 0);
    assert.match(
      await attempt('meerkat doctor /var/lib/meerkat/zoo.cfg'),
      /^ok +backup +the store/m,
    );

    await run('systemctl stop meerkat; rm /var/lib/meerkat/data/version-2/log.*');
    assert.match(await attempt('meerkat accept-loss'), /the backup in s3:\S+ reaches 0x/);

    await run('rm -r /var/lib/meerkat');
    assert.match(
      await attempt('meerkat set-up older --restore'),
      /backup.keep: "forever" -> not set/,
    );
    assert.match(await attempt('meerkat set-up older'), /would take later changes back/);
    assert.match(await run('meerkat set-up cluster/zk1 --restore'), /^restored to /m);
    await until('it serves', async () => /^yes$/m.test(await attempt('meerkat shell get /kept')));
    assert.match(await run('meerkat set-up cluster/zk1 --restore'), /needs no restart/);
  },
  { timeoutMs: 300_000 },
);
