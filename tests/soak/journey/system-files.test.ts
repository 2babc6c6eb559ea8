import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { scriptsOf } from '../../support/guides.ts';
import { Machines } from '../../support/journey/machines.ts';
import { repositoryRoot } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { until } from '../../support/until.ts';

/* The service gets no way to root through /etc, of which each machine has its own. */

const zooCfg = `dataDir=/var/lib/zookeeper
clientPort=2181
initLimit=10
syncLimit=5
standaloneEnabled=false
admin.enableServer=false
server.1=zk1.example:2888:3888`;
const asService = 'setpriv --reuid zookeeper --regid zookeeper --clear-groups';
const prepare = `umask 022; mkdir /etc/{meerkat,default} /var/lib/zookeeper
  echo '${zooCfg}' >/etc/meerkat/zoo.cfg; echo 1 >/var/lib/zookeeper/myid
  chown -R zookeeper /etc/meerkat /var/lib/zookeeper`;

machineTest('set-up creates no directory among the files of the system', async (run) => {
  await run(`${prepare}; systemctl start meerkat`);
  await until('it serves', async () => /zookeeper/.test(await run('meerkat shell ls / || true')));
  await run(`meerkat adopt /etc/meerkat/zoo.cfg; systemctl stop meerkat; cp cluster/zk1/zoo.cfg .
    umask 022; mkdir -p /etc/systemd/system /var/lib/ann; ln -s /etc/systemd /var/lib/link
    echo ann:x:1001:1001::/var/lib/ann:/bin/sh >>/etc/passwd`);
  const setUp = 'meerkat set-up cluster/zk1 --wait 60';
  const store = (path: string) => `(cat zoo.cfg; echo backup.store=${path}) >cluster/zk1/zoo.cfg`;
  let refusal = '';
  for (const path of [
    '/etc/systemd/system/cron.service.d',
    '/var/lib/link/system/cron.service.d',
    '/var/lib/ann/.ssh',
    '/var/lib/node_modules',
    '/usr/local/backup',
  ]) {
    refusal = await run(`${store(path)}; if ${setUp}; then false; fi; test ! -e ${path}`);
    assert.match(refusal, /the system may run files from/, path);
  }
  const [, remedy] = /Otherwise run: (.*backup)/.exec(refusal) ?? assert.fail(refusal);
  assert.match(await run(`${remedy}; ${setUp}`), /It serves/);
});

machineTest('the package takes backup.env from the service, and leaves it zoo.cfg', async (run) => {
  const upgrade = `sh ${join(repositoryRoot, 'deploy/debian/control-files/postinst')} configure 1`;
  const file = '/etc/meerkat/backup.env';
  const doctor = () => run('meerkat doctor /etc/meerkat/zoo.cfg || true');
  await run(`${prepare}; echo SECRET=1 >/etc/secret; chmod 600 /etc/secret`);
  for (const [before, content] of [
    ['true', ''],
    [`echo A=1 >${file}`, 'A=1\n'],
    [`ln -s /etc/secret ${file}`, ''],
    [`mkdir ${file}`, ''],
  ]) {
    await run(`rm -f ${file}; ${before}; chown -R zookeeper /etc/meerkat; ${upgrade}; ${upgrade}`);
    assert.equal(
      await run(`stat -c '%U:%G %a' /etc/meerkat ${file}; cat ${file}`),
      `root:zookeeper 1775\nroot:root 600\n${content}`,
    );
  }
  await run(
    `cd /etc/meerkat; ${asService} sh -ec 'cp zoo.cfg new; mv new zoo.cfg; ! rm -f ${file}'`,
  );
  assert.doesNotMatch(await doctor(), /backup.env/);
  await run(`rm ${file}`);
  assert.match(await doctor(), /can replace .etc.meerkat.backup.env/);
  await run(`${asService} ln -s /etc/secret ${file}; chmod 755 /etc/meerkat`);
  const [, remedy] = /`(chown root.*?)`/s.exec(await doctor()) ?? assert.fail('no warning');
  await run(`rm ${file}; touch ${file}; ${remedy?.replace(/\s+/g, ' ')}`);
  assert.doesNotMatch(await doctor(), /backup.env/);
});

machineTest('the way back to ZooKeeper copies only what the service can read', async (run) => {
  const script = scriptsOf('guides/migrating.md').get('Go back to ZooKeeper 0') ?? assert.fail();
  await run(`echo secret >/etc/secret; umask 022; mkdir -p /etc/zookeeper/conf /var/lib/meerkat
    cd /var/lib/meerkat; echo server.1=a >members
    printf '%s\\n' a=b 'dynamicConfigFile=members /etc/secret' >zoo.cfg; chown -R zookeeper .`);
  assert.match(await run(script), /secret: Permission denied/);
  assert.equal(await run('cat /etc/zookeeper/conf/zoo.cfg'), 'a=b\nserver.1=a\n');
});

function machineTest(
  name: string,
  body: (run: (script: string) => Promise<string>) => Promise<void>,
): void {
  const withMachine = (t: TestContext): Promise<void> => {
    const machines = new Machines([1]);
    t.after(machines.close);
    return body((script) => machines.run(1, script));
  };
  peerTest(name, ['network-namespaces', 'util-linux', 'bash'], withMachine, { timeoutMs: 300_000 });
}
