import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { examplesIn } from '../../support/help-examples.ts';
import { Machines, operator } from '../../support/journey/machines.ts';
import { repositoryRoot } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { until } from '../../support/until.ts';

/* The commands that need a machine with systemd. The gate cannot run their examples to the end. */

const ids = [1, 2, 3];
const settings = [
  'dataDir=/var/lib/zookeeper',
  'clientPort=2181',
  'initLimit=10',
  'syncLimit=5',
  ...ids.map((id) => `server.${id}=zk${id}.example:2888:3888`),
];

/** Starts a member as it is after a migration from ZooKeeper. */
function startScript(id: number): string {
  return `umask 022; mkdir -p /etc/meerkat /etc/systemd/system /var/lib/zookeeper
    cp '${join(repositoryRoot, 'deploy/systemd/meerkat.service')}' /etc/systemd/system
    echo ${id} >/var/lib/zookeeper/myid; chown -R zookeeper: /var/lib/zookeeper
    printf '%s\\n' ${settings.join(' ')} >/etc/meerkat/zoo.cfg
    systemctl enable --now meerkat`;
}

peerTest(
  'restart, adopt and set-up work on an ensemble from ZooKeeper, as their examples say',
  ['network-namespaces', 'util-linux', 'bash'],
  async (t) => {
    const machines = new Machines(ids);
    t.after(machines.close);
    const json = async (id: number, line: string, code = 0): Promise<Record<string, unknown>> => {
      const result = await machines.try(id, `meerkat ${line} --json`);
      assert.equal(result.code, code, result.stderr);
      return JSON.parse(result.stdout) as Record<string, unknown>;
    };
    const pids = () => ids.map((id) => machines.pidOf(id, 'meerkat'));
    const runExamples = async (name: string): Promise<void> => {
      const examples = examplesIn(await machines.run(1, `meerkat ${name} --help`));
      assert.ok(examples.length > 0);
      for (const line of examples) await machines.run(1, line);
    };
    for (const id of ids) await machines.run(id, startScript(id));
    await until('all serve', async () => (await machines.try(1, 'meerkat status')).code === 0);

    const first = pids();
    assert.equal((await json(1, 'restart --dry-run')).wouldChange, true);
    await machines.run(2, 'cp /etc/meerkat/zoo.cfg good; echo tickTime=x >>/etc/meerkat/zoo.cfg');
    assert.match(String((await json(2, 'restart', 1)).error), /would not start again/);
    await machines.run(2, 'cat good >/etc/meerkat/zoo.cfg');
    assert.deepEqual(pids(), first);
    await Promise.all(ids.map((id) => json(id, 'restart')));
    assert.ok(pids().every((pid) => !first.includes(pid)));

    await machines.run(3, 'systemctl stop meerkat');
    const needed = machines.pidOf(1, 'meerkat');
    const refusal = await json(1, 'restart --force --wait 1', 1);
    assert.match(String(refusal.error), /the quorum needs it/);
    assert.deepEqual([refusal.changed, machines.pidOf(1, 'meerkat')], [false, needed]);
    await machines.run(3, 'echo 1 >$RUN/zookeeper.pid');
    assert.match(String((await json(3, 'restart', 1)).error), /runs the service zookeeper/);
    await machines.run(3, 'rm $RUN/zookeeper.pid');
    assert.equal((await json(3, 'restart')).action, 'start');
    await runExamples('restart');

    // Off loopback, only a superuser gets a permit. A mere yes could stop all members at once.
    await machines.run(2, 'echo admin.serverAddress=zk2.example >>/etc/meerkat/zoo.cfg');
    await machines.run(2, 'systemctl restart meerkat');
    await until('all serve', async () => (await machines.try(1, 'meerkat status')).code === 0);
    const unpermitted = machines.pidOf(2, 'meerkat');
    assert.notEqual((await machines.try(2, 'meerkat restart --wait 3')).code, 0);
    assert.equal(machines.pidOf(2, 'meerkat'), unpermitted);
    await machines.run(2, 'cat good >/etc/meerkat/zoo.cfg; systemctl restart meerkat');
    await until('all serve', async () => (await machines.try(1, 'meerkat status')).code === 0);

    await machines.run(1, 'meerkat adopt --dry-run; test ! -e cluster; meerkat adopt');
    const folder = machines.path(operator, 'home/cluster');
    cpSync(machines.path(1, 'home/cluster'), folder, { recursive: true });
    const setUp = async (id: number): Promise<unknown> => {
      cpSync(join(folder, `zk${id}`), machines.path(id, `home/zk${id}`), { recursive: true });
      return (await json(id, `set-up zk${id}`)).changed;
    };
    assert.deepEqual(await Promise.all(ids.map(setUp)), [true, true, true]);
    assert.equal(await setUp(1), false);

    // The admin servers listen only on their own machines.
    const { members } = (await json(operator, 'member list -f cluster')) as {
      members: { state: string }[];
    };
    assert.deepEqual(members.map(({ state }) => state).sort(), ['follower', 'follower', 'leader']);
    assert.match(
      String((await json(operator, 'user remove a -f cluster', 1)).error),
      /rules block/,
    );
    await json(operator, 'backup enable /mnt/backup/zk -f cluster');
    assert.equal(await setUp(1), true);
    await runExamples('set-up');
    assert.equal((await json(2, 'restart')).changed, true);
  },
  { timeoutMs: 600_000 },
);
