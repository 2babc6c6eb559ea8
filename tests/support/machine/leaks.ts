/**
 * Lets clients fill the memory of the package's service, under a limit that the kernel enforces.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { type CgroupVersion, type Machine, machineTest } from './machine.ts';
import { installPackage, serviceProperty, untilServing } from './operator.ts';

/** The names in tests/programs/machine/leaks.py. */
export type Leak =
  | 'large values'
  | 'small znodes'
  | 'ephemerals'
  | 'ACLs'
  | 'growing values'
  | 'watches'
  | 'sessions'
  | 'unread replies';

/** Half of the least that the manual recommends, because an emulator fills memory slowly. */
const limitBytes = 256 * 2 ** 20;
const units = ['apps.slice', 'meerkat.service'];

/**
 * Runs each leak under the limit of the slice. Then the limit moves to the service, the server
 * starts again with all that it has accepted, and the leak continues.
 */
export function testLeaks(cgroups: CgroupVersion, leaks: readonly Leak[]): void {
  const body = async (machine: Machine, t: TestContext): Promise<void> => {
    await installPackage(machine);
    // The leaking clients have one address, and send no pings.
    await machine.run(`printf '%s\\n' maxClientCnxns=0 maxSessionTimeout=600000 \\
        4lw.commands.whitelist=mntr >>/etc/meerkat/zoo.cfg
      mkdir /etc/systemd/system/meerkat.service.d
      printf '[Service]\\nSlice=apps.slice\\n' >/etc/systemd/system/meerkat.service.d/slice.conf
      systemctl daemon-reload`);
    for (const leak of (process.env.LEAKS?.split(',') as Leak[] | undefined) ?? leaks) {
      await t.test(`a leak of ${leak} stops only its client`, async (t) => {
        await machine.run('systemctl stop meerkat; rm -rf /var/lib/meerkat/*; dmesg --clear');
        await restartWithLimitOn(machine, 'apps.slice');
        t.diagnostic(`slice: ${await fill(machine, leak, cgroups)}`);
        const znodes = await figure(machine, 'znode_count');
        await restartWithLimitOn(machine, 'meerkat.service');
        assert.equal(await figure(machine, 'znode_count'), znodes);
        t.diagnostic(`service: ${await fill(machine, leak, cgroups)}`);
      });
    }
  };
  machineTest(`under cgroups v${cgroups}, the kernel kills nothing`, body, cgroups);
}

async function restartWithLimitOn(machine: Machine, limitedUnit: string): Promise<void> {
  const limits = units.map(
    (unit) =>
      `systemctl set-property ${unit} MemoryMax=${unit === limitedUnit ? limitBytes : 'infinity'}`,
  );
  await machine.run(`systemctl stop ${units.join(' ')}
    ${limits.join('\n')}
    systemctl start meerkat`);
  await untilServing(machine);
}

/** Runs a leak beyond its first refusal, and describes the memory that the kernel has counted. */
async function fill(machine: Machine, leak: Leak, cgroups: CgroupVersion): Promise<string> {
  const cgroup = `/sys/fs/cgroup${cgroups === 1 ? '/memory' : ''}/apps.slice`;
  const { code, output } = await machine.try(
    `python3 /run/tests/beside_a_leak.py '${leak}' ${cgroup}`,
  );
  await assertNothingKilled(machine);
  assert.equal(code, 0, output);
  assert.equal(await figure(machine, 'meerkat_memory_limit_bytes'), limitBytes);
  const [refusal = 0, peak] = (/^used (\d+) (\d+)$/m.exec(output) ?? assert.fail(output))
    .slice(1)
    .map((bytes) => Math.floor((100 * Number(bytes)) / limitBytes));
  // Unread replies may take only a part of the free memory.
  if (leak !== 'unread replies') {
    assert.ok(refusal >= 70, `refused at ${refusal} % of the limit`);
  }
  return `${refusal} % of the limit until the first refusal, ${peak} % at most`;
}

async function assertNothingKilled(machine: Machine): Promise<void> {
  assert.equal(/Killed process.*/.exec(await machine.run('dmesg'))?.[0], undefined);
  assert.equal(await serviceProperty(machine, 'NRestarts'), '0');
}

async function figure(machine: Machine, name: string): Promise<number> {
  const line = await machine.run(`echo mntr | nc 127.0.0.1 2181 | grep -w zk_${name}`);
  return Number(line.split('\t')[1]);
}
