// Makes a server do long work, for tail.mjs. Each function fails if the work has not happened.
import { execFile, fork } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { childrenTemplate } from '@meerkat/cli';
import { zooKeeperClassPath } from '../../tests/support/peers.ts';
import { repeatUntil, snapshotsIn, withSession, writeUntil } from '../shared/large-tree.mjs';

/** @import { ServerProcess } from '../../tests/support/server-process.ts' */

/**
 * @typedef {object} Trial
 * @property {ServerProcess} server
 * @property {import('../run.mjs').BenchSettings} settings
 * @property {(work: Promise<unknown>) => Promise<void>} readDuring measures until `work` ends
 */

const run = promisify(execFile);

/** The parent of many children. */
export const wideParent = { path: '/wide', children: 100_000 };

/** Arguments of node that make SIGUSR2 run one full collection. */
export const collectOnSignal = [
  '--expose-gc',
  '--import=data:text/javascript,process.on("SIGUSR2",()=>{gc();console.error("collected")})',
];

/** @param {Trial} trial */
export function nothing({ settings, readDuring }) {
  return readDuring(delay(1000 * settings.seconds));
}

/** Needs a small `snapCount`. @param {Trial} trial */
export function snapshots({ server, settings, readDuring }) {
  const before = snapshotsIn(server.dataDirectory);
  const hasNew = () => [...snapshotsIn(server.dataDirectory)].some((name) => !before.has(name));
  const end = delay(1000 * settings.seconds).then(() => until('a snapshot', hasNew));
  return readDuring(writeUntil(server, end));
}

/** Lists the children of `wideParent` up to four times per second. @param {Trial} trial */
export function longLists({ server, settings, readDuring }) {
  const template = childrenTemplate(wideParent.path);
  return withSession(server, (send) =>
    readDuring(repeatUntil(delay(1000 * settings.seconds), 250, () => send(template, 1))),
  );
}

/** @param {Trial} trial */
export function fullCollection({ server, readDuring }) {
  if (server.target === 'java') return readDuring(run('jcmd', [`${server.pid}`, 'GC.run']));
  const collect = async () => {
    await delay(500);
    server.signal('SIGUSR2');
    await delay(500);
    await until('a collection', () => server.log.includes('collected'));
  };
  return readDuring(collect());
}

/**
 * Adds a gigabyte of old snapshots. Meerkat needs a short `autopurge.purgeInterval`. Java's is at
 * least an hour, so its purge runs as in `zkCleanup.sh`.
 * @param {Trial} trial
 */
export function purge({ server, readDuring }) {
  const staging = join(server.dataDirectory, 'staging');
  const folder = join(server.dataDirectory, 'version-2');
  const names = Array.from({ length: 10 }, (_, i) => `snapshot.${(i + 1).toString(16)}`);
  const content = Buffer.alloc(100e6, 1);
  mkdirSync(staging);
  for (const name of names) writeFileSync(join(staging, name), content, { flush: true });
  const tool = ['org.apache.zookeeper.server.PurgeTxnLog', server.dataDirectory, '-n', '3'];
  const remove = async () => {
    for (const name of names) await rename(join(staging, name), join(folder, name));
    if (server.target === 'java') await run('java', ['-cp', zooKeeperClassPath, ...tool]);
    await until('a purge', () => !names.some((name) => existsSync(join(folder, name))));
    await delay(500);
  };
  return readDuring(remove());
}

/** Lets sessions expire that have an ephemeral znode each. @param {Trial} trial */
export async function expiry({ server, settings, readDuring }) {
  const timeoutMs = 15_000;
  const args = [server.port, settings.sessions, timeoutMs].map(String);
  const herd = fork(new URL('session-herd.mjs', import.meta.url), args);
  const ended = once(herd, 'exit');
  try {
    await Promise.race([once(herd, 'message'), ended]);
    if (!herd.connected) throw new Error('Cannot measure: the sessions have not opened');
    // A paused process keeps its connections open. Each had a ping in the last third of the
    // timeout.
    herd.kill('SIGSTOP');
    await delay((timeoutMs * 2) / 3);
    // The timeouts end in the next tick of two seconds.
    const areGone = async () => (await server.monitored('zk_ephemerals_count')) === 0;
    await readDuring(delay(timeoutMs / 3 + 2000).then(() => until('the expiry', areGone)));
  } finally {
    herd.kill('SIGKILL');
    await ended;
  }
}

/**
 * @param {string} event
 * @param {() => boolean | Promise<boolean>} hasHappened
 */
async function until(event, hasHappened) {
  for (let attempts = 0; !(await hasHappened()); attempts++) {
    if (attempts === 240) throw new Error(`Cannot measure: ${event} has not ended in two minutes`);
    await delay(500);
  }
}
