import { Worker } from 'node:worker_threads';
import type { Log } from '../logging/log.ts';
import { sourceTrace } from '../logging/source-trace.ts';
import type { ServerParts } from './access/admin-context.ts';
import type { Queries, RouteAnswers } from './answers.ts';
import type { AdminSettings } from './base/admin-settings.ts';
import { adminLimits } from './base/limits.ts';
import type { ToAdmin, ToMain } from './channel/messages.ts';
import type { Notices } from './channel/notices.ts';
import { QueryRunner } from './channel/query-runner.ts';
import type { ListenResult } from './channel/server-queries.ts';

type Parts = Pick<ServerParts, 'log' | 'checkMemory'>;

/** One admin thread, from its start to its end. None of its errors reach the main thread. */
export class AdminThread {
  /** The result for each port. All have failed if the thread has ended before. */
  readonly listening: Promise<readonly ListenResult[]>;
  /** Resolves with the reason when the thread has ended. */
  readonly ended: Promise<string>;
  readonly #worker: Worker;
  #missedBeats = 0;
  #isStuck = false;

  constructor(settings: AdminSettings, answers: RouteAnswers, parts: Parts) {
    this.#worker = new Worker(new URL(import.meta.resolve('#admin-worker')), {
      name: 'admin',
      workerData: settings,
      execArgv: [],
      resourceLimits: {
        maxOldGenerationSizeMb: Math.max(
          adminLimits.heapMegabytesMax,
          Math.ceil((adminLimits.heapFramesMax * settings.frameBytesMax) / 2 ** 20),
        ),
        maxYoungGenerationSizeMb: adminLimits.youngHeapMegabytesMax,
      },
    });
    this.ended = new Promise((resolve) => {
      let reason = 'the thread has exited';
      this.#worker.on('error', (error) => (reason = errorTrace(error)));
      this.#worker.once('exit', () =>
        resolve(this.#isStuck ? 'the thread did not answer' : reason),
      );
    });
    this.listening = new Promise((onListening) => {
      void this.ended.then((errorCode) => onListening(settings.ports.map(() => ({ errorCode }))));
      const pong = (): void => {
        this.#missedBeats = 0;
      };
      this.#answerQueries({ ...answers, onListening, pong, log: logAnswer(parts.log) }, parts);
    });
  }

  /** Sends a notice. It waits if the thread is still starting. */
  notify<Name extends keyof Notices>(name: Name, payload: Notices[Name]): void {
    if (this.#isStuck) return;
    this.#worker.postMessage({ kind: 'notice', name, payload } satisfies ToAdmin);
  }

  /**
   * Ends a thread that does not answer, so that its notices cannot fill the memory. Counts calls
   * instead of time, because the main thread can be the one that has paused.
   */
  onHeartbeat(): void {
    if (this.#missedBeats === 0) this.notify('ping', null);
    if (++this.#missedBeats !== adminLimits.missedBeatsMax) return;
    this.#isStuck = true;
    void this.#worker.terminate();
  }

  /** Lets the thread finish its files, for a limited time, and waits for its end. */
  async close(): Promise<void> {
    this.notify('close', null);
    const deadline = setTimeout(() => void this.#worker.terminate(), adminLimits.closeTimeoutMs);
    await this.ended;
    clearTimeout(deadline);
  }

  #answerQueries(answers: Queries, { log, checkMemory }: Parts): void {
    const runner = new QueryRunner<Queries>(answers, {
      send: (message) => this.#worker.postMessage(message),
      nowMs: () => performance.now(),
      schedule(run, delayMs) {
        const runSlice = (): void => {
          run();
          checkMemory();
        };
        if (delayMs === 0) setImmediate(runSlice);
        else setTimeout(runSlice, delayMs);
      },
      onError(error) {
        log.warnRateLimited(
          'admin-query',
          'a query of the admin server failed because of an internal error: please report it',
          { error: errorTrace(error) },
        );
      },
    });
    this.#worker.on('message', (message: ToMain) => runner.onMessage(message));
    this.#worker.once('exit', () => runner.close());
  }
}

function logAnswer(log: Log): Queries['log'] {
  return (level, message, fields) => {
    if (level === 'info') log.info(message, fields);
    else log.warnRateLimited(message, message, fields);
  };
}

function errorTrace(error: unknown): string {
  return error instanceof Error ? sourceTrace(error) : String(error);
}
