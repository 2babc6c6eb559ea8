/**
 * Lets clients fill the memory of the package's service, under a limit that the kernel enforces.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { quotaOf } from '../small-member.ts';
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
        if (leak === 'large values') await assertDoctorSkips(machine);
        const znodes = await figure(machine, 'znode_count');
        await restartWithLimitOn(machine, 'meerkat.service');
        assert.equal(await figure(machine, 'znode_count'), znodes);
        t.diagnostic(`service: ${await fill(machine, leak, cgroups)}`);
      });
    }
    if (cgroups === 2)
      await t.test('the gaps of deleted values stop no server', () => leaveGaps(machine, t));
  };
  machineTest(`under cgroups v${cgroups}, no leak stops the server`, body, cgroups);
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
  const numbers = (/^used (\d+) (\d+) (\d+)$/m.exec(output) ?? assert.fail(output)).map(Number);
  const [, refusal = 0, peak] = numbers.map((bytes) => Math.floor((100 * bytes) / limitBytes));
  const quotaPercent = numbers[3] ?? 0;
  // One client gets half of a share, which is an eighth of the limit beside the server itself.
  if (leak === 'watches' || leak === 'sessions')
    assert.ok(refusal >= 25, `refused at ${refusal} %`);
  else if (leak !== 'unread replies') assert.ok(quotaPercent >= 97, `refused at ${quotaPercent} %`);
  return `${quotaPercent} % of the quota; ${refusal} % of the limit until the first refusal, ${peak} % at most`;
}

/** Beside a full quota, this limit has no room for the doctor itself. A little more has. */
async function assertDoctorSkips(machine: Machine): Promise<void> {
  const doctor = 'systemd-run --quiet --wait --pipe --slice=apps.slice meerkat doctor';
  await machine.try(doctor);
  assert.doesNotMatch(await machine.run('dmesg --read-clear'), /task_memcg=\S*meerkat\.service/);
  await machine.run('systemctl set-property apps.slice MemoryMax=320M');
  const { output } = await machine.try(doctor);
  assert.match(output, /skipped\s+data files\s+the memory has no room for a second tree/);
  await assertNothingKilled(machine);
}

/** Deleted values leave gaps that larger ones cannot use, unless the server closes them. */
async function leaveGaps(machine: Machine, t: TestContext): Promise<void> {
  await machine.run('systemctl stop meerkat; rm -rf /var/lib/meerkat/*; dmesg --clear');
  await restartWithLimitOn(machine, 'meerkat.service');
  t.diagnostic(await fill(machine, 'growing values', 2));
  // The start replays the deletions.
  await restartWithLimitOn(machine, 'meerkat.service');
  assert.ok((await figure(machine, 'meerkat_data_bytes')) > quotaOf(limitBytes) / 2);
  await assertNothingKilled(machine);
}

async function assertNothingKilled(machine: Machine): Promise<void> {
  assert.equal(/Killed process.*/.exec(await machine.run('dmesg'))?.[0], undefined);
  assert.equal(await serviceProperty(machine, 'NRestarts'), '0');
}

async function figure(machine: Machine, name: string): Promise<number> {
  const line = await machine.run(`echo mntr | nc 127.0.0.1 2181 | grep -w zk_${name}`);
  return Number(line.split('\t')[1]);
}
