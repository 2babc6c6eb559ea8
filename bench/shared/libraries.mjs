// The client libraries behind one interface. Each has its default settings.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { open } from '@meerkat/client';

/** @import { Command } from '../../tests/support/running-program.ts' */

/**
 * A session has `expired` if a server says so. With `gave-up`, the library has ended it.
 * @typedef {'connected' | 'locked' | 'disconnected' | 'expired' | 'gave-up'} ClientEvent
 */
/** @typedef {(event: ClientEvent, sessionId?: bigint) => void} Listener */

/**
 * @typedef {object} Client
 * @property {(path: string) => void} lock creates an ephemeral znode, and reports `locked`
 * @property {() => void} close
 */

/** @typedef {(timeoutMs: number, listener: Listener) => Client} Library */

/**
 * Runs Meerkat's clients in this process.
 * @param {string} connectString
 * @returns {Library}
 */
export function meerkatLibrary(connectString) {
  return (sessionTimeoutMs, listener) => {
    const zk = open(connectString, { sessionTimeoutMs });
    zk.onState((state) => {
      if (state.status === 'connected') listener('connected', state.sessionId);
      if (state.status === 'disconnected') listener('disconnected');
      if (state.status === 'expired') listener(state.by === 'server' ? 'expired' : 'gave-up');
    });
    return {
      lock: (path) =>
        void zk.create(path, '', { mode: 'ephemeral' }).then(() => listener('locked')),
      close: () => void zk.close(),
    };
  };
}

/**
 * Runs all clients of a library in one child process. It reads the lines `open <id> <timeoutMs>`,
 * `lock <id> <path>` and `close <id>`, and prints `<id> <event>`, after `connected` with the id of
 * the session.
 * @param {Command} command
 * @param {string} connectString
 * @returns {Library & { close: () => void }}
 */
export function externalLibrary([program, ...args], connectString) {
  const child = spawn(program, [...args, connectString], { stdio: ['pipe', 'pipe', 'inherit'] });
  child.on('exit', (code, signal) => {
    if (child.killed) return;
    throw new Error(`Cannot measure: ${args.at(-1)} has ended with ${signal ?? code}`);
  });
  /** @type {Listener[]} */
  const listeners = [];
  createInterface(child.stdout).on('line', (line) => {
    const [id, event, sessionId = 0] = line.split(' ');
    listeners[Number(id)]?.(/** @type {ClientEvent} */ (event), BigInt(sessionId));
  });
  /** @type {Library} */
  const library = (timeoutMs, listener) => {
    const id = listeners.push(listener) - 1;
    child.stdin.write(`open ${id} ${timeoutMs}\n`);
    return {
      lock: (path) => void child.stdin.write(`lock ${id} ${path}\n`),
      close: () => void child.stdin.write(`close ${id}\n`),
    };
  };
  return Object.assign(library, { close: () => void child.kill('SIGKILL') });
}
