import assert from 'node:assert/strict';
import { type Machine, machineTest } from '../../support/machine/machine.ts';
import { installPackage, untilServing } from '../../support/machine/operator.ts';

/* Unlike `kill -9`, a loss of power takes all that a server has written and not synced. */

const writer = 'python3 /run/tests/writer.py';

/** The power fails after the servers have begun several logs and snapshots. */
const snapCount = 50;

machineTest('the power fails under a writer', async (machine, t) => {
  await installPackage(machine);

  const assertDurable = async (ports: readonly number[]): Promise<void> => {
    const names = await writeUntilLoss(machine, ports, '/synced', 3 * snapCount);
    for (const port of ports) assert.deepEqual(await missing(machine, port, '/synced', names), []);
  };

  await t.test('a standalone server keeps all acknowledged writes', async () => {
    await machine.run(`echo snapCount=${snapCount} >>/etc/meerkat/zoo.cfg
      systemctl enable meerkat; sync; systemctl start meerkat`);
    await assertDurable([2181]);
  });

  await t.test('with forceSync=no it does not, so the test notices a missing sync', async (t) => {
    // The kernel would write the log by itself after half a minute.
    await machine.run(`sysctl vm.dirty_writeback_centisecs=0
      sed -i 's/^snapCount=.*/forceSync=no/' /etc/meerkat/zoo.cfg; sync; systemctl restart meerkat`);
    const names = await writeUntilLoss(machine, [2181], '/unsynced', 100);
    const { length } = await missing(machine, 2181, '/unsynced', names);
    t.diagnostic(`${length} of ${names.length} acknowledged writes are missing`);
    assert.ok(length > 0);
  });

  await t.test('three members that fail at once keep all acknowledged writes', async () => {
    await machine.run('systemctl disable --now meerkat');
    await assertDurable(await startMembers(machine, [1, 2, 3]));
  });
});

/** Cuts the power after so many writes, and boots. Returns the names of the acknowledged ones. */
async function writeUntilLoss(
  machine: Machine,
  ports: readonly number[],
  path: string,
  count: number,
): Promise<string[]> {
  for (const port of ports) await untilServing(machine, port);
  const servers = ports.map((port) => `127.0.0.1:${port}`).join();
  const names: string[] = [];
  const { code, output } = await machine.try(`${writer} write ${servers} ${path}`, (line) => {
    const name = /^acknowledged (\d+)$/.exec(line)?.[1];
    if (name !== undefined && names.push(name) === count) void machine.cutPower();
  });
  assert.ok(names.length >= count, `the writer has ended with: ${code}\n${output}`);
  await machine.boot();
  return names;
}

/** Returns the names that a server lacks, or has with another value. */
async function missing(
  machine: Machine,
  port: number,
  path: string,
  names: readonly string[],
): Promise<string[]> {
  await untilServing(machine, port);
  const output = await machine.run(`${writer} read 127.0.0.1:${port} ${path}`);
  const present = new Set(/^present.*/m.exec(output)?.[0].split(' ') ?? assert.fail(output));
  return names.filter((name) => !present.has(name));
}

/** Runs each member with a copy of the package's unit, and returns their client ports. */
async function startMembers(machine: Machine, ids: readonly number[]): Promise<number[]> {
  const portOf = (id: number): number => 2180 + id;
  const lines = ['tickTime=2000', 'initLimit=10', 'syncLimit=5', 'admin.enableServer=false'];
  lines.push(
    `snapCount=${snapCount}`,
    ...ids.map((id) => `server.${id}=127.0.0.1:288${id}:388${id}`),
  );
  for (const id of ids) {
    const folder = `/var/lib/member${id}`;
    await machine.run(`install -d -o zookeeper ${folder}; cd ${folder}; echo ${id} >myid
      printf '%s\\n' ${lines.join(' ')} dataDir=${folder} clientPort=${portOf(id)} >zoo.cfg
      sed 's|ZOOCFG=/etc/meerkat|ZOOCFG=${folder}|' /usr/lib/systemd/system/meerkat.service \\
        >/etc/systemd/system/member${id}.service`);
  }
  const units = ids.map((id) => `member${id}`).join(' ');
  await machine.run(`systemctl enable ${units}; sync; systemctl start ${units}`);
  return ids.map(portOf);
}
