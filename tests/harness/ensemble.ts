import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { EnsembleMember, type MemberKind } from './ensemble-member.ts';
import { pollTimeoutMs } from './four-letter-words.ts';
import { temporaryDirectory } from './paths.ts';
import { quietPort } from './ports.ts';
import { until } from './until.ts';

/** Options of an ensemble. */
export interface EnsembleOptions {
  /** The kinds of the voters, which have the ids from 1. */
  readonly voters: readonly MemberKind[];
  /** The kinds of the observers, which have the ids after the voters. */
  readonly observers?: readonly MemberKind[];
  /**
   * Whether each member has its own address for other members, 127.0.1.N, so that all can use the
   * same ports.
   */
  readonly hasOwnHosts?: boolean;
  /** Additional lines of zoo.cfg, which replace the default ones. */
  readonly config?: Readonly<Record<string, string | number>>;
}

const usualConfig: Readonly<Record<string, string | number>> = {
  tickTime: 500,
  initLimit: 20,
  syncLimit: 10,
  maxSessionTimeout: 60_000,
  maxClientCnxns: 0,
  preAllocSize: 256,
  'admin.enableServer': 'false',
  '4lw.commands.whitelist': '*',
};

/** An ensemble with members of either kind on this machine. */
export class Ensemble {
  /** The members by id, from 1. */
  readonly members: readonly EnsembleMember[];

  protected constructor(members: readonly EnsembleMember[]) {
    this.members = members;
  }

  /** Chooses ports and writes the configurations. All processes are killed after the test. */
  static async of(t: TestContext, options: EnsembleOptions): Promise<Ensemble> {
    const kinds = [
      ...options.voters.map((kind) => ({ kind, role: 'participant' as const })),
      ...(options.observers ?? []).map((kind) => ({ kind, role: 'observer' as const })),
    ];
    const servers = await Promise.all(
      kinds.map(async ({ role }, index) => {
        const host = options.hasOwnHosts === true ? `127.0.1.${index + 1}` : '127.0.0.1';
        return `server.${index + 1}=${host}:${await quietPort(host)}:${await quietPort(host)}:${role}`;
      }),
    );
    const config = Object.entries({ ...usualConfig, ...options.config });
    const lines = [...config.map(([key, value]) => `${key}=${value}`), ...servers];
    const folder = temporaryDirectory('ensemble');
    const members = await Promise.all(
      kinds.map(async ({ kind, role }, index) => {
        const directory = join(folder, `${index + 1}`);
        mkdirSync(directory);
        const clientPort = await quietPort();
        return new EnsembleMember(kind, { id: index + 1, role, directory, clientPort, lines });
      }),
    );
    const ensemble = new Ensemble(members);
    t.after(() => ensemble.kill());
    return ensemble;
  }

  /** The connect string of all members. */
  get connectString(): string {
    return this.members.map(({ connectString }) => connectString).join(',');
  }

  /** Returns the member with an id. */
  member(id: number): EnsembleMember {
    const member = this.members[id - 1];
    if (member === undefined) throw new Error(`The ensemble has no member ${id}`);
    return member;
  }

  /**
   * Starts all members and waits until all serve. The future leader is started first. It is elected
   * when it has the highest id and its data is not older than the others'.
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
  async #elect(wanted: EnsembleMember): Promise<void> {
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

  /** Waits until there is a leader and returns it. */
  leader(): Promise<EnsembleMember> {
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

  /** Kills all processes. */
  async kill(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
  }

  /** The ends of the logs of all members. */
  logTails(): string {
    return this.members.map((member) => member.logTail()).join('\n');
  }
}
