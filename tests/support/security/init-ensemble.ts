import assert from 'node:assert/strict';
import { appendFileSync, cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type ZooKeeper } from '@meerkat/client';
import type { ProgramOptions } from '../child-processes.ts';
import { temporaryDirectory } from '../paths.ts';
import { freePort } from '../ports.ts';
import { type Command, RunningProgram } from '../running-program.ts';
import { patienceMs } from '../until.ts';

/** The ids of the members. */
export const memberIds: readonly number[] = [1, 2, 3];

/**
 * An ensemble of `meerkat init` with the user `orders`. Each member runs in a copy of its
 * directory, as on a machine of its own.
 */
export class InitEnsemble {
  readonly #root = temporaryDirectory('init');
  readonly #clients: ZooKeeper[] = [];
  readonly folder = join(this.#root, 'cluster');
  /** The client port, quorum port, election port and admin port of each member. */
  readonly ports: number[][] = [];
  readonly members = new Map<number, RunningProgram>();

  /**
   * Creates the files and starts the members.
   *
   * @param settings additional lines of zoo.cfg
   * @param release runs `meerkat init` and the members, in place of this build
   */
  async start(settings = '', release?: Command): Promise<void> {
    while (this.ports.length < memberIds.length) {
      this.ports.push([await freePort(), await freePort(), await freePort(), await freePort()]);
    }
    const members = this.ports.map((ports) => ['127.0.0.1', ...ports].join(':'));
    await this.runWith(release, 'init', '--members', members.join(), '--user', 'orders');
    await this.#startMembers(settings, release);
  }

  /** Starts the members of a copy of an existing folder, which has never run. */
  async startFrom(folder: string): Promise<void> {
    cpSync(folder, this.folder, { recursive: true });
    for (const id of memberIds) {
      const config = readFileSync(join(this.folder, `zk${id}/zoo.cfg`), 'utf8');
      const line = `server\\.${id}=[^:]*`;
      const keys = ['secureClientPort=', `${line}:`, `${line}:\\d+:`, 'admin.serverPort='];
      this.ports.push(
        keys.map((key) => Number(new RegExp(`^${key}(\\d+)`, 'm').exec(config)?.[1])),
      );
    }
    await this.#startMembers('');
  }

  async #startMembers(settings: string, release?: Command): Promise<void> {
    for (const id of memberIds) {
      cpSync(join(this.folder, `zk${id}`), this.machine(id), { recursive: true });
      appendFileSync(join(this.machine(id), 'zoo.cfg'), settings);
    }
    await Promise.all(memberIds.map((id) => this.restart(id, release)));
  }

  /** Starts a command for the folder. */
  begin(...args: string[]): RunningProgram {
    return new RunningProgram([...args, '--folder', 'cluster'], this.#root);
  }

  /** Runs a command for the folder, which must succeed, and returns its output. */
  run(...args: string[]): Promise<string> {
    return this.runWith(undefined, ...args);
  }

  /** Like `run`, with the command of a release. */
  async runWith(release: Command | undefined, ...args: string[]): Promise<string> {
    const run = new RunningProgram([...args, '--folder', 'cluster'], this.#root, release);
    assert.equal(await run.exitCode, 0, run.output);
    return run.output;
  }

  /** Stops a member if it runs, starts it, and waits until it serves clients. */
  async restart(id: number, release?: Command): Promise<void> {
    await this.members.get(id)?.close();
    const member = new RunningProgram(['server', 'zoo.cfg'], this.machine(id), release);
    this.members.set(id, member);
    await member.printed(/serves clients/);
  }

  /** Copies the key stores and trust stores of a member to its machine. */
  deliver(id: number): void {
    const source = join(this.folder, `zk${id}`);
    for (const name of readdirSync(source).filter((file) => file.endsWith('.pem'))) {
      cpSync(join(source, name), join(this.machine(id), name));
    }
  }

  /** The working directory of a member. */
  machine(id: number): string {
    return join(this.#root, `machine-${id}`);
  }

  /** The options of a command on a member, with the addresses and the identity of its tools. */
  onMachine(id: number): ProgramOptions {
    const cwd = this.machine(id);
    return { cwd, env: { MEERKAT_CLIENT_CONFIGURATION: join(cwd, 'client.properties') } };
  }

  /** The directory of a user. */
  user(name: string): string {
    return join(this.folder, 'clients', name);
  }

  /** The present content of a user's files. */
  tlsOf(name: string): Record<'ca' | 'cert' | 'key', string> {
    const own = readFileSync(join(this.user(name), 'client.pem'), 'utf8');
    return { ca: readFileSync(join(this.user(name), 'ca.pem'), 'utf8'), cert: own, key: own };
  }

  clientPort(id: number): number {
    return this.ports[id - 1]?.[0] ?? 0;
  }

  adminPort(id: number): number {
    return this.ports[id - 1]?.[3] ?? 0;
  }

  address(id: number): string {
    return `127.0.0.1:${this.clientPort(id)}`;
  }

  /** Opens a session of a user on a member. It is closed with the ensemble. */
  async connect(name: string, id: number): Promise<ZooKeeper> {
    const options = { tls: this.tlsOf(name), connectTimeoutMs: patienceMs };
    const zk = await connect(this.address(id), options);
    this.#clients.push(zk);
    return zk;
  }

  async close(): Promise<void> {
    await Promise.all(this.#clients.map((zk) => zk.close()));
    await Promise.all([...this.members.values()].map((member) => member.close()));
  }
}
