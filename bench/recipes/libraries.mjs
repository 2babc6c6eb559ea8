// Lets the participants of Meerkat's client and of Curator take the same steps.
import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { createInterface } from 'node:readline';
import { connect } from '@meerkat/client';
import { javaArguments } from '../../tests/support/java-programs.ts';
import { participants } from './participants.mjs';

/** @typedef {'connect' | 'enter' | 'write' | 'leave'} Step */
/** @typedef {{ recipe: string, path: string, count: number }} Trial */

/**
 * @typedef {object} Library
 * @property {(step: Step, index: number, trial: Trial) => Promise<unknown>} take a participant
 *   keeps its session for all trials
 * @property {() => Promise<unknown>} close
 */

/** Long, so that idle sessions cost next to nothing. */
export const sessionTimeoutMs = 600_000;

/**
 * @param {string} address
 * @returns {Promise<Library>}
 */
export async function startMeerkat(address) {
  /** @type {import('@meerkat/client').ZooKeeper[]} */
  const clients = [];
  /** @type {(AsyncDisposable | undefined)[]} */
  const entered = [];
  return {
    async take(step, index, { recipe, path, count }) {
      clients[index] ??= await connect(address, { sessionTimeoutMs });
      const place = { zk: clients[index], path, index, count };
      if (step === 'enter') entered[index] = await participants[recipe]?.enter(place);
      if (step === 'write') await participants[recipe]?.write?.(place, entered[index]);
      if (step === 'leave') await entered[index]?.[Symbol.asyncDispose]();
    },
    close: () => Promise.all(clients.map((zk) => zk.close())),
  };
}

/**
 * @param {string} address
 * @returns {Promise<Library>}
 */
export async function startCurator(address) {
  const start = await javaArguments('CuratorParticipants', 'curator-5.9');
  const java = spawn('java', ['-Xss256k', ...start, address, `${sessionTimeoutMs}`], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const done = new EventEmitter().setMaxListeners(0);
  createInterface(java.stdout).on('line', (line) => done.emit(line));
  const exit = once(java, 'exit');
  const failure = exit.then(() => Promise.reject(new Error('Cannot count: Curator has ended')));
  return {
    take(step, index, { recipe, path, count }) {
      const line = [step, index, recipe, path, count].join('\t');
      java.stdin.write(`${line}\n`);
      return Promise.race([once(done, line), failure]);
    },
    close() {
      java.stdin.end();
      return failure.catch(() => {});
    },
  };
}
