import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, realpathSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { shellWord } from '@meerkat/protocol';
import { repositoryRoot } from '../paths.ts';
import { javaServerArguments } from '../peers.ts';
import { until } from '../until.ts';
import { Journey } from './journey.ts';
import type { Layout } from './layouts.ts';
import { hasPackage, operator } from './machines.ts';

/** The programs that a migration needs. */
export const migrationPeers = [
  'network-namespaces',
  'util-linux',
  'curl',
  'bash',
  'java',
  'zookeeper.jar',
] as const;

/** The members that run ZooKeeper at first. */
export const firstIds: readonly number[] = [1, 2, 3];

/** A journey that begins with three members of ZooKeeper. */
export class Migration extends Journey {
  readonly #t: TestContext;
  readonly #layout: Layout;

  constructor(t: TestContext, layout: Layout) {
    super([...firstIds, 4, 5]);
    t.after(this.machines.close);
    this.#t = t;
    this.#layout = layout;
  }

  /** Takes a step in which the application must keep its session and its writes. */
  async step(name: string, action: () => Promise<unknown>): Promise<void> {
    await action();
    this.#t.diagnostic(`${name}; the longest wait for a write: ${await this.checkWrites(1)} ms`);
  }

  /**
   * Starts ZooKeeper and the application, and replaces each member.
   *
   * @returns the lines that the doctor has asked for in the unit
   */
  async migrate(): Promise<string[]> {
    const { sasl } = this.#layout;
    await Promise.all(firstIds.map((id) => this.#startZooKeeper(id)));
    await this.untilServing(/Zookeeper version: 3[\d.]+-(?!meerkat)/);
    const identity = sasl ? '-client-configuration /etc/kafka/client.properties' : '';
    await this.run(1, `meerkat shell ${identity} create /orders`);
    const addresses = firstIds.map((id) => `zk${id}.example:2181`).join();
    await this.write(operator, 'orders/client.properties', [`meerkat.server=${addresses}`]);
    if (sasl) await this.write(operator, 'orders/sasl.json', [JSON.stringify(sasl)]);
    await this.startWriter('orders');
    const lines: string[] = [];
    await this.step('migrate', async () => {
      for (const id of firstIds) lines.push(...(await this.#replaceZooKeeper(id)));
    });
    return [...new Set(lines)];
  }

  /** Writes the folder on member 1, and hands it out. @param prelude a script that signs in */
  async writeFolder(prelude = ''): Promise<string> {
    const output = await this.run(1, `${prelude}\n${this.script('Adopt the ensemble')}`);
    renameSync(this.machines.path(1, 'home/cluster'), this.machines.path(operator, 'home/cluster'));
    for (const id of firstIds) this.copy(id, id);
    return output;
  }

  /** Sets all members up at once. Each does what its dry run has said, and gives no advice. */
  async setUpAtOnce(): Promise<void> {
    const planIn = (output: string) => output.match(/(?<=^ +(\d+\.)? )(?!Create .mnt)[a-z].*/gim);
    const dryRuns = await Promise.all(
      firstIds.map((id) => this.dryRun(id, `meerkat set-up zk${id}`)),
    );
    const outputs = await Promise.all(
      firstIds.map((id) => this.follow(id, 'Adopt the ensemble', 1)),
    );
    assert.deepEqual(outputs.map(planIn), dryRuns.map(planIn));
    for (const output of outputs) {
      assert.match(output, /Wait for the permit.*has restarted/s);
      assert.doesNotMatch(output, /Bring|TLS|Warning/);
    }
    await this.follow(operator, 'Adopt the ensemble', 2);
  }

  /** Gives a machine the files that its operator has to bring. */
  async provision(id: number): Promise<void> {
    await this.run(id, `umask 022; ${this.#layout.provision}`);
  }

  /** Gives the adopted ensemble a backup, member 4 in place of member 1, and an undo. */
  async operate(): Promise<void> {
    await this.step('back up', () => this.backUp([], 2));
    assert.match(await this.follow(2, 'Monitor a migrated ensemble'), /^meerkat_state/m);
    await this.step('replace a member', async () => {
      await this.provision(4);
      const script = this.script('Replace a machine').replace('zk5', 'zk4');
      assert.match(await this.join(script, 4), /Member 4 \(zk4.example\) is a voter/);
      await this.follow(1, 'Remove a member', 1);
    });
    // HTTP has no SASL.
    const source = this.#layout.sasl ? '--source /var/lib/meerkat/zoo.cfg' : '';
    await this.step('undo a deletion', () => this.undo(2, source));
    const status = await this.run(4, 'meerkat status --json || true');
    const { members } = JSON.parse(status) as { members: { id: string; voter: boolean }[] };
    assert.deepEqual(
      members.map(({ id, voter }) => voter && id),
      ['2', '3', '4'],
    );
    const { dataDir, user } = this.#layout;
    assert.equal(await this.run(4, `stat -c %U ${dataDir}/version-2/currentEpoch`), `${user}\n`);
  }

  /** Gives only member 4 of an adopted ensemble a client address, and follows the warning. */
  async completeLines(): Promise<void> {
    const warning = /Curator does not find (zk|server.)2, (zk|server.)3:/g;
    const check = () => this.try(2, 'meerkat doctor /var/lib/meerkat/zoo.cfg || :; meerkat status');
    const ports = async () =>
      (await this.run(2, 'meerkat shell config')).match(/^server.*:2181$/gm)?.length;
    assert.equal(await ports(), undefined);
    await this.run(2, "meerkat shell reconfig -add '4=zk4.example:2888:3888;2181'");
    assert.equal((await check()).match(warning)?.length, 2);
    await this.follow(operator, 'Curator knows only some members');
    assert.doesNotMatch(await check(), /Curator/);
    assert.equal(await ports(), 3);
  }

  /** Gives an adopted member back to ZooKeeper, with the present members, and migrates it again. */
  async goBack(id: number): Promise<void> {
    const heading = 'Go back to ZooKeeper';
    const membersIn = async (script: string) => (await this.run(id, script)).match(/^server.*/gm);
    const print = `cat ${this.#layout.zooCfg}`;
    await this.follow(id, heading);
    assert.deepEqual(await membersIn(print), await membersIn('meerkat shell config'));
    await this.follow(id, heading, 1);
    await this.untilServing(/Zookeeper version: 3[\d.]+-(?!meerkat).*Mode:/s, [id]);
    assert.doesNotMatch(await this.run(id, print), /var.lib.meerkat/);
    await this.#startMeerkat(id);
    await this.untilServing(/meerkat.*Mode:/s, [id]);
  }

  /**
   * Loses all machines while member 5 is being added, and restores them.
   *
   * @param onEmpty runs before the new machines are provisioned
   */
  async loseAndRestore(onEmpty = async () => {}): Promise<void> {
    const ids = [2, 3, 4];
    assert.match(
      await this.try(operator, 'meerkat member add zk5.example --wait 0 --folder cluster'),
      /not caught up/,
    );
    const lines = async () => (await this.run(2, 'meerkat shell config')).match(/^server.*/gm);
    const before = await lines();
    await this.checkWrites(1);
    await this.untilBackedUp();
    const files = '/var/lib/* /usr/local/zookeeper /etc/{default,kafka,systemd,zookeeper}';
    for (const id of ids) {
      await this.run(id, `systemctl disable --now meerkat; rm -rf ${files}`);
      this.copy(id, id);
    }
    await onEmpty();
    for (const id of [...ids, 5]) await this.provision(id);
    assert.match(await this.dryRun(2, 'meerkat set-up zk2 --restore'), /Restore the latest state/);
    await Promise.all(ids.map((id) => this.follow(id, 'All disks are lost')));
    await this.checkWrites(2);
    assert.deepEqual(await lines(), before);
    assert.match(
      await this.join('meerkat member add zk5.example --folder cluster', 5),
      /Member 5 .* is a voter/,
    );
  }

  /** Waits until members answer `srvr` like this. */
  async untilServing(expected = /Mode:/, ids = firstIds): Promise<void> {
    const script = 'sleep 0.3; exec 3<>/dev/tcp/127.0.0.1/2181; echo srvr >&3; cat <&3';
    for (const id of ids) {
      const serves = async () => expected.test(await this.try(id, script));
      await until(`member ${id} serves`, serves, { deadlineMs: 120_000 });
    }
  }

  /** Writes a file that all users of a machine can read. */
  async write(id: number, path: string, lines: readonly string[]): Promise<void> {
    const words = lines.map(shellWord).join(' ');
    await this.run(id, `umask 022; mkdir -p ${dirname(path)}; printf '%s\\n' ${words} >${path}`);
  }

  async #startZooKeeper(id: number): Promise<void> {
    const { zooCfg, dataDir, user, lines, ownHost, options } = this.#layout;
    const members = firstIds.map(
      (n) => `server.${n}=${(n === id && ownHost) || `zk${n}.example`}:2888:3888`,
    );
    const usual = ['initLimit=10', 'syncLimit=5', 'tickTime=2000', 'clientPort=2181'];
    await this.provision(id);
    await this.write(id, zooCfg, [...usual, `dataDir=${dataDir}`, ...members, ...lines]);
    await this.write(id, `${dataDir}/myid`, [`${id}`]);
    // Debian's Java has its settings in /etc, which the machine hides.
    for (const name of readdirSync('/etc').filter((each) => each.startsWith('java-')))
      cpSync(`/etc/${name}`, this.machines.path(id, `etc/${name}`), { recursive: true });
    const java = (process.env.PATH ?? '')
      .split(':')
      .map((folder) => `${folder}/java`)
      .find(existsSync);
    const command = [
      realpathSync(java ?? 'java'),
      '-XX:-UsePerfData',
      ...options,
      ...javaServerArguments(),
      zooCfg,
    ];
    const unit = [`User=${user}`, `Group=${user}`, `ExecStart=${command.map(shellWord).join(' ')}`];
    await this.write(id, '/etc/systemd/system/zookeeper.service', ['[Service]', ...unit]);
    await this.run(
      id,
      `id ${user} || useradd --system --user-group --uid 960 ${user}
      chown -R ${user}: ${dataDir}; systemctl enable --now zookeeper`,
    );
  }

  /** Follows the section "Member by member", and the advice of the doctor. */
  async #replaceZooKeeper(id: number): Promise<string[]> {
    const { zooCfg, options } = this.#layout;
    const unit = '/etc/systemd/system/meerkat.service';
    if (!hasPackage(id))
      cpSync(join(repositoryRoot, 'deploy/systemd/meerkat.service'), this.machines.path(id, unit));
    await this.write(id, '/etc/default/meerkat', [
      `ZOOCFG=${zooCfg}`,
      `MEERKAT_OPTS="${options.join(' ')}"`,
    ]);
    const advice = async () =>
      (await this.try(id, `meerkat doctor ${zooCfg}`)).match(
        /(?<=, and add ).*(?= below \[Service)/g,
      );
    const lines = (await advice())?.flatMap((each) => each.split(' and ')) ?? [];
    if (lines.length > 0) {
      await this.write(id, `${unit}.d/override.conf`, ['[Service]', ...lines]);
      assert.equal(await advice(), null);
    }
    await this.#startMeerkat(id);
    await this.untilServing();
    return lines;
  }

  async #startMeerkat(id: number): Promise<void> {
    await this.run(
      id,
      'systemctl disable zookeeper; systemctl stop zookeeper; systemctl enable --now meerkat',
    );
  }
}
