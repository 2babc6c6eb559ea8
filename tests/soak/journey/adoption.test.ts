import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readdirSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '@meerkat/protocol';
import { repositoryRoot } from '../../harness/paths.ts';
import { javaServerArguments, peerTest } from '../../harness/peers.ts';
import { until } from '../../harness/until.ts';
import { Journey } from '../../support/journey/journey.ts';
import { hasPackage, type Machines, operator } from '../../support/journey/machines.ts';

const ids = [1, 2, 3];
const unit = join(repositoryRoot, 'deploy/systemd/meerkat.service');
const zooCfg = '/etc/zookeeper/conf/zoo.cfg';
const handOver = 'chown -R zookeeper: /etc/zookeeper /var/lib/zookeeper';

peerTest(
  'an ensemble of ZooKeeper is migrated and adopted, and gets a backup, a new member, an undo and a restore',
  ['network-namespaces', 'util-linux', 'curl', 'bash', 'java', 'zookeeper.jar'],
  async (t) => {
    const journey = new Journey([...ids, 4, 5]);
    const { machines } = journey;
    t.after(machines.close);
    const step = async (name: string, action: () => Promise<unknown>) => {
      await action();
      t.diagnostic(`${name}; the longest wait for a write: ${await journey.checkWrites(1)} ms`);
    };
    const servers = new Map(ids.map((id) => [id, startZooKeeper(machines, id)]));
    for (const id of ids)
      await untilServing(machines, id, /Zookeeper version: 3[\d.]+-(?!meerkat)/);
    const addresses = ids.map((id) => `zk${id}.example:2181`).join();
    await machines.run(
      operator,
      `mkdir orders; echo meerkat.server=${addresses} >orders/client.properties
      meerkat shell -server ${addresses} create /orders`,
    );
    await journey.startWriter('orders');
    await step('migrate', async () => {
      for (const [id, java] of servers) {
        java.kill();
        await until(
          'ZooKeeper has ended',
          () => java.exitCode !== null || java.signalCode !== null,
        );
        const configure = `mkdir -p /etc/default; echo ZOOCFG=${zooCfg} >/etc/default/meerkat`;
        // A machine without the package gets a unit of the operator.
        if (!hasPackage(id)) cpSync(unit, machines.path(id, 'etc/systemd/system/meerkat.service'));
        await machines.run(id, `${configure}; ${handOver}; systemctl enable --now meerkat`);
        for (const each of ids) await untilServing(machines, each, /Mode:/);
      }
    });
    await step('adopt', () => journey.adopt(ids));
    await step('back up', () => journey.backUp([], 2));
    await step('replace a member', () => journey.replaceAdopted());
    await step('undo a deletion', () => journey.undo(2));
    const status = await machines.run(4, 'meerkat status --json || true');
    const { members } = JSON.parse(status) as { members: { id: string; voter: boolean }[] };
    assert.deepEqual(
      members.map(({ id, voter }) => voter && id),
      ['2', '3', '4'],
    );
    assert.ok(existsSync(machines.path(4, 'var/lib/zookeeper/version-2/currentEpoch')));
    await step('complete the lines for Curator', () => journey.completeLines());
    await journey.recoverAdopted([2, 3, 4]);
  },
  { timeoutMs: 900_000 },
);

/**
 * Starts the reference with a zoo.cfg as its manual has it: no superuser, TLS or reconfiguration.
 */
function startZooKeeper(machines: Machines, id: number) {
  const lines = ['tickTime=2000', 'initLimit=10', 'syncLimit=5', 'dataDir=/var/lib/zookeeper'];
  lines.push('clientPort=2181', ...ids.map((n) => `server.${n}=zk${n}.example:2888:3888`));
  for (const name of ['etc/zookeeper/conf', 'var/lib/zookeeper'])
    mkdirSync(machines.path(id, name), { recursive: true });
  writeFileSync(machines.path(id, zooCfg), `${lines.join('\n')}\n`);
  writeFileSync(machines.path(id, 'var/lib/zookeeper/myid'), `${id}\n`);
  // Debian's Java has its settings in /etc, which the machine hides.
  for (const name of readdirSync('/etc').filter((each) => each.startsWith('java-')))
    cpSync(`/etc/${name}`, machines.path(id, `etc/${name}`), { recursive: true });
  const java = (process.env.PATH ?? '')
    .split(':')
    .map((folder) => `${folder}/java`)
    .find(existsSync);
  const command = [realpathSync(java ?? 'java'), ...javaServerArguments(), zooCfg];
  return machines.start(id, `exec ${command.map(shellWord).join(' ')} >"$RUN/java.log" 2>&1`);
}

function untilServing(machines: Machines, id: number, expected: RegExp): Promise<unknown> {
  const script = 'sleep 0.3; exec 3<>/dev/tcp/127.0.0.1/2181; echo srvr >&3; cat <&3';
  return until(
    `member ${id} serves`,
    async () => expected.test((await machines.try(id, script)).stdout),
    {
      deadlineMs: 120_000,
    },
  );
}
