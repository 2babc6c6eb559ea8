import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, cpSync, existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { Cluster } from '@meerkat/api';
import { scriptsOf } from '../guides.ts';
import { until } from '../until.ts';
import { hasPackage, Machines, operator } from './machines.ts';

/** The answer of the application to a command. */
interface WriterReport {
  readonly writes: number;
  readonly missing: readonly string[];
  readonly sessions: number;
  readonly disconnects: number;
  readonly waitMs: number;
  readonly zxid?: string;
}

/** The guides for an ensemble on machines. Others have tests of their own. */
const guides = 'production backup monitoring maintenance recovery migrating'
  .split(' ')
  .map((name) => `guides/${name}.md`);

/** The sections that are not for an ensemble of `meerkat init`, or need no machines. */
const otherHeadings = [
  'Sign in',
  "Read a store or a member's files",
  'A standalone server',
  'Back up ZooKeeper',
  'Read a store without Meerkat',
];

/** The sections that `on-call.test.ts` follows. */
export const onCallHeadings: readonly string[] = [
  'Turn the backup on',
  'Encrypt the backup',
  'Check the backup',
  'Remove a user',
  'A key is stolen',
  'Move the leader',
  'A client takes too much',
  'A lock is not released',
  'A session has ended',
  'Undo a wrong value',
  'Return a subtree to an earlier time',
  'Start from incomplete files',
  'A majority has lost its disks',
  'Discard the data of a member',
  'Go back to an earlier time',
];

const restoreAdvice = /does not bootstrap.*set-up <directory> --restore/s;

/** Follows the guides. Each method runs the commands of a section as they are printed. */
export class Journey {
  readonly machines: Machines;
  readonly #scripts = scriptsOf(...guides);
  /** The keys of the scripts that have not been run. */
  readonly #unused = new Set(this.#scripts.keys());
  /** The variables that the operator has exported. */
  readonly exported: Record<string, string> = {};
  #askWriter: (command: string) => Promise<WriterReport> = () => assert.fail('it has not started');
  #writes = 0;

  /** @param ids all members that the ensemble will ever have */
  constructor(ids: readonly number[]) {
    this.machines = new Machines(ids);
  }

  /** The headings with scripts that have not been run. */
  get unusedHeadings(): string[] {
    const headings = new Set([...this.#unused].map((key) => key.replace(/ \d+$/, '')));
    return [...headings].filter((heading) => !otherHeadings.includes(heading));
  }

  /**
   * Sets up three members, and starts the application.
   *
   * @param prepare changes the folder before that
   */
  async setUp(prepare = async () => {}): Promise<void> {
    await this.follow(operator, 'Create the files');
    await prepare();
    const waiting = await this.setUpMachine(1);
    assert.match(waiting, /does not serve until more voters run.*new ensemble/is);
    assert.doesNotMatch(waiting, /accept-loss/);
    await Promise.all([2, 3].map((id) => this.setUpMachine(id)));
    const [exports = ''] = this.script('Connect').split('\n');
    const path = await this.machines.run(
      operator,
      `${exports}\nprintenv MEERKAT_CLIENT_CONFIGURATION`,
    );
    this.exported.MEERKAT_CLIENT_CONFIGURATION = path.trim();
    await this.untilHealthy([1, 2, 3]);
    await this.follow(operator, 'Connect');
    await this.startWriter('cluster/clients/orders');
  }

  /** Starts the application, with the files in a directory of the operator. */
  async startWriter(directory: string): Promise<void> {
    const program = fileURLToPath(new URL('writer.ts', import.meta.url));
    const script = `exec "${process.execPath}" "${program}" ${directory}`;
    const writer = this.machines.start(operator, script);
    writer.stderr.pipe(process.stderr);
    const lines = createInterface(writer.stdout)[Symbol.asyncIterator]();
    this.#askWriter = async (command) => {
      writer.stdin.write(`${command}\n`);
      return JSON.parse(String((await lines.next()).value)) as WriterReport;
    };
    await this.checkWrites(1);
  }

  /** Every member names the application as the holder of its lock, and as an author. */
  async watch(): Promise<void> {
    assert.match(await this.follow(operator, 'Check the health'), /All 3 members serve/);
    assert.match(await this.follow(operator, 'Collect metrics'), /^meerkat_state/m);
    assert.match(await this.run(operator, 'meerkat sessions'), /CN=orders/);
    for (const id of [1, 2, 3]) {
      const output = await this.machines.run(id, 'meerkat status && meerkat locks');
      assert.match(output, /\/orders.*CN=orders/s);
      const history = 'meerkat history /orders -n 1 --source /var/lib/meerkat/zoo.cfg';
      assert.match(await this.machines.run(id, history), /by x509:CN=orders from 10\./);
    }
  }

  /** The key alone gives a current, tested backup, and the doctor is content. */
  async backUp(ids: readonly number[], asked: number = operator): Promise<void> {
    await this.untilBackedUp();
    await this.#askWriter('resume');
    const expected =
      /backup is \d.{0,12} old\. Its last restore test passed \d.{0,12} ago\.(?! No archiver)/;
    let status = '';
    await until(
      'status shows the backup and its restore test',
      async () => {
        status = await this.try(asked, 'sleep 1; meerkat status');
        return expected.test(status.replace(/\s+/g, ' '));
      },
      { deadlineMs: 180_000, detail: () => status },
    );
    for (const id of ids) await this.follow(id, 'Check each member');
  }

  /** A repetition restarts a member only for a changed setting, and refuses another directory. */
  async repeatSetUp(): Promise<void> {
    const repeat = async (id: number, expected: RegExp, isRestarted: boolean): Promise<void> => {
      const before = this.machines.pidOf(id, 'meerkat');
      assert.match(await this.setUpMachine(id), expected);
      assert.equal(this.machines.pidOf(id, 'meerkat') !== before, isRestarted);
    };
    await repeat(1, /^Member 1 .* needs no restart/m, false);
    await this.follow(operator, 'Renew certificates');
    for (const id of [1, 2, 3]) {
      await repeat(id, /Updated member.pem.*needs no restart/s, false);
      appendFileSync(this.machines.path(operator, `home/cluster/zk${id}/zoo.cfg`), 'syncLimit=6\n');
    }
    this.copy(2, 1);
    await this.assertRefused(1, 'meerkat set-up zk2', /has the data of member 1/);
    await this.machines.run(3, 'systemctl stop meerkat');
    this.copy(1, 1);
    await this.assertRefused(1, 'meerkat set-up zk1 --wait 1', /Cannot restart member 1 safely/);
    assert.match(
      await this.try(operator, 'meerkat member remove 2 --folder cluster'),
      /First start.*member 3/,
    );
    await this.setUpMachine(3);
    for (const id of [1, 2])
      await repeat(id, /Changed settings: syncLimit\..*has restarted/s, true);
  }

  /** Runs the loop over the machines. Its `scp` and `ssh` print their arguments, and this acts. */
  async setUpInLoop(): Promise<void> {
    const standIns = 'scp() { echo "$*"; }; ssh() { echo "$*"; }';
    const calls = await this.run(operator, `${standIns}\n${this.script('Set up each machine', 1)}`);
    const pairs = [...calls.matchAll(/^-r cluster\/zk(\d) (root@zk\1\.example):\n\2 (.*)$/gm)];
    assert.equal(pairs.length, 3, calls);
    for (const [, digit, , command = ''] of pairs) {
      const id = Number(digit);
      this.copy(id, id);
      assert.match(await this.run(id, command), /needs no restart/);
      assert.ok(!existsSync(this.machines.path(id, `home/zk${id}`)));
    }
  }

  /** One operator changes a setting on all machines at once. The other one has an older folder. */
  async shareFolder(): Promise<void> {
    const ids = [1, 2, 3];
    await this.machines.run(operator, 'cp -r cluster laptop');
    await this.follow(operator, 'Add a user');
    for (const id of ids) {
      appendFileSync(
        this.machines.path(operator, `home/cluster/zk${id}/zoo.cfg`),
        'backup.keep=forever\n',
      );
      this.copy(id, id);
    }
    const changes = await Promise.all(ids.map((id) => this.follow(id, 'Change a setting', 1)));
    for (const output of changes) {
      assert.match(output, /backup.keep: not set -> "forever"\n.*Member \d would restart/s);
      assert.match(output, /has restarted, and serves/);
    }
    this.copy(1, 1, 'laptop');
    assert.match(await this.try(1, 'meerkat set-up zk1'), /would take later changes back/);
    const update = this.script('Change a setting').replace('cluster', 'laptop');
    assert.match(await this.machines.run(operator, update), /backup.keep.*Users: orders, billing/s);
    await this.machines.run(operator, 'meerkat certificates renew --folder laptop');
    assert.ok(existsSync(this.machines.path(operator, 'home/laptop/clients/billing/client.pem')));
    for (const folder of ['laptop', 'cluster']) {
      this.copy(1, 1, folder);
      assert.match(await this.machines.run(1, 'meerkat set-up zk1'), /needs no restart/);
    }
  }

  /** Loses the folder, and rebuilds it on a member. Then loses the authority too. */
  async rebuildFolder(ids: readonly number[]): Promise<void> {
    const [member = 0] = ids;
    const [own, there] = [operator, member].map((id) => this.machines.path(id, 'home/cluster'));
    assert.ok(own !== undefined && there !== undefined);
    const rebuild = async (): Promise<string> => {
      const output = await this.follow(member, 'Rebuild a lost folder');
      // The application keeps its own files.
      cpSync(join(own, 'clients/orders'), join(there, 'clients/orders'), { recursive: true });
      rmSync(own, { recursive: true });
      renameSync(there, own);
      return output;
    };
    cpSync(join(own, 'authority'), join(there, 'authority'), { recursive: true });
    assert.match(await rebuild(), /have new keys/);
    for (const id of ids) assert.match(await this.setUpMachine(id), /needs no restart/);
    assert.match(await rebuild(), /If authority is lost too/);
    for (const step of [1, 2, 3]) {
      const run = await this.#untilWaiting(
        this.script('Replace the authorities'),
        `Step ${step} of`,
      );
      await Promise.all(ids.map((id) => this.setUpMachine(id)));
      assert.match(await run.output, /is done on all members.*exit 0$/s);
    }
    assert.ok(existsSync(join(own, 'clients/billing/client.pem')));
  }

  /** Deletes a subtree of the application, and gets it back. @param options for each command */
  async undo(machine: number = operator, options = ''): Promise<void> {
    const shell = (...lines: string[]) =>
      this.machines.run(
        machine,
        `printf '%s\\n' '${lines.join("' '")}' | meerkat shell`,
        this.#variables(machine),
      );
    await shell(
      'create /orders/archive',
      'create /orders/archive/a kept',
      'deleteall /orders/archive',
    );
    const deletion = /deleted .* 1 below.*(CN=admin|super)/;
    const script = (index: number) =>
      this.script('Undo a deletion', index).replaceAll('\n', ` ${options}\n`);
    assert.match(await this.run(machine, script(1)), options ? /deleted .* 1 below/ : deletion);
    if (options) {
      // The files of this member have the author only if it leads.
      const history = 'sleep 1; meerkat history /orders/archive --source /mnt/backup/zk';
      await until('the store names the author', async () =>
        deletion.test(await this.try(machine, history)),
      );
    }
    const undo = script(0).replaceAll('/billing', '/orders/archive');
    // With a source, only `history` names the author.
    assert.match(await this.run(machine, undo), options ? /created 2 znodes/ : deletion);
    assert.match(await shell('get /orders/archive/a'), /^kept$/m);
  }

  /** Restarts members in this order. */
  async restart(ids: readonly number[]): Promise<void> {
    for (const id of ids) {
      const before = this.machines.pidOf(id, 'meerkat');
      await this.follow(id, 'Restart the members');
      assert.notEqual(this.machines.pidOf(id, 'meerkat'), before);
    }
  }

  /** Runs the script of a restart on all these machines at once. */
  async restartAtOnce(ids: readonly number[]): Promise<void> {
    await Promise.all(ids.map((id) => this.restart([id])));
  }

  /** Gives member 1 an empty data directory, or a new machine with the same name. */
  async replaceAtSameHost(lost: 'disk' | 'machine'): Promise<void> {
    await this.follow(1, 'Replace a disk');
    const paths = lost === 'disk' ? '/var/lib/meerkat/data' : '/var/lib/meerkat /etc/default';
    await this.machines.run(1, `rm -r ${paths}`);
    const { output } = await this.#untilWaiting(this.script('Replace a disk', 1));
    this.copy(1, 1);
    await this.follow(1, 'Replace a disk', 2);
    assert.match(await output, /Member 1 has caught up/);
    await this.untilHealthy([1, 2, 3]);
  }

  /** Adds member 4. The command is interrupted while it waits, and repeated when it is done. */
  async addMember(): Promise<void> {
    const script = this.script('Add a member');
    const first = await this.#untilWaiting(script);
    assert.match(await this.try(operator, script), /another meerkat member uses/);
    assert.match(await this.try(operator, 'meerkat status'), /zk4 is being added/);
    first.interrupt();
    await first.output;
    assert.match(await this.join(script, 4), /Member 4 \(zk4.example\) is a voter/);
    await this.machines.run(operator, script);
    await this.untilHealthy([1, 2, 3, 4]);
  }

  async removeMember(): Promise<void> {
    await this.follow(operator, 'Remove a member');
    await this.assertRefused(4, 'meerkat set-up zk4', /does not list member 4/);
    await this.follow(4, 'Remove a member', 1);
    await this.run(4, 'rm -r /var/lib/meerkat');
    await this.assertRefused(4, 'meerkat set-up zk4', /does not list member 4/);
    await this.untilHealthy([1, 2, 3]);
  }

  /** Replaces member 1 by member 5 while it leads. */
  async replaceMachine(): Promise<void> {
    await until('member 1 leads', async () =>
      /leads/.test(await this.try(1, 'meerkat member step-down --to 1')),
    );
    assert.match(
      await this.join(this.script('Replace a machine'), 5),
      /Member 1 \(zk1.example\) is removed/,
    );
    await this.follow(1, 'Remove a member', 1);
    await this.untilHealthy([2, 3, 5]);
  }

  /** Moves the application to the observers 6 and 7. It notices no restart of the voters. */
  async restartBehindObservers(): Promise<void> {
    const script = this.script('Serve clients from observers');
    for (const id of [6, 7]) await this.join(script.replace('zk6', `zk${id}`), id);
    await this.untilHealthy([2, 3, 5, 6, 7]);
    await this.#askWriter('move');
    await this.#untilPasswordsHaveChanged(2);
    await this.checkWrites(1);
    const { disconnects } = await this.#askWriter('resume');
    await this.restart([2, 3, 5]);
    await this.restartAtOnce([2, 3, 5]);
    assert.equal((await this.#askWriter('resume')).disconnects, disconnects);
  }

  /** Each removed member makes the clients reconnect once. Those changes follow one another. */
  async #untilPasswordsHaveChanged(id: number): Promise<void> {
    const hasEnded = () => {
      const lines = readFileSync(this.machines.path(id, 'run/meerkat.log'), 'utf8').split('\n');
      const last = lines.findLast((line) => line.includes('secret passwords"'));
      if (last === undefined) return true;
      const { msg, time } = JSON.parse(last) as { msg: string; time: number };
      return msg.startsWith('sessions have') && Date.now() - time > 5000;
    };
    await until('the passwords have changed', hasEnded, { deadlineMs: 180_000 });
  }

  /** Lets observer 6 vote, and makes it an observer again. */
  async changeRole(): Promise<void> {
    const script = this.script('Turn an observer into a voter');
    for (const role of ['participant', 'observer']) {
      await this.run(operator, script.replace('participant', role));
      await until(`member 6 is a ${role}`, async () => {
        const { members } = await this.untilHealthy([2, 3, 5, 6, 7]);
        return members.find(({ id }) => id === '6')?.voter === (role === 'participant');
      });
      const file = readFileSync(this.machines.path(operator, 'home/cluster/zk7/zoo.cfg'), 'utf8');
      assert.equal(/^server.6=.*:observer/m.test(file), role === 'observer');
    }
  }

  /** Loses all files of all members, restores the voters, and waits until the backup continues. */
  async recover(voters: readonly number[], observers: readonly number[]): Promise<void> {
    const ids = [...voters, ...observers];
    // The last seconds are never in a backup, so the application waits for them.
    await this.untilBackedUp();
    const [first = 0, ...others] = voters;
    const lose = (id: number) =>
      this.machines.run(id, 'systemctl disable --now meerkat; rm -r /var/lib/meerkat');
    for (const id of [...observers, ...others]) await lose(id);
    // The last member with data may have writes that the backup lacks.
    const [restored = 0] = others;
    this.copy(restored, restored);
    const refused = `! meerkat set-up zk${restored} --restore --wait 3 2>&1`;
    assert.match(
      await this.machines.run(restored, refused),
      /may have writes that the backup lacks/,
    );
    await this.machines.run(restored, 'rm -r /var/lib/meerkat');
    await lose(first);
    // An operator who forgets the restore gets no empty ensemble.
    assert.match(await this.dryRun(restored, `! meerkat set-up zk${restored}`), restoreAdvice);
    await Promise.all(voters.map((id) => this.setUpWithoutData(id)));
    for (const id of voters)
      assert.match((await this.try(id, 'meerkat status')).replace(/\s+/g, ' '), restoreAdvice);
    await this.#askWriter('resume');
    for (const id of observers) this.copy(id, id);
    const outputs = await Promise.all(ids.map((id) => this.follow(id, 'All disks are lost')));
    assert.equal(outputs.filter((output) => /^restored to /m.test(output)).length, 1);
    await this.untilHealthy(ids);
    await this.checkWrites(2);
    await this.untilBackedUp();
    await this.#askWriter('resume');
  }

  /**
   * The application has written since the last check, misses nothing, and has had so many sessions.
   *
   * @returns the longest time that it has waited for a write since then, ms
   */
  async checkWrites(sessions: number): Promise<number> {
    await until('the application writes', async () => {
      return (await this.#askWriter('resume')).writes > this.#writes + 10;
    });
    const report = await this.#askWriter('check');
    assert.deepEqual([report.missing, report.sessions], [[], sessions]);
    this.#writes = report.writes;
    return report.waitMs;
  }

  /** Returns the ensemble as the operator sees it, once it has these members and all serve. */
  untilHealthy(ids: readonly number[]): Promise<Cluster> {
    return until(`the members ${ids.join()} are healthy`, async () => {
      const { stdout } = await this.machines.try(operator, 'meerkat status --json', this.exported);
      const cluster = JSON.parse(stdout || '{}') as Partial<Cluster>;
      const isWell = ['healthy', 'slow'].includes(cluster.health?.state ?? '');
      const present = cluster.members?.map(({ id }) => id).sort();
      return isWell && present?.join() === ids.join() && (cluster as Cluster);
    });
  }

  async setUpMachine(id: number): Promise<string> {
    this.copy(id, id);
    const output = await this.follow(id, 'Set up each machine');
    assert.ok(existsSync(this.machines.path(id, 'run/meerkat.enabled')));
    assert.equal(
      existsSync(this.machines.path(id, 'etc/systemd/system/meerkat.service')),
      !hasPackage(id),
    );
    return output;
  }

  /** Starts a member that has lost its data while no leader runs. The set-up must not succeed. */
  async setUpWithoutData(id: number): Promise<void> {
    this.copy(id, id);
    assert.match(await this.run(id, `! meerkat set-up zk${id}`), restoreAdvice);
  }

  /** Runs a set-up with `--dry-run`. */
  dryRun(id: number, command: string): Promise<string> {
    return this.#withoutChange(id, `${command} --dry-run`);
  }

  /**
   * A set-up and its dry run both fail with this message, and neither makes or reports a change.
   */
  async assertRefused(id: number, command: string, message: RegExp): Promise<void> {
    for (const option of ['--dry-run', '']) {
      const output = await this.#withoutChange(id, `! ${command} ${option}`);
      assert.match(output, message);
      assert.doesNotMatch(output, /Changed|Updated/);
    }
  }

  /** Runs a script that must leave the users, settings, directories and services as they are. */
  async #withoutChange(id: number, script: string): Promise<string> {
    const list = `find /etc /var/lib /usr/local/zookeeper "$RUN" \\
      -type d -printf '%p %u\\n' \\( -name data -o -name logs -o -path '/var/lib/*zookeeper' \\) -prune \\
      -o -type f ! -name '*.log' -printf '%p %u %T@\\n' | sort`;
    const before = await this.try(id, list);
    const output = await this.run(id, script);
    assert.equal(await this.try(id, list), before);
    return output;
  }

  /** Copies the directory of a member to a machine. */
  copy(id: number, machine: number, folder = 'cluster'): void {
    const target = this.machines.path(machine, `home/zk${id}`);
    rmSync(target, { recursive: true, force: true });
    cpSync(this.machines.path(operator, `home/${folder}/zk${id}`), target, { recursive: true });
  }

  /** Runs a command of `meerkat member`, and sets the new machine up while that waits. */
  async join(script: string, id: number): Promise<string> {
    const { output } = await this.#untilWaiting(script);
    await this.setUpMachine(id);
    assert.match(await output, /\nexit 0$/);
    return output;
  }

  /** Starts a command that waits for machines. Its output ends with the exit code. */
  async #untilWaiting(
    script: string,
    sign = 'Waiting until',
  ): Promise<{ output: Promise<string>; interrupt(): void }> {
    const child = this.machines.start(operator, `exec ${script}`);
    let text = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (text += part));
    const output = once(child, 'close').then(([code]) => `${text}exit ${code}`);
    await until('it waits', () => text.includes(sign), { detail: () => text });
    return { output, interrupt: () => child.kill('SIGINT') };
  }

  /** Returns the output of a script that may fail. */
  async try(machine: number, script: string): Promise<string> {
    const { stdout, stderr } = await this.machines.try(machine, script, this.#variables(machine));
    return stdout + stderr;
  }

  /** Pauses the application, and waits until the store has its last write. Returns its zxid. */
  async untilBackedUp(): Promise<string> {
    const { zxid = '' } = await this.#askWriter('pause');
    const last = `0x${BigInt(zxid).toString(16)}`;
    const show = `meerkat history show /orders --at ${last} --source /mnt/backup/zk`;
    await until('the store has the last write', async () => {
      return (await this.machines.try(operator, `sleep 1; ${show}`, this.exported)).code === 0;
    });
    return last;
  }

  /** Runs a script of a section, with this machine in place of zk1, and `id` for its zxids. */
  follow(machine: number, heading: string, index = 0, id = '$&'): Promise<string> {
    const script = this.script(heading, index).replaceAll('set-up zk1', `set-up zk${machine}`);
    return this.run(machine, script.replaceAll(/0x\w+/g, id));
  }

  /** Runs a script that must succeed. The operator has the exported variables. */
  run(machine: number, script: string): Promise<string> {
    return this.machines.run(machine, script, this.#variables(machine));
  }

  #variables(machine: number): Record<string, string> {
    return machine === operator ? this.exported : {};
  }

  script(heading: string, index = 0): string {
    const key = `${heading} ${index}`;
    this.#unused.delete(key);
    return this.#scripts.get(key) ?? assert.fail(`the manual has no script "${key}"`);
  }
}
