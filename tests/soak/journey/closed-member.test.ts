import assert from 'node:assert/strict';
import { Machines } from '../../support/journey/machines.ts';
import { peerTest } from '../../support/peers.ts';
import { until } from '../../support/until.ts';

const zooCfg = `dataDir=/var/lib/zookeeper
initLimit=10
syncLimit=5
clientPort=2181
standaloneEnabled=false
admin.enableServer=false
server.1=zk1.example:2888:3888`;

peerTest(
  'an adopted member opens no port, word or reconfig, and root lends its user no rights',
  ['network-namespaces', 'util-linux', 'bash'],
  async (t) => {
    const machines = new Machines([1]);
    t.after(machines.close);
    const run = (script: string) => machines.run(1, script);
    const setUp = 'meerkat set-up cluster/zk1 --wait 60';
    const edit = (line: string) => run(`echo ${line} >>cluster/zk1/zoo.cfg`);
    await run(`mkdir /etc/{meerkat,default} /var/lib/zookeeper
      echo '${zooCfg}' >/etc/meerkat/zoo.cfg; echo 1 >/var/lib/zookeeper/myid
      echo MEERKAT_OPTS=-Dzookeeper.skipACL=yes >/etc/default/meerkat
      chown -R zookeeper: /etc/meerkat /var/lib/zookeeper; systemctl start meerkat`);
    const openAcl = 'meerkat shell setAcl /zookeeper/config world:anyone:rw';
    await until('it serves', async () => (await machines.try(1, openAcl)).code === 0);
    assert.match(await run('meerkat adopt /etc/meerkat/zoo.cfg'), /reconfigEnabled stays off/);
    await edit('backup.store=/mnt/backup/zk');
    assert.match(await run(`! ${setUp}`), /gets no permit/);
    assert.match(await run(`systemctl stop meerkat; ${setUp}`), /Changed settings.*It serves/s);
    await run('! (: </dev/tcp/127.0.0.1/8080)');
    assert.match(
      await run('exec 3<>/dev/tcp/127.0.0.1/2181; echo cons >&3; cat <&3'),
      /not executed/,
    );

    await edit('reconfigEnabled=true');
    assert.match(await run(`! ${setUp}`), /with skipACL=yes and reconfigEnabled=true/);
    await edit('skipACL=no');
    const isOpen = /the ACL of .zookeeper.config then lets every client/;
    assert.match(await run(`! ${setUp}`), isOpen);
    assert.match(await run(`systemctl stop meerkat; ! ${setUp}`), isOpen);
    await run(`sed -i /skipACL=no/d cluster/zk1/zoo.cfg; ${setUp} --open-reconfig; ${setUp}`);
    const file = '/var/lib/meerkat/zoo.cfg';
    const findings = await run(`! meerkat doctor ${file}`);
    assert.match(findings, /^warning +security +with skipACL/m);
    assert.match(findings, /can replace .etc.meerkat.backup.env/);
    assert.doesNotMatch(await run(`chown root /etc/meerkat; ! meerkat doctor`), /backup.env/);

    await run(`until meerkat history show / --source /mnt/backup/zk; do sleep 1; done
      meerkat backup join ${file}; meerkat backup now ${file}; meerkat backup drill --store /mnt/backup/zk
      meerkat history / --source ${file}; systemctl stop meerkat`);
    assert.equal(await run('find /var/lib/{meerkat,zookeeper} /mnt/backup/zk -user root'), '');
    await run('touch snapshot.500000000');
    assert.match(
      await run(`! meerkat restore ${file} --as snapshot.500000000`),
      /acts as the user of the service/,
    );

    await run(`cd /var/lib; mkdir -m 755 /var/lib/of-root; install -d -m 775 -g zookeeper shared
      for link in {meerkat,shared}/link; do ln -s /var/lib/of-root $link; chown -h zookeeper $link; done
      ln -s meerkat/link through`);
    for (const link of ['meerkat/link', 'shared/link', 'through']) {
      await edit(`backup.store=/var/lib/${link}/zk`);
      assert.match(await run(`! ${setUp} --no-start`), /If .var.lib.of-root.zk is the right place/);
    }
    assert.equal(await run('ls -A /var/lib/of-root'), '');
    await run('ln -s /var/lib/of-root /var/lib/link');
    await edit('backup.store=/var/lib/link/zk');
    await run(`${setUp} --no-start; test $(stat -c %U /var/lib/of-root/zk) = zookeeper`);

    await run(`echo digest root:secret >/var/lib/of-root/auth; chmod 600 /var/lib/of-root/auth
      echo meerkat.authFile=link/auth >>/var/lib/meerkat/client.properties`);
    assert.match(await run('! meerkat shell ls /'), /Cannot read meerkat.authFile.*EACCES/);
    await run('ln -sf /var/lib/of-root/auth /var/lib/meerkat/zoo.cfg.set-up');
    assert.match(
      await run(`! ${setUp} --no-start`),
      /permission denied.*zoo.cfg.set-up|zoo.cfg.set-up.*(EACCES|permission)/i,
    );
  },
  { timeoutMs: 300_000 },
);
