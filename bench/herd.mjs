// Starts and controls session-herd.mjs.
import { fork } from 'node:child_process';

/** @typedef {{ ready?: boolean, error?: string, result?: unknown }} HerdMessage */

/** The process with the sessions. */
export class Herd {
  #child = fork(new URL('session-herd.mjs', import.meta.url));
  /** @type {(() => void) | undefined} */
  #onReady;

  constructor() {
    process.once('exit', () => this.#child.kill('SIGKILL'));
  }

  /**
   * @param {string} task
   * @param {unknown} [argument]
   * @returns {Promise<unknown>}
   */
  ask(task, argument = {}) {
    return new Promise((resolve, reject) => {
      const onMessage = (/** @type {HerdMessage} */ message) => {
        if (message.ready === true) {
          this.#onReady?.();
          return;
        }
        this.#child.off('message', onMessage);
        if (message.error === undefined) resolve(message.result);
        else reject(new Error(`Cannot ${task}: ${message.error}`));
      };
      this.#child.on('message', onMessage);
      this.#child.once('exit', () =>
        reject(new Error(`Cannot ${task}: the process with the sessions exited`)),
      );
      this.#child.send({ task, argument });
    });
  }

  /** Waits until the current task has finished. @returns {Promise<void>} */
  ready() {
    return new Promise((resolve) => {
      this.#onReady = resolve;
    });
  }

  /** @param {NodeJS.Signals} signal */
  signal(signal) {
    this.#child.kill(signal);
  }

  async end() {
    if (this.#child.exitCode !== null) return;
    const ended = new Promise((resolve) => this.#child.once('exit', resolve));
    this.#child.kill('SIGKILL');
    await ended;
  }
}
