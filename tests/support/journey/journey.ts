import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, cpSync, existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { Cluster } from '@meerkat/api';
import { repositoryRoot } from '../../harness/paths.ts';
import { until } from '../../harness/until.ts';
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

/**
 * Follows `docs/production.md`, the replacements of `docs/recovery.md`, and the adoption. Each
 * method runs the commands of a section as they are printed.
 */
export class Journey {
  readonly machines: Machines;
  /** The scripts that have not been run, as `heading index`. */
  readonly unused: Set<string>;
  readonly #scripts = manualScripts();
  /** The variables that the operator has exported. */
  readonly #exported: Record<string, string> = {};
  #askWriter: (command: string) => Promise<WriterReport> = () => assert.fail('it has not started');
  #writes = 0;

  /** @param ids all members that the ensemble will ever have */
  constructor(ids: readonly number[]) {
    this.machines = new Machines(ids);
    this.unused = new Set([...this.#scripts.keys()].filter((key) => !key.startsWith('Adopt')));
  }

  /** Sets up three members, and starts the application. */
  async setUp(): Promise<void> {
    await this.#follow(operator, 'Create the files');
    const waiting = await this.#setUpMachine(1);
    assert.match(waiting, /new ensemble/i);
    assert.doesNotMatch(waiting, /accept-loss/);
    await Promise.all([2, 3].map((id) => this.#setUpMachine(id)));
    const [exports = ''] = this.#script('Connect').split('\n');
    const path = await this.machines.run(
      operator,
      `${exports}\nprintenv MEERKAT_CLIENT_CONFIGURATION`,
    );
    this.#exported.MEERKAT_CLIENT_CONFIGURATION = path.trim();
    await this.untilHealthy([1, 2, 3]);
    await this.#follow(operator, 'Connect');
    await this.startWriter('cluster/clients/orders');
  }

  /** Starts the application, with the files in a directory of the operator. */
  async startWriter(directory: string): Promise<void> {
    const program = fileURLToPath(new URL('writer.js', import.meta.url));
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
    assert.match(await this.#follow(operator, 'Watch'), /CN=orders.*^meerkat_state/ms);
    for (const id of [1, 2, 3]) {
      const output = await this.machines.run(id, 'meerkat status && meerkat locks');
      assert.match(output, /\/orders.*CN=orders/s);
      const history = 'meerkat history /orders -n 1 --source /var/lib/meerkat/zoo.cfg';
      assert.match(await this.machines.run(id, history), /by x509:CN=orders from 10\./);
    }
  }

  /** The key alone gives a current backup with a drill, and the doctor is content. */
  async backUp(ids: readonly number[], asked: number = operator): Promise<void> {
    await this.#untilBackedUp();
    await this.#askWriter('resume');
    const expected =
      /backup is \d.{0,12} old\. Its last drill passed \d.{0,12} ago\.(?! No archiver)/;
    let status = '';
    await until(
      'status shows the backup and its drill',
      async () => {
        status = await this.#try(asked, 'sleep 1; meerkat status');
        return expected.test(status.replace(/\s+/g, ' '));
      },
      { deadlineMs: 180_000, detail: () => status },
    );
    for (const id of ids) await this.#follow(id, 'Watch', 1);
  }

  /** A repetition restarts a member only for a changed setting, and refuses another directory. */
  async repeatSetUp(): Promise<void> {
    const repeat = async (id: number, expected: RegExp, isRestarted: boolean): Promise<void> => {
      const before = this.machines.pidOf(id, 'meerkat');
      assert.match(await this.#setUpMachine(id), expected);
      assert.equal(this.machines.pidOf(id, 'meerkat') !== before, isRestarted);
    };
    await repeat(1, /^Member 1 .* needs no restart/, false);
    await this.#follow(operator, 'Change settings, or renew certificates');
    for (const id of [1, 2, 3]) {
      await repeat(id, /Updated member.pem.*needs no restart/s, false);
      appendFileSync(this.machines.path(operator, `home/cluster/zk${id}/zoo.cfg`), 'syncLimit=6\n');
    }
    this.#copy(2, 1);
    assert.match(await this.#try(1, 'meerkat set-up zk2'), /has the data of member 1/);
    await this.machines.run(3, 'systemctl stop meerkat');
    this.#copy(1, 1);
    assert.match(
      await this.#try(1, 'meerkat set-up zk1 --wait 1'),
      /Cannot restart member 1 safely/,
    );
    assert.match(await this.#try(operator, 'meerkat member remove 2'), /First start.*member 3/);
    await this.#setUpMachine(3);
    for (const id of [1, 2])
      await repeat(id, /Changed settings: syncLimit\..*has restarted/s, true);
  }

  /** One operator changes a setting on all machines at once. The other one has an older folder. */
  async shareFolder(): Promise<void> {
    const ids = [1, 2, 3];
    await this.machines.run(operator, 'cp -r cluster laptop');
    await this.machines.run(operator, 'meerkat init --add-user billing=/billing cluster');
    for (const id of ids) {
      appendFileSync(
        this.machines.path(operator, `home/cluster/zk${id}/zoo.cfg`),
        'backup.keep=forever\n',
      );
    }
    this.#copy(1, 1);
    const plan = await this.#follow(1, 'Change settings, or renew certificates', 1);
    assert.match(plan, /backup.keep: not set -> "forever"\nMember 1 would restart/);
    for (const output of await Promise.all(ids.map((id) => this.#setUpMachine(id)))) {
      assert.match(output, /has restarted, and serves/);
    }
    this.#copy(1, 1, 'laptop');
    assert.match(await this.#try(1, 'meerkat set-up zk1'), /would take later changes back/);
    const update = this.#script('Share the folder').replace('cluster', 'laptop');
    assert.match(await this.machines.run(operator, update), /backup.keep.*Users: orders, billing/s);
    await this.machines.run(operator, 'meerkat init --renew laptop');
    assert.ok(existsSync(this.machines.path(operator, 'home/laptop/clients/billing/client.pem')));
    for (const folder of ['laptop', 'cluster']) {
      this.#copy(1, 1, folder);
      assert.match(await this.machines.run(1, 'meerkat set-up zk1'), /needs no restart/);
    }
  }

  /** Loses the folder, and rebuilds it on a member. Then loses the authority too. */
  async rebuildFolder(ids: readonly number[]): Promise<void> {
    const [member = 0] = ids;
    const [own, there] = [operator, member].map((id) => this.machines.path(id, 'home/cluster'));
    assert.ok(own !== undefined && there !== undefined);
    const rebuild = async (): Promise<string> => {
      const output = await this.#follow(member, 'Rebuild a lost folder');
      // The application keeps its own files.
      cpSync(join(own, 'clients/orders'), join(there, 'clients/orders'), { recursive: true });
      rmSync(own, { recursive: true });
      renameSync(there, own);
      return output;
    };
    cpSync(join(own, 'authority'), join(there, 'authority'), { recursive: true });
    assert.match(await rebuild(), /have new keys/);
    for (const id of ids) assert.match(await this.#setUpMachine(id), /needs no restart/);
    assert.match(await rebuild(), /If authority is lost too/);
    for (const step of [1, 2, 3]) {
      const run = await this.#untilWaiting(
        'meerkat init --new-authority cluster',
        `Step ${step} of`,
      );
      await Promise.all(ids.map((id) => this.#setUpMachine(id)));
      assert.match(await run.output, /is done on all members.*exit 0$/s);
    }
    assert.ok(existsSync(join(own, 'clients/billing/client.pem')));
  }

  /** Adopts an ensemble whose members run as the service, and gives it a backup. */
  async adopt(ids: readonly number[]): Promise<void> {
    assert.match(await this.#follow(1, 'Adopt the ensemble'), /reconfigEnabled.*superDigest/);
    renameSync(this.machines.path(1, 'home/cluster'), this.machines.path(operator, 'home/cluster'));
    for (const id of ids) this.#copy(id, id);
    const setUps = ids.map((id) => this.#follow(id, 'Adopt the ensemble', 1));
    for (const output of await Promise.all(setUps)) assert.match(output, /has restarted/);
    await this.#follow(operator, 'Adopt the ensemble', 2);
  }

  /** Deletes a subtree of the application, and gets it back. */
  async undo(machine: number = operator): Promise<void> {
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
    assert.match(
      await this.#follow(machine, 'Undo a deletion'),
      /deleted .* 1 below.*(CN=admin|super)/,
    );
    assert.match(await shell('get /orders/archive/a'), /^kept$/m);
  }

  /** Restarts members in this order. */
  async restart(ids: readonly number[]): Promise<void> {
    for (const id of ids) {
      const before = this.machines.pidOf(id, 'meerkat');
      await this.#follow(id, 'Restart the members');
      assert.notEqual(this.machines.pidOf(id, 'meerkat'), before);
    }
  }

  /** Runs the script of a restart on all these machines at once. */
  async restartAtOnce(ids: readonly number[]): Promise<void> {
    await Promise.all(ids.map((id) => this.restart([id])));
  }

  /** Gives member 1 an empty data directory, or a new machine with the same name. */
  async replaceAtSameHost(lost: 'disk' | 'machine'): Promise<void> {
    await this.#follow(1, 'Replace a disk');
    const paths = lost === 'disk' ? '/var/lib/meerkat/data' : '/var/lib/meerkat /etc/default';
    await this.machines.run(1, `rm -r ${paths}`);
    const { output } = await this.#untilWaiting(this.#script('Replace a disk', 1));
    this.#copy(1, 1);
    await this.#follow(1, 'Replace a disk', 2);
    assert.match(await output, /Member 1 has caught up/);
    await this.untilHealthy([1, 2, 3]);
  }

  /** Adds member 4. The command is interrupted while it waits, and repeated when it is done. */
  async addMember(): Promise<void> {
    const script = this.#script('Add a member');
    const first = await this.#untilWaiting(script);
    assert.match(await this.#try(operator, script), /another meerkat member uses/);
    assert.match(await this.#try(operator, 'meerkat status'), /zk4 is being added/);
    first.interrupt();
    await first.output;
    assert.match(await this.#join(script, 4), /Member 4 \(zk4.example\) is a voter/);
    await this.machines.run(operator, script);
    await this.untilHealthy([1, 2, 3, 4]);
  }

  async removeMember(): Promise<void> {
    await this.#follow(operator, 'Remove a member');
    await this.#follow(4, 'Remove a member', 1);
    await this.untilHealthy([1, 2, 3]);
  }

  /** Replaces member 1 by member 5 while it leads. */
  async replaceMachine(): Promise<void> {
    await until('member 1 leads', async () =>
      /leads/.test(await this.#try(1, 'meerkat step-down --to 1')),
    );
    assert.match(
      await this.#join(this.#script('Replace a machine'), 5),
      /Member 1 \(zk1.example\) is removed/,
    );
    await this.#follow(1, 'Remove a member', 1);
    await this.untilHealthy([2, 3, 5]);
  }

  /** Replaces member 1 of an adopted ensemble by member 4. */
  async replaceAdopted(): Promise<void> {
    const script = this.#script('Replace a machine').replace('zk5', 'zk4');
    assert.match(await this.#join(script, 4), /Member 4 \(zk4.example\) is a voter/);
    await this.#follow(1, 'Remove a member', 1);
  }

  /** Moves the application to the observers 6 and 7. It notices no restart of the voters. */
  async restartBehindObservers(): Promise<void> {
    const script = this.#script('Serve clients from observers');
    for (const id of [6, 7]) await this.#join(script.replace('zk6', `zk${id}`), id);
    await this.untilHealthy([2, 3, 5, 6, 7]);
    await this.#askWriter('move');
    await this.checkWrites(1);
    const { disconnects } = await this.#askWriter('resume');
    await this.restart([2, 3, 5]);
    await this.restartAtOnce([2, 3, 5]);
    assert.equal((await this.#askWriter('resume')).disconnects, disconnects);
  }

  /** Loses all files of all members, restores the voters, and waits until the backup continues. */
  async recover(voters: readonly number[], observers: readonly number[]): Promise<void> {
    const ids = [...voters, ...observers];
    // The last seconds are never in a backup, so the application waits for them.
    await this.#untilBackedUp();
    const [first = 0, ...others] = voters;
    const lose = (id: number) =>
      this.machines.run(id, 'systemctl disable --now meerkat; rm -r /var/lib/meerkat');
    for (const id of [...observers, ...others]) await lose(id);
    // The last member with data may have writes that the backup lacks.
    const [restored = 0] = others;
    this.#copy(restored, restored);
    const refused = `! meerkat set-up zk${restored} --restore --wait 3 2>&1`;
    assert.match(
      await this.machines.run(restored, refused),
      /may have writes that the backup lacks/,
    );
    await this.machines.run(restored, 'rm -r /var/lib/meerkat');
    await lose(first);
    // An operator who forgets the restore gets no empty ensemble.
    for (const output of await Promise.all(voters.map((id) => this.#setUpMachine(id)))) {
      assert.match(output, /founds no ensemble.*set-up <directory> --restore/s);
    }
    await this.#askWriter('resume');
    for (const id of observers) this.#copy(id, id);
    const outputs = await Promise.all(ids.map((id) => this.#follow(id, 'Recover')));
    assert.equal(outputs.filter((output) => /^restored to /m.test(output)).length, 1);
    await this.untilHealthy(ids);
    await this.checkWrites(2);
    await this.#untilBackedUp();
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
      const { stdout } = await this.machines.try(operator, 'meerkat status --json', this.#exported);
      const cluster = JSON.parse(stdout || '{}') as Partial<Cluster>;
      const isWell = ['healthy', 'slow'].includes(cluster.health?.state ?? '');
      const present = cluster.members?.map(({ id }) => id).sort();
      return isWell && present?.join() === ids.join() && (cluster as Cluster);
    });
  }

  async #setUpMachine(id: number): Promise<string> {
    this.#copy(id, id);
    const output = await this.#follow(id, 'Set up each machine');
    assert.ok(existsSync(this.machines.path(id, 'run/meerkat.enabled')));
    assert.equal(existsSync(this.machines.path(id, 'etc/systemd')), !hasPackage(id));
    return output;
  }

  /** Copies the directory of a member to a machine. */
  #copy(id: number, machine: number, folder = 'cluster'): void {
    const target = this.machines.path(machine, `home/zk${id}`);
    rmSync(target, { recursive: true, force: true });
    cpSync(this.machines.path(operator, `home/${folder}/zk${id}`), target, { recursive: true });
  }

  /** Runs a command of `meerkat member`, and sets the new machine up while that waits. */
  async #join(script: string, id: number): Promise<string> {
    const { output } = await this.#untilWaiting(script);
    await this.#setUpMachine(id);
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
  async #try(machine: number, script: string): Promise<string> {
    const { stdout, stderr } = await this.machines.try(machine, script, this.#variables(machine));
    return stdout + stderr;
  }

  /** Pauses the application, and waits until the store has its last write. */
  async #untilBackedUp(): Promise<void> {
    const { zxid = '' } = await this.#askWriter('pause');
    const show = `meerkat show /orders --at 0x${BigInt(zxid).toString(16)} --store /mnt/backup/zk`;
    await until('the store has the last write', async () => {
      return (await this.machines.try(operator, `sleep 1; ${show}`)).code === 0;
    });
  }

  /** Runs a script of a section. The page's example of a member's directory is zk1. */
  #follow(machine: number, heading: string, index = 0): Promise<string> {
    const script = this.#script(heading, index).replace('set-up zk1', `set-up zk${machine}`);
    return this.machines.run(machine, script, this.#variables(machine));
  }

  #variables(machine: number): Record<string, string> {
    return machine === operator ? this.#exported : {};
  }

  #script(heading: string, index = 0): string {
    const key = `${heading} ${index}`;
    this.unused.delete(key);
    return this.#scripts.get(key) ?? assert.fail(`the manual has no script "${key}"`);
  }
}

/** The shell scripts of the pages, by their heading and their index below it. */
function manualScripts(): Map<string, string> {
  const sectionsOf = (page: string): string[] =>
    readFileSync(join(repositoryRoot, 'docs', page), 'utf8').split(/^##+ /m);
  const replacements = sectionsOf('recovery.md').filter((text) => text.startsWith('Replace a '));
  const adoption = sectionsOf('migrating.md').filter((text) => text.startsWith('Adopt '));
  const entries = [...sectionsOf('production.md'), ...replacements, ...adoption].flatMap(
    (section) => {
      const heading = section.slice(0, section.indexOf('\n'));
      const blocks = [...section.matchAll(/^```sh\n(.*?)^```/gms)];
      return blocks.map(([, script = ''], index) => [`${heading} ${index}`, script] as const);
    },
  );
  return new Map(entries);
}
