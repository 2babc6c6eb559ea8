import type { ChildProcess } from 'node:child_process';
import type { Clock, TimerListener } from '@meerkat/engine';
import { errorText } from '@meerkat/protocol';
import { serverLimits } from '../base/limits.ts';
import type { Log } from '../logging/log.ts';
import type { ArchiverMessage, ServerAnswers, ServerMessage } from './archiver-messages.ts';
import { spawnOwnExecutable } from './own-executable.ts';

/** Computes the answers to the archiver. */
export type Answering = {
  readonly [Question in keyof ServerAnswers]: () =>
    | ServerAnswers[Question]
    | Promise<ServerAnswers[Question]>;
};

/**
 * Keeps the archiver running in a child process. A thread would share the server's memory, its
 * crashes, and the pool in which a folder that hangs would block the syncs of the log.
 *
 * The server never waits for the process. It ends by itself when its channel closes.
 */
export class ArchiverProcess implements TimerListener {
  /** See `ArchiverJob.hasFirstData`. */
  onStoreChecked: (hasBackup: boolean | string) => void = () => {};
  readonly #launcher: readonly string[];
  readonly #answering: Answering;
  readonly #clock: Clock;
  readonly #log: Log;
  #child: ChildProcess | null = null;
  #pauseMs = 0;
  #isClosed = false;

  /** @param launcher the arguments with which `process.execPath` runs the command `meerkat` */
  constructor(launcher: readonly string[], answering: Answering, clock: Clock, log: Log) {
    this.#launcher = launcher;
    this.#answering = answering;
    this.#clock = clock;
    this.#log = log;
  }

  /** Starts the process. */
  onTimer(): void {
    if (this.#isClosed) return;
    const startMs = this.#clock.monotonicMs();
    const onEnded = (ending: Ending | null) =>
      this.#onEnded(ending, this.#clock.monotonicMs() - startMs);
    this.#run().then(onEnded, (error: unknown) => onEnded({ ending: errorText(error) }));
  }

  /** Kills the process, which is safe at any time. */
  close(): void {
    this.#isClosed = true;
    this.#child?.kill('SIGKILL');
  }

  /** Resolves with the reason of the end; null for a signal that also stops the server. */
  #run(): Promise<Ending | null> {
    return new Promise((resolve, reject) => {
      const child = spawnOwnExecutable([...this.#launcher, 'backup', 'supervised'], {
        stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
        windowsHide: true,
      });
      this.#child = child;
      let output = '';
      child.stderr?.on('data', (chunk) => {
        output = `${output}${chunk}`.slice(-serverLimits.archiverOutputLengthMax);
      });
      child.on('spawn', () => this.#log.info('started the archiver', { archiverPid: child.pid }));
      child.on('message', (message: ArchiverMessage) => {
        this.#onMessage(child, message).catch((error: unknown) => {
          output = `Cannot answer the archiver: ${errorText(error)}`;
          child.kill('SIGKILL');
        });
      });
      child.on('error', reject);
      child.on('close', (code, signal) => {
        const ending = signal ?? `exit code ${code}`;
        resolve(['SIGINT', 'SIGTERM'].includes(ending) ? null : { ending, output });
      });
    });
  }

  async #onMessage(child: ChildProcess, message: ArchiverMessage): Promise<void> {
    if (this.#isClosed) return;
    if ('text' in message) return this.#log[message.level](message.text);
    if ('hasBackup' in message) return this.onStoreChecked(message.hasBackup);
    const answer = await this.#answering[message.question]();
    // A failure means that the process has ended.
    child.send({ id: message.id, answer } satisfies ServerMessage, () => {});
  }

  #onEnded(ending: Ending | null, ranMs: number): void {
    if (this.#isClosed) return;
    const { archiverPauseMsMin: min, archiverPauseMsMax: max } = serverLimits;
    const pauseMs = ranMs > max ? min : Math.min(max, Math.max(min, 2 * this.#pauseMs));
    this.#pauseMs = pauseMs;
    if (ending !== null)
      this.#log.warn('the archiver has ended, and is started again', { ...ending, pauseMs });
    this.#clock.startTimer(pauseMs, this, 0);
  }
}

interface Ending {
  readonly ending: string;
  /** The end of its standard error. */
  readonly output?: string;
}
