import { counted } from '@meerkat/api/text';
import { connect, ZooKeeperError } from '@meerkat/client';
import { shellWord } from '@meerkat/protocol';
import { InitError } from '../../folder/init-error.ts';
import { EnsembleFolderError } from './ensemble-folder.ts';
import type { EnsembleOptions } from './ensemble-plan.ts';
import { MemberProcess } from './member-process.ts';
import { PortInUseError } from './ports.ts';
import { type PreparedEnsemble, prepareEnsemble } from './prepare-ensemble.ts';

/** The options of `meerkat ensemble`. */
export interface RunEnsembleOptions extends EnsembleOptions {
  /** The first port; 0 chooses free ports. */
  readonly port: number;
  /** Whether the whole logs of the members are printed. */
  readonly verbose?: boolean;
}

/** Part of the log line of a member that serves clients. */
const servingText = 'serves clients';
/** Time that members get to stop before they are killed, ms. */
const stopTimeoutMs = 10_000;

/**
 * Runs an ensemble on this machine until SIGINT or SIGTERM: `meerkat ensemble`.
 *
 * @returns the exit code: 0 when it was stopped, 1 when all members failed, 2 when it could not be
 * started
 */
export async function runEnsemble(options: RunEnsembleOptions): Promise<number> {
  let ensemble: PreparedEnsemble;
  try {
    ensemble = await prepareEnsemble(options, options.port);
  } catch (error) {
    process.stderr.write(`${messageOf(error, options)}\n`);
    return 2;
  }
  return new RunningEnsemble(ensemble, options.verbose === true).run();
}

/** Supervises the processes and prints their logs. */
class RunningEnsemble {
  readonly #ensemble: PreparedEnsemble;
  readonly #members: readonly MemberProcess[];
  readonly #stoppedForGood = new Set<number>();
  #isAnnounced = false;
  #isReady = false;
  #exit: (code: number) => void = () => {};

  constructor(ensemble: PreparedEnsemble, isVerbose: boolean) {
    this.#ensemble = ensemble;
    this.#members = ensemble.plan.members.map((member) => {
      return new MemberProcess(member, {
        onLine: (id, line) => {
          const text = isVerbose ? line : briefText(line, this.#isReady);
          if (text !== null) write(prefixOf(id), text);
          if (!this.#isAnnounced && line.includes(servingText)) void this.#announce();
        },
        onExited: (id, ending, restartMs) => this.#onMemberExited(id, ending, restartMs),
      });
    });
  }

  async run(): Promise<number> {
    const ended = new Promise<number>((resolve) => {
      this.#exit = resolve;
    });
    this.#stopOnSignal();
    const { members, observers, folder } = this.#ensemble.options;
    const others = observers === 0 ? '' : ` and ${counted(observers, 'observer')}`;
    print(
      `starting ${counted(members, 'member')}${others}, data in ${folder}; Ctrl-C stops the ensemble`,
    );
    for (const member of this.#members) member.start();
    const code = await ended;
    await Promise.all(this.#members.map((member) => member.stop(stopTimeoutMs)));
    print('stopped');
    return code;
  }

  /** A second signal terminates this process; the members exit with their parent. */
  #stopOnSignal(): void {
    const signals = ['SIGINT', 'SIGTERM'] as const;
    const stop = (): void => {
      for (const signal of signals) {
        process.off(signal, stop);
        process.once(signal, () => process.exit(1));
      }
      print('stopping all members');
      this.#exit(0);
    };
    for (const signal of signals) process.on(signal, stop);
  }

  /** Prints the connect string once a client can use the ensemble. */
  async #announce(): Promise<void> {
    this.#isAnnounced = true;
    const { plan, client, shellCommand, clientFile, consoleAdvice, folderAdvice } = this.#ensemble;
    const { connectString } = plan;
    try {
      const zk = await connect(connectString, {
        ...client,
        sessionTimeoutMs: 4000,
        connectTimeoutMs: 600_000,
      });
      await zk.sync('/');
      await zk.close();
    } catch (error) {
      if (!(error instanceof ZooKeeperError)) throw error;
      print(`cannot connect to the ensemble: ${error.message}`);
      return;
    }
    this.#isReady = true;
    const pids = this.#members.map(({ id, pid }) => `${id}=${pid ?? 'none'}`).join(', ');
    print(`the ensemble is ready at ${connectString} (process ids: ${pids})`);
    print(`consoles: ${plan.members.map(({ consoleUrl }) => consoleUrl).join(' ')}`);
    print(consoleAdvice);
    print(`for all commands: export MEERKAT_CLIENT_CONFIGURATION=${shellWord(clientFile)}`);
    if (folderAdvice !== undefined) print(folderAdvice);
    print(`to connect, run: ${shellCommand}`);
  }

  #onMemberExited(id: number, ending: string, restartMs: number | null): void {
    if (restartMs !== null) {
      print(`member ${id} exited (${ending}), restarting it in ${restartMs / 1000} s`);
      return;
    }
    print(`member ${id} exited (${ending}) and is not restarted: see its log above`);
    this.#stoppedForGood.add(id);
    if (this.#stoppedForGood.size === this.#members.length) this.#exit(1);
  }
}

/**
 * Returns null for a routine line of a member. Warnings and errors stay, and so do the changes of
 * the roles once the ensemble is ready.
 */
function briefText(line: string, isReady: boolean): string | null {
  if (!/^([\d:.]+ INFO |Meerkat listens |Console: )/.test(line)) return line;
  const end = line.indexOf(servingText);
  return isReady && end >= 0 ? line.slice(0, end + servingText.length) : null;
}

function print(text: string): void {
  write('ensemble', text);
}

function write(prefix: string, line: string): void {
  process.stdout.write(`${prefix.padEnd(8)} | ${line}\n`);
}

function prefixOf(id: number): string {
  return `member ${id}`;
}

function messageOf(error: unknown, { folder }: RunEnsembleOptions): string {
  if (error instanceof PortInUseError || error instanceof EnsembleFolderError) return error.message;
  if (error instanceof InitError) return error.message;
  if (error instanceof Error && 'code' in error) {
    return `Cannot write the files of the ensemble to ${folder}: ${error.message}. Use another --folder`;
  }
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
