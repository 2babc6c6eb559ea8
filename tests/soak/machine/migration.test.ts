import assert from 'node:assert/strict';
import { type Machine, machineTest } from '../../support/machine/machine.ts';
import {
  installPackage,
  printed,
  serviceProperty,
  untilServing,
} from '../../support/machine/operator.ts';

/* The ensemble has one voter. The journeys have several, with a stand-in for systemd. */

const dropIns = '/etc/systemd/system/meerkat.service.d';

machineTest(
  "the guides lead from Debian's ZooKeeper to an adopted member, and restore it",
  async (machine) => {
    const written: string[] = [];
    /** Checks that the znodes of all earlier steps are there, and adds one. Returns its zxid. */
    const write = async (name: string): Promise<string> => {
      await untilServing(machine);
      const output = await machine.run(`python3 /run/tests/add_child.py /steps ${name}`);
      const [zxid = '', ...children] = output.split('\n').at(-1)?.split(' ') ?? [];
      written.push(name);
      assert.deepEqual(children.sort(), written.sort());
      return zxid;
    };

    await startZooKeeper(machine);
    await write('java');
    await replaceZooKeeper(machine);
    await write('replaced');
    await changeUser(machine);
    await adopt(machine);
    await write('adopted');

    await machine.reboot();
    const zxid = await write('rebooted');
    await assertServiceRuns(machine, 'kafka', '/var/lib/meerkat/zoo.cfg');
    await machine.until(
      `sleep 5; meerkat history show /steps --at ${zxid} --source /mnt/backup/zk`,
    );

    await machine.run(`systemctl disable --now meerkat
      rm -r /var/lib/{meerkat,zookeeper} ${dropIns}
      sed -i /^ZOOCFG=/d /etc/default/meerkat; systemctl daemon-reload; sync`);
    assert.match(
      await machine.run(printed('guides/recovery', 'All disks are lost')),
      /^restored to /m,
    );
    // All that the command has reported must be on the disk.
    await machine.cutPower();
    await machine.boot();
    await write('restored');
    await assertServiceRuns(machine, 'kafka', '/var/lib/meerkat/zoo.cfg');
    await machine.until('meerkat status');
  },
);

async function startZooKeeper(machine: Machine): Promise<void> {
  await machine.run(`cd /etc/zookeeper/conf
    sed -i 's|^dataDir=.*|dataDir=/var/lib/zookeeper|' zoo.cfg
    printf '%s\\n' standaloneEnabled=false server.1=zk1.example:2888:3888 >>zoo.cfg
    echo 1 >myid
    systemctl enable zookeeper; systemctl start zookeeper`);
  assert.doesNotMatch(await untilServing(machine), /meerkat/);
}

async function replaceZooKeeper(machine: Machine): Promise<void> {
  assert.match(await installPackage(machine), /To replace the ZooKeeper of this machine/);
  assert.doesNotMatch(await untilServing(machine), /meerkat/);
  const lines = printed('guides/installing', "Replacing Debian's zookeeper").trim().split('\n');
  await machine.run(lines.slice(0, -1).join('\n'));
  // The operator copies the data at this point, before the last line starts Meerkat.
  await assertNoJava(machine);
  await machine.run(lines.at(-1) ?? '');
  await assertServiceRuns(machine, 'zookeeper', '/etc/zookeeper/conf/zoo.cfg');
}

/** The adoption has to ask systemd for this user, and the restore has to bring it back. */
async function changeUser(machine: Machine): Promise<void> {
  await machine.run(`systemctl stop meerkat
    useradd --system --user-group kafka; chown -R kafka: /var/lib/zookeeper
    mkdir ${dropIns}; printf '%s\\n' '[Service]' User=kafka Group=kafka >${dropIns}/user.conf
    systemctl daemon-reload; systemctl start meerkat`);
  await untilServing(machine);
}

async function adopt(machine: Machine): Promise<void> {
  const follow = (index: number) =>
    machine.run(printed('guides/migrating', 'Adopt the ensemble', index));
  await machine.run('mkdir /mnt/backup');
  await follow(0);
  // The only voter gets no permit for a restart.
  await machine.run('cp -r cluster/zk1 .; systemctl stop meerkat');
  await follow(1);
  await follow(2);
  await assertServiceRuns(machine, 'kafka', '/var/lib/meerkat/zoo.cfg');
}

/** Meerkat serves as this user and with this file, and systemd has not had to restart it. */
async function assertServiceRuns(machine: Machine, user: string, file: string): Promise<void> {
  assert.match(await untilServing(machine), /meerkat/);
  const pid = await serviceProperty(machine, 'MainPID');
  const command = await machine.run(`ps -o user:20= -o args= ${pid}`);
  assert.deepEqual(command.split(/\s+/), [user, '/usr/bin/meerkat', 'server', file]);
  assert.equal(await serviceProperty(machine, 'NRestarts'), '0');
  await assertNoJava(machine);
}

async function assertNoJava(machine: Machine): Promise<void> {
  assert.deepEqual(await machine.try('pgrep -a java'), { code: 1, output: '' });
}
