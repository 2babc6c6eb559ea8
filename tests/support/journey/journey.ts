import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { Cluster } from '@meerkat/api';
import { repositoryRoot } from '../../harness/paths.ts';
import { until } from '../../harness/until.ts';
import { Machines, operator } from './machines.ts';

/** The answer of the application to a command. */
interface WriterReport {
  readonly writes: number;
  readonly missing: readonly string[];
  readonly sessions: number;
  readonly zxid?: string;
}

/**
 * Follows `docs/production.md`, and the replacements of `docs/recovery.md`. Each method runs the
 * commands of a section as they are printed.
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
    this.unused = new Set(this.#scripts.keys());
  }

  /** Sets up three members, and starts the application. */
  async setUp(): Promise<void> {
    await this.#follow(operator, 'Create the files');
    for (const id of [1, 2, 3]) await this.#startService(id);
    const [exports = ''] = this.#script('Connect').split('\n');
    const path = await this.machines.run(
      operator,
      `${exports}\nprintenv MEERKAT_CLIENT_CONFIGURATION`,
    );
    this.#exported.MEERKAT_CLIENT_CONFIGURATION = path.trim();
    await this.untilHealthy(3);
    await this.#follow(operator, 'Connect');
    const program = fileURLToPath(new URL('writer.js', import.meta.url));
    const script = `exec "${process.execPath}" "${program}" cluster/clients/orders`;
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

  async backUp(): Promise<void> {
    for (const id of [1, 2, 3]) await this.#follow(id, 'Back up', Math.min(id - 1, 1));
    await this.#untilBackedUp();
    await this.#askWriter('resume');
    await this.#follow(1, 'Back up', 2);
  }

  async examine(id: number): Promise<void> {
    const status = this.machines.path(id, 'var/lib/meerkat/data/backup.status');
    await until('the archiver has caught up', () => {
      return /"completeMs": ?\d/.test(readFileSync(status, 'utf8'));
    });
    await this.#follow(id, 'Back up', 3);
  }

  /** Restarts all members in this order. */
  async restart(ids: readonly number[]): Promise<void> {
    for (const id of ids) {
      const before = this.machines.pidOf(id, 'meerkat');
      await this.#follow(id, 'Restart the members');
      assert.notEqual(this.machines.pidOf(id, 'meerkat'), before);
    }
  }

  async addMember(id: number): Promise<void> {
    const printed = await this.#follow(operator, 'Add a member', 0, id);
    assert.match(printed, RegExp(`reconfig -add '${id}=zk${id}.example:2888:3888;;2281'`));
    await this.#startService(id);
    await this.#follow(operator, 'Add a member', 1, id);
    await this.untilHealthy(id);
    await this.#follow(id, 'Back up', 1);
  }

  async removeMember(id: number): Promise<void> {
    await this.#follow(operator, 'Remove a member', 0, id);
    await this.#follow(id, 'Remove a member', 1, id);
    await this.untilHealthy(id - 1);
  }

  /** Gives member 1 an empty data directory. */
  async replaceDisk(): Promise<void> {
    await this.#follow(1, 'Replace a disk');
    rmSync(this.machines.path(1, 'var/lib/meerkat/data'), { recursive: true });
    await this.#follow(1, 'Replace a disk', 1);
    await this.untilHealthy(3);
  }

  /** Loses all that member 1 has, and sets it up again from the folder of `meerkat init`. */
  async replaceMachine(): Promise<void> {
    await this.machines.run(1, 'systemctl stop meerkat meerkat-backup');
    await this.machines.run(1, 'rm -r /var/lib/meerkat && : >/etc/default/meerkat');
    await this.#follow(1, 'Replace a machine');
    await this.untilHealthy(3);
  }

  /** Loses the data of all three members, restores them, and waits until the backup continues. */
  async recover(): Promise<void> {
    // The last seconds are never in a backup, so the application waits for them.
    await this.#untilBackedUp();
    const archivers = () => [1, 2, 3].map((id) => this.machines.pidOf(id, 'meerkat-backup'));
    const before = archivers();
    for (const id of [1, 2, 3]) await this.#follow(id, 'Recover');
    for (const id of [1, 2, 3]) {
      const data = this.machines.path(id, 'var/lib/meerkat/data');
      const lost = readdirSync(data).filter((name) => name !== 'myid');
      for (const name of lost) rmSync(join(data, name), { recursive: true });
    }
    await this.#askWriter('resume');
    const [printed] = /meerkat restore .*--as .*/.exec(await this.#follow(1, 'Recover', 1)) ?? [];
    assert.ok(printed !== undefined, 'the restore prints the command for the other voters');
    for (const id of [2, 3]) await this.machines.run(id, printed);
    for (const id of [1, 2, 3]) await this.#follow(id, 'Recover', 2);
    await this.untilHealthy(3);
    await this.checkWrites(2);
    await this.#untilBackedUp();
    await this.#askWriter('resume');
    assert.deepEqual(archivers(), before);
  }

  /**
   * The application has written since the last check, misses nothing, and has had so many sessions.
   */
  async checkWrites(sessions: number): Promise<void> {
    await until('the application writes', async () => {
      return (await this.#askWriter('resume')).writes > this.#writes + 10;
    });
    const report = await this.#askWriter('check');
    assert.deepEqual([report.missing, report.sessions], [[], sessions]);
    this.#writes = report.writes;
  }

  /** Returns the ensemble as the operator sees it, once it has so many members and all serve. */
  untilHealthy(count: number): Promise<Cluster> {
    return until(`${count} members are healthy`, async () => {
      const { stdout } = await this.machines.try(operator, 'meerkat status --json', this.#exported);
      const cluster = JSON.parse(stdout || '{}') as Partial<Cluster>;
      const isWell = ['healthy', 'slow'].includes(cluster.health?.state ?? '');
      return isWell && cluster.members?.length === count && (cluster as Cluster);
    });
  }

  async #startService(id: number): Promise<void> {
    const from = this.machines.path(operator, `home/cluster/zk${id}`);
    cpSync(from, this.machines.path(id, `home/zk${id}`), { recursive: true });
    await this.machines.run(id, this.#script('Start the service').replace('zk1/', `zk${id}/`));
  }

  /** Pauses the application, and waits until the store has its last write. */
  async #untilBackedUp(): Promise<void> {
    const { zxid = '' } = await this.#askWriter('pause');
    const show = `meerkat show /orders --at 0x${BigInt(zxid).toString(16)} --store /mnt/backup/zk`;
    await until('the store has the last write', async () => {
      return (await this.machines.try(operator, `sleep 1; ${show}`)).code === 0;
    });
  }

  /** Runs a script of a section. The page's example of a further member is number 4. */
  #follow(machine: number, heading: string, index = 0, member = 4): Promise<string> {
    const script = this.#script(heading, index).replace(/(?<=zk| '?)4\b/g, `${member}`);
    return this.machines.run(machine, script, machine === operator ? this.#exported : {});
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
  const entries = [...sectionsOf('production.md'), ...replacements].flatMap((section) => {
    const heading = section.slice(0, section.indexOf('\n'));
    const blocks = [...section.matchAll(/^```sh\n(.*?)^```/gms)];
    return blocks.map(([, script = ''], index) => [`${heading} ${index}`, script] as const);
  });
  return new Map(entries);
}
