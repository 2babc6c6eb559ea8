import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import type { ArchiverStatus } from '@meerkat/archive';
import { track } from '../child-processes.ts';
import { runMeerkat, runMeerkatOk } from '../meerkat.ts';
import { meerkatPath } from '../shipped-command.ts';
import { until } from '../until.ts';

type Environment = Readonly<Record<string, string>>;

/** Runs `meerkat backup`, which has to succeed, and returns its output. */
export async function backup(args: readonly string[], env: Environment = {}): Promise<string> {
  return (await runMeerkatOk(['backup', ...args], { env })).stdout;
}

/** Runs `meerkat backup`, which has to fail, and returns its message. */
export async function refusedBackup(
  args: readonly string[],
  env: Environment = {},
): Promise<string> {
  const result = await runMeerkat(['backup', ...args], { env });
  if (result.code === 1) return result.stderr;
  throw new Error(`backup ${args.join(' ')} has ended with ${result.code}: ${result.stdout}`);
}

/** A line of `backup run --json`. */
export type Round = Omit<ArchiverStatus, 'storedZxid'> & { readonly storedZxid: string | null };

/** A process of `meerkat backup run` with a short interval. It is killed after the test. */
export class ArchiverProcess {
  readonly rounds: Round[] = [];
  readonly #kill: () => Promise<unknown>;
  #errors = '';
  #hasEnded = false;

  /** @param args the zoo.cfg, and further options */
  constructor(t: TestContext, args: readonly string[], env: Environment = {}) {
    const command = [meerkatPath, 'backup', 'run', '--json', '--interval', '100ms', ...args];
    const child = track(spawn(process.execPath, command, { env: { ...process.env, ...env } }));
    createInterface(child.stdout).on('line', (line) => this.rounds.push(JSON.parse(line) as Round));
    child.stderr.on('data', (chunk) => (this.#errors += String(chunk)));
    const closed = once(child, 'close').then(() => (this.#hasEnded = true));
    this.#kill = () => {
      child.kill('SIGKILL');
      return closed;
    };
    t.after(this.#kill);
  }

  /** Waits until a round from now on meets a condition. */
  until(what: string, isMet: (round: Round) => boolean): Promise<Round> {
    const from = this.rounds.length;
    const find = () => {
      if (this.#hasEnded) throw new Error(`The archiver has ended: ${this.#errors}`);
      return this.rounds.slice(from).find(isMet);
    };
    return until(`the archiver ${what}`, find, {
      detail: () => JSON.stringify(this.rounds.at(-1)),
    });
  }

  /** Waits until the store has a transaction. */
  untilStored(zxid: number): Promise<Round> {
    return this.until(`has stored ${zxid}`, ({ storedZxid }) => Number(storedZxid ?? -1) >= zxid);
  }

  /** Sends SIGKILL, and waits for the end of the process. */
  async kill(): Promise<void> {
    await this.#kill();
  }
}
