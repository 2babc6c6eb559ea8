// The sessions of the crowd, in one or more processes of programs/crowd.c.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { track } from '../../tests/support/child-processes.ts';

/**
 * Counts of sessions, and figures since the command `begin`.
 * @typedef {object} LoadState
 * @property {number} lost
 * @property {number} lostCurator those of them with Curator's rules
 * @property {number} lostKazoo those with kazoo's
 * @property {number} away not lost, but without a connection
 * @property {number} waiting with a request in flight
 * @property {number} owing
 * @property {number} astray lost, or not at their first member
 * @property {number} disconnects of sessions that were not told to `move`
 * @property {number} replies in loops
 * @property {number} p99Ms of several processes the highest
 * @property {number} slowestMs
 * @property {number} paidAgoMs since the last answer to a request that was owed
 * @property {number} cpuMs since the start of the load
 */

const sessionsPerProcess = 15_000;
const pollMs = 100;

export class Load {
  #processes;

  /**
   * @param {string} program
   * @param {string} identity a PEM file with a key and its certificate; `-` for no TLS
   * @param {number} sessions
   * @param {readonly [number, number]} timeoutsMs each for half of the sessions
   * @param {readonly number[]} ports
   */
  constructor(program, identity, sessions, timeoutsMs, ports) {
    const length = Math.ceil(sessions / sessionsPerProcess);
    this.#processes = Array.from({ length }, (_, index) => {
      const args = [identity, Math.floor((sessions + index) / length), ...timeoutsMs, ...ports];
      const child = track(spawn(program, args.map(String), { stdio: ['pipe', 'pipe', 'inherit'] }));
      // The missing answer reports a process that has ended.
      child.stdin.on('error', () => {});
      return { child, lines: createInterface(child.stdout)[Symbol.asyncIterator]() };
    });
  }

  /**
   * @param {string} command see the head of crowd.c
   * @returns {Promise<LoadState>}
   */
  async tell(command) {
    const states = await Promise.all(
      this.#processes.map(async ({ child, lines }) => {
        child.stdin.write(`${command}\n`);
        const line = await lines.next();
        if (line.done) throw new Error('Cannot measure: the load has ended');
        return /** @type {LoadState} */ (JSON.parse(line.value));
      }),
    );
    return states.reduce((one, other) => ({
      lost: one.lost + other.lost,
      lostCurator: one.lostCurator + other.lostCurator,
      lostKazoo: one.lostKazoo + other.lostKazoo,
      away: one.away + other.away,
      waiting: one.waiting + other.waiting,
      owing: one.owing + other.owing,
      astray: one.astray + other.astray,
      disconnects: one.disconnects + other.disconnects,
      replies: one.replies + other.replies,
      p99Ms: Math.max(one.p99Ms, other.p99Ms),
      slowestMs: Math.max(one.slowestMs, other.slowestMs),
      paidAgoMs: Math.min(one.paidAgoMs, other.paidAgoMs),
      cpuMs: one.cpuMs + other.cpuMs,
    }));
  }

  /**
   * Returns the first state that meets the condition, or the one after `waitMsMax`.
   * @param {(state: LoadState) => boolean} condition
   * @param {number} waitMsMax
   */
  async until(condition, waitMsMax) {
    for (const endMs = performance.now() + waitMsMax; ; await delay(pollMs)) {
      const state = await this.tell('show');
      if (condition(state) || performance.now() > endMs) return state;
    }
  }

  close() {
    for (const { child } of this.#processes) child.kill('SIGKILL');
  }
}
