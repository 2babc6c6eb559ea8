// Fills a server with many znodes of 100 bytes, and sends light loads to it.
import { execFileSync } from 'node:child_process';
import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  createPathTemplate,
  createTemplate,
  LoadConnection,
  Recorder,
  SequenceSource,
  setTemplate,
} from '@meerkat/cli';

/** @import { ServerProcess } from '../../tests/support/server-process.ts' */

/** @typedef {import('@meerkat/cli').RequestTemplate} RequestTemplate */
/** @typedef {(template: RequestTemplate, count: number) => Promise<void>} Send */

const payload = new Uint8Array(100).fill(0x78);
const childrenPerParent = 1000;

/**
 * Creates znodes below /bench, a thousand for each parent.
 * @param {ServerProcess} server
 * @param {number} count
 */
export function createZnodes(server, count) {
  return withSession(server, async (send) => {
    await send(createPathTemplate('/bench'), 1);
    for (let parent = 0; parent * (childrenPerParent + 1) < count; parent++) {
      await createParent(send, `/bench/d${String(parent).padStart(10, '0')}`, childrenPerParent);
    }
  });
}

/**
 * @param {Send} send
 * @param {string} path
 * @param {number} children
 */
export async function createParent(send, path, children) {
  await send(createPathTemplate(path), 1);
  await send(createTemplate(`${path}/k`, payload), children);
}

/**
 * Changes a few hundred znodes per second, which causes snapshots if `snapCount` is small.
 * @param {ServerProcess} server
 * @param {Promise<unknown>} end
 */
export function writeUntil(server, end) {
  const template = setTemplate('/bench/d0000000000/k', payload);
  return withSession(server, (send) => repeatUntil(end, 40, () => send(template, 20)));
}

/**
 * @param {Promise<unknown>} end
 * @param {number} pauseMs
 * @param {() => Promise<void>} action
 */
export async function repeatUntil(end, pauseMs, action) {
  const hasEnded = end.then(() => true);
  do await action();
  while (!(await Promise.race([hasEnded, delay(pauseMs, false)])));
}

/**
 * Calls `use` with a function that sends numbered requests and throws if one fails.
 * @param {ServerProcess} server
 * @param {(send: Send) => Promise<void>} use
 */
export async function withSession(server, use) {
  const connection = new LoadConnection({ host: '127.0.0.1', port: server.port }, 30_000);
  await connection.connect();
  await use(async (template, count) => {
    const recorder = new Recorder();
    const source = new SequenceSource(template, count);
    await connection.run({ source, depth: 500, recorder, reconnects: false });
    if (recorder.errorCount === 0) return;
    throw new Error(`Cannot measure: requests failed: ${JSON.stringify(recorder.errorsByName())}`);
  });
  await connection.close();
}

/**
 * Copies the snapshots and logs of a data directory.
 * @param {string} from
 * @param {string} to
 */
export function copyData(from, to) {
  cpSync(join(from, 'version-2'), join(to, 'version-2'), { recursive: true });
  // Otherwise the system writes the copy during a measurement.
  execFileSync('sync');
}

/** @param {string} dataDirectory */
export function snapshotsIn(dataDirectory) {
  const names = readdirSync(join(dataDirectory, 'version-2'));
  return new Set(names.filter((name) => name.startsWith('snapshot.')));
}
