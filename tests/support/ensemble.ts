import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { pollTimeoutMs } from './four-letter-words.ts';
import { temporaryDirectory } from './paths.ts';
import { freePort } from './ports.ts';
import { type Config, type ServerOptions, ServerProcess, type Target } from './server-process.ts';
import { until } from './until.ts';

/** Options of an ensemble. */
export interface EnsembleOptions {
  /** The voters, which have the ids from 1. */
  readonly voters: readonly Target[];
  /** Other ids, in the order of the members. */
  readonly ids?: readonly number[];
  /** The observers, which have the ids after the voters. */
  readonly observers?: readonly Target[];
  /**
   * Whether each member has its own address for other members, 127.0.1.N, so that all can use the
   * same ports.
   */
  readonly hasOwnHosts?: boolean;
  /** Whether the keys `server.N` have the addresses for clients. Default: false. */
  readonly hasClientAddresses?: boolean;
  /** Keys of zoo.cfg for all members. */
  readonly config?: Config;
  /** Further options of each member. Its `config` adds to that of all members. */
  readonly memberOptions?: (id: number) => ServerOptions;
}

/** An ensemble of Java and Meerkat members on this machine. */
export class Ensemble {
  /** The voters, then the observers. */
  readonly members: readonly ServerProcess[];

  protected constructor(members: readonly ServerProcess[]) {
    this.members = members;
  }

  /** Chooses ports and writes the files. The caller starts and stops the members. */
  static async create(options: EnsembleOptions): Promise<Ensemble> {
    const { voters, observers = [] } = options;
    const servers: Record<string, string> = {};
    const places: { id: number; target: Target; port: number }[] = [];
    for (const [index, target] of [...voters, ...observers].entries()) {
      const [id, port] = [options.ids?.[index] ?? index + 1, await freePort()];
      const host = options.hasOwnHosts === true ? `127.0.1.${id}` : '127.0.0.1';
      const ports = `${await freePort(host)}:${await freePort(host)}`;
      const role = index < voters.length ? 'participant' : 'observer';
      const forClients = options.hasClientAddresses === true ? `;127.0.0.1:${port}` : '';
      servers[`server.${id}`] = `${host}:${ports}:${role}${forClients}`;
      places.push({ id, target, port });
    }
    const folder = temporaryDirectory('ensemble');
    const members = places.map(({ id, target, port }) => {
      const own = options.memberOptions?.(id);
      const config = { ...options.config, ...own?.config, ...servers };
      const directory = join(folder, `${id}`);
      return new ServerProcess(port, { id, target, directory, ...own, config });
    });
    return new Ensemble(members);
  }

  /** Like `create`, but all processes are killed after the test. */
  static async of(t: TestContext, options: EnsembleOptions): Promise<Ensemble> {
    const ensemble = await Ensemble.create(options);
    t.after(() => ensemble.kill());
    return ensemble;
  }

  /** The connect string of all members. */
  get connectString(): string {
    return this.members.map(({ connectString }) => connectString).join(',');
  }

  /** Returns the member with an id. */
  member(id: number): ServerProcess {
    const member = this.members.find((other) => other.id === id);
    if (member === undefined) throw new Error(`The ensemble has no member ${id}`);
    return member;
  }

  /** All members except one. */
  without(member: ServerProcess): ServerProcess[] {
    return this.members.filter((other) => other !== member);
  }

  /**
   * Starts all members and waits until all serve.
   *
   * @param leaderId is started first, and elected if it has the highest id and its data is not
   * older than the others'. That can take several elections, so the tests of the gate must not pass
   * it.
   */
  async start(leaderId?: number): Promise<void> {
    if (leaderId !== undefined) {
      this.member(leaderId).start();
      await this.member(leaderId).untilUp();
    }
    for (const member of this.members) if (!member.isRunning) member.start();
    await this.untilServing();
    if (leaderId !== undefined) await this.#elect(this.member(leaderId));
  }

  /** On a busy machine, the others can finish an election before the best member has voted. */
  async #elect(wanted: ServerProcess): Promise<void> {
    for (let attempt = 0; attempt < 3; attempt++) {
      const leader = await this.leader();
      if (leader === wanted) return;
      await leader.kill();
      await this.leader();
      leader.start();
      await this.untilServing();
    }
    await wanted.untilMode('leader');
  }

  /** Waits until all running members serve. */
  async untilServing(): Promise<void> {
    const running = this.members.filter(({ isRunning }) => isRunning);
    await Promise.all(running.map((member) => member.untilServing()));
  }

  /** Waits until all members serve, and the leader counts all others as synced followers. */
  async untilHealthy(): Promise<void> {
    await this.untilServing();
    await until('the ensemble is healthy', async () => {
      const leader = await this.leader();
      const others = this.members.length - 1;
      if ((await leader.monitored('zk_synced_followers')) !== others) return false;
      return (await leader.monitored('zk_pending_syncs')) === 0;
    });
  }

  /** Waits until there is a leader and returns it. */
  leader(): Promise<ServerProcess> {
    return until(
      'a member leads',
      async () => {
        const modes = await Promise.all(this.members.map((member) => member.mode(pollTimeoutMs)));
        return this.members[modes.indexOf('leader')] ?? false;
      },
      { detail: () => this.logTails() },
    );
  }

  /**
   * Waits until all running members have applied the same transactions, and returns the last zxid.
   */
  untilEqual(): Promise<number> {
    return until(
      'all members have applied the same',
      async () => {
        const running = this.members.filter(({ isRunning }) => isRunning);
        const zxids = await Promise.all(running.map((member) => member.zxid(pollTimeoutMs)));
        const [zxid = -1] = zxids;
        return zxid >= 0 && zxids.every((other) => other === zxid) && { zxid };
      },
      { detail: () => this.logTails() },
    ).then(({ zxid }) => zxid);
  }

  /** Waits until there is a leader and returns one of the other members. */
  async follower(): Promise<ServerProcess> {
    const [follower] = this.without(await this.leader());
    if (follower === undefined) throw new Error('The ensemble has only one member');
    return follower;
  }

  /** Stops all processes with SIGTERM. */
  async stop(): Promise<void> {
    await Promise.all(this.members.map((member) => member.stop()));
  }

  /** Kills all processes. */
  async kill(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
  }

  /** The ends of the logs of all members. */
  logTails(): string {
    return this.members.map((member) => member.logTail()).join('\n');
  }
}
