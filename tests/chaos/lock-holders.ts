import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pollTimeoutMs } from '../support/four-letter-words.ts';
import { javaArguments } from '../support/java-programs.ts';
import { programsDirectory } from '../support/paths.ts';
import { type PeerName, pythonPath } from '../support/peers.ts';
import { type Command, RunningProgram } from '../support/running-program.ts';
import type { ServerProcess } from '../support/server-process.ts';
import { until } from '../support/until.ts';
import type { ChaosEnsemble } from './chaos-ensemble.ts';
import { Recorder } from './recorder.ts';

export const lockPath = '/lock';
export const holderPeers: readonly PeerName[] = ['kazoo', 'java', 'javac', 'curator'];
/** No other client has this session timeout, so it marks the holders' sessions in the logs. */
export const holderTimeoutMs = 4500;

/** A client begins or ceases to believe that it holds the lock. */
export interface HolderEntry {
  /** By the client's clock, ms since 1970. */
  readonly at: number;
  readonly holder: string;
  readonly holds: boolean;
  /** The session that holds the lock, or why it no longer does. */
  readonly detail: string;
}

/** Clients of kazoo and Curator that contend for one lock, in a process for each library. */
export class LockHolders {
  readonly #ensemble: ChaosEnsemble;
  readonly #recorder: Recorder;
  readonly #folder: string;
  /** The processes, and how much of their output is recorded. */
  readonly #programs = new Map<RunningProgram, number>();
  /** The sessions of the clients that believe that they hold the lock. */
  readonly #believers = new Map<string, string>();
  /** The clients that have held the lock since `untilEachHasHeld` began. */
  readonly #haveHeld = new Set<string>();

  constructor(ensemble: ChaosEnsemble, recorder: Recorder, folder: string) {
    this.#ensemble = ensemble;
    this.#recorder = recorder;
    this.#folder = folder;
  }

  get output(): string {
    return [...this.#programs.keys()].map(({ output }) => output).join('');
  }

  async start(): Promise<void> {
    const commands: Command[] = [
      [pythonPath, join(programsDirectory, 'kazoo_holders.py')],
      ['java', ...(await javaArguments('CuratorHolders', 'curator'))],
    ];
    const args = [this.#ensemble.connectString, lockPath, `${holderTimeoutMs}`, this.#keepFile];
    this.#recorder.note({ holdersStart: true });
    for (const command of commands) {
      this.#programs.set(new RunningProgram(args, this.#folder, command), 0);
    }
  }

  /** Sets whether a holder keeps the lock until it loses its connection, or soon passes it on. */
  keep(isKept: boolean): void {
    if (isKept) writeFileSync(this.#keepFile, '');
    else rmSync(this.#keepFile, { force: true });
  }

  /** Returns the member that the holder is connected to, if there is one. */
  async member(): Promise<ServerProcess | undefined> {
    this.read();
    const [session] = this.#believers.values();
    const { members } = this.#ensemble;
    const lists = await Promise.all(members.map((member) => member.word('cons', pollTimeoutMs)));
    return members[lists.findIndex((list) => list.includes(`sid=${session},`))];
  }

  /** Waits until the lock has passed through all clients, so that none is stuck. */
  async untilEachHasHeld(): Promise<void> {
    this.read();
    this.#haveHeld.clear();
    const hasEachHeld = (): boolean => {
      this.read();
      return this.#haveHeld.size === clientsPerProgram * this.#programs.size;
    };
    await until('the lock changes hands between all clients of kazoo and Curator', hasEachHeld, {
      detail: () => [...this.#programs.keys()].map(({ output }) => output.slice(-2000)).join('\n'),
    });
  }

  /** Records the complete lines that the clients have printed since the last call. */
  read(): void {
    for (const [program, from] of this.#programs) {
      const to = program.output.lastIndexOf('\n') + 1;
      this.#programs.set(program, to);
      const lines = program.output.slice(from, to).matchAll(/lock (\d+) (\S+) (holds|ends) (\w+)/g);
      for (const [, micros, holder = '', what, detail = ''] of lines) {
        this.#note({ at: Number(micros) / 1000, holder, holds: what === 'holds', detail });
      }
    }
  }

  /** Kills the processes, and leaves their sessions to expire. */
  async kill(): Promise<void> {
    await Promise.all([...this.#programs.keys()].map((program) => program.close('SIGKILL')));
    this.read();
    for (const holder of this.#believers.keys()) {
      this.#note({ at: Recorder.nowMs(), holder, holds: false, detail: 'KILLED' });
    }
  }

  #note(entry: HolderEntry): void {
    this.#recorder.note(entry);
    if (entry.holds) {
      this.#believers.set(entry.holder, entry.detail);
      this.#haveHeld.add(entry.holder);
    } else this.#believers.delete(entry.holder);
  }

  get #keepFile(): string {
    return join(this.#folder, 'keep-lock');
  }
}

const clientsPerProgram = 2;
