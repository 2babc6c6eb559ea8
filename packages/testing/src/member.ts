import type { Random, Replica, ReplicaConfig } from '@meerkat/engine';
import type { PeerFabric, SimulatedConnection } from '@meerkat/world';
import type { EnsembleTime } from './ensemble-time.ts';
import type { MemberWords } from './hooks/index.ts';
import { MemberProcess, type MemberProcessOptions } from './member-process.ts';
import type { Storage } from './storage.ts';
import type { TestMember, TestMemberRole, TestMemberState } from './test-member.ts';

/** The identity and the environment of a member. */
export interface MemberOptions {
  readonly index: number;
  readonly time: EnsembleTime;
  readonly storage: Storage;
  readonly random: Random;
  readonly config: ReplicaConfig;
  readonly fabric: PeerFabric;
  readonly address: string;
  readonly dataDirectory: string | null;
  readonly createWords: MemberProcessOptions['createWords'];
}

/**
 * One member of the ensemble, with one process after the other. Checks that an action is valid in
 * its state.
 */
export class Member implements TestMember {
  readonly index: number;
  readonly address: string;
  readonly dataDirectory: string | null;
  readonly #options: MemberOptions;
  #process: MemberProcess | null = null;
  #state: TestMemberState = 'killed';
  #isStopping = false;

  constructor(options: MemberOptions) {
    this.#options = options;
    this.index = options.index;
    this.address = options.address;
    this.dataDirectory = options.dataDirectory;
  }

  get state(): TestMemberState {
    return this.#state;
  }

  get role(): TestMemberRole | null {
    const { replica } = this;
    if (replica === null) return null;
    return replica.member === null ? 'standalone' : roles[replica.member.role];
  }

  /** Whether this member decides about sessions: the leader, or a standalone server. */
  get ownsSessions(): boolean {
    const { role } = this;
    return role === 'leader' || role === 'standalone';
  }

  /** Whether there is a process that accepts connections, running or paused. */
  get isUp(): boolean {
    return this.#state === 'running' || this.#state === 'paused';
  }

  /** Whether `restart` waits for the end of the last process. */
  get isStopping(): boolean {
    return this.#isStopping;
  }

  /** The replica; null while the member is not running. */
  get replica(): Replica | null {
    return this.#state === 'running' ? (this.#process?.replica ?? null) : null;
  }

  /** The words of the process; null when there is none. */
  get words(): MemberWords | null {
    return this.#process?.words ?? null;
  }

  async start(): Promise<void> {
    const { index, time, storage, random, config, fabric, createWords } = this.#options;
    const process = new MemberProcess({
      time,
      storage,
      random,
      config,
      fabric,
      createWords,
      peerHost: peerHostOf(index),
      onFailed: () => this.#onFailed(process, 'failed'),
    });
    await process.start();
    this.#process = process;
    this.#state = 'running';
  }

  /** Connects a client; null when there is no process. */
  connect(address: string): SimulatedConnection | null {
    return this.isUp ? (this.#process?.connect(address) ?? null) : null;
  }

  pause(): void {
    if (this.#state === 'paused') return;
    this.#checkState('pause', 'running');
    this.#process?.pause();
    this.#state = 'paused';
  }

  resume(): void {
    if (this.#state === 'running') return;
    this.#checkState('resume', 'paused');
    this.#process?.resume();
    this.#state = 'running';
  }

  async kill(): Promise<void> {
    const process = this.#process;
    if (process === null) return;
    this.#process = null;
    this.#state = 'killed';
    await process.kill();
  }

  /** Stops a running member, kills a paused one, and starts it again. */
  async restart(): Promise<void> {
    const process = this.#process;
    if (this.#state === 'running' && process !== null) {
      this.#process = null;
      this.#state = 'killed';
      this.#isStopping = true;
      await process.stop().finally(() => {
        this.#isStopping = false;
      });
    } else {
      await this.kill();
    }
    await this.start();
  }

  #onFailed(process: MemberProcess, state: TestMemberState): void {
    if (this.#process !== process) return;
    this.#process = null;
    this.#state = state;
    void process.kill();
  }

  #checkState(verb: string, state: TestMemberState): void {
    if (this.#state === state) return;
    throw new Error(
      `Cannot ${verb} member ${this.index}: its state is ${this.#state}, expected ${state}`,
    );
  }
}

/** The host name of a member in the simulated network. */
export function peerHostOf(memberIndex: number): string {
  return `member-${memberIndex}`;
}

const roles = {
  looking: null,
  leading: 'leader',
  following: 'follower',
  observing: 'observer',
} as const;
