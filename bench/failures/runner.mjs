// Runs trials side by side, each in namespaces from which no other network can be reached.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { availableParallelism, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { compileJava } from '../../tests/support/java-programs.ts';
import { programsDirectory } from '../../tests/support/paths.ts';
import { hasPeer, pythonPath } from '../../tests/support/peers.ts';
import { describeMachine } from '../shared/pages.mjs';
import { withDirectory } from '../shared/servers.mjs';
import { figuresOf } from './figures.mjs';
import { lightJvm } from './systems.mjs';
import { formatFigures } from './tables.mjs';

/** @import { Trial } from './figures.mjs' */
/** @import { Situation } from './scene.mjs' */
/** @import { System } from './systems.mjs' */
/** @import { Order } from './trial.mjs' */

/**
 * @typedef {object} Job
 * @property {Situation} situation
 * @property {System} system
 * @property {string | undefined} [logPrefix] Default: beside the saved trials
 */

/** A trial needs about a quarter of a core, and under 1 GB. */
const usualParallel = Math.min(4 * availableParallelism(), Math.ceil(totalmem() / 2 ** 31));
/** A longer stall can decide the outcome for a session of 4 s. */
const stallMsMax = 400;
/** Ends a trial in which a request never returns. */
const trialMsMax = 600_000;
const attemptsMax = 4;
/** A start that takes longer is waiting for a timeout, and needs no processor. */
const startMsMax = 20_000;
const trialPath = fileURLToPath(new URL('./trial.mjs', import.meta.url));
const namespaces = [
  ...(process.getuid?.() === 0 ? [] : ['--map-root-user']),
  '--net',
  '--mount',
  '--pid',
  '--mount-proc',
  '--kill-child',
];
/** Without the user's other variables: etcd obeys those for proxies and its own. */
const env = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => name.startsWith('ZOOKEEPER')),
  ),
  PATH: `${process.env.PATH}:/usr/sbin:/sbin`,
};

/**
 * Repeats a trial that has failed, or that the machine has delayed.
 * @param {Job[]} jobs
 * @param {{ data: string, parallel?: number | undefined }} settings
 * @param {import('./results.mjs').Results} results gets the trials
 * @throws after all other trials, if one has failed in each attempt
 */
export async function runTrials(jobs, { data, parallel = usualParallel }, results) {
  checkMachine(jobs.map(({ situation }) => situation));
  const libraries = jobs.some(({ system }) => system.hasSessions) ? await buildLibraries() : {};
  /** @type {Record<string, string | undefined>} */
  const versions = {};
  for (const { system } of jobs)
    versions[system.name] ??= /\d[\w.]+/.exec(await system.version())?.[0];
  const machine = describeMachine();
  const queue = jobs
    .map((job) => ({ ...job, attempt: 1 }))
    .sort((a, b) => Number(b.situation.fillsMachine ?? 0) - Number(a.situation.fillsMachine ?? 0));
  /** @type {Set<Promise<unknown>>} */
  const running = new Set();
  /** @type {string[]} */
  const failed = [];
  while (queue.length > 0 || running.size > 0) {
    const job = running.size < parallel ? queue.shift() : undefined;
    if (job === undefined) {
      await Promise.race(running);
      continue;
    }
    const { situation, system } = job;
    const name = `${situation.name} of ${system.name}`;
    const logPrefix = job.logPrefix ?? `${results.pathOf(system.name, situation.name)}-member`;
    const onTrial = (/** @type {Trial} */ trial) => {
      const version = versions[system.name] ?? '';
      results.add(system.name, situation.name, { version, machine, ...trial });
      console.error(`${name}: ${formatFigures(figuresOf(trial))}`);
    };
    const onError = (/** @type {Error} */ error) => {
      console.error(`${name}, attempt ${job.attempt} of ${attemptsMax}: ${error.message}`);
      if (job.attempt++ < attemptsMax) queue.unshift(job);
      else failed.push(name);
    };
    const progress = new EventTarget();
    const ended = withDirectory(data, (directory) =>
      run(job, { directory, libraries, logPrefix }, progress),
    )
      .then(onTrial, onError)
      .finally(() => running.delete(ended));
    running.add(ended);
    if (situation.fillsMachine) await ended;
    // The start takes most of a trial's processor time, so only one trial starts at a time.
    await Promise.race([ended, once(progress, 'started'), delay(startMsMax, null, { ref: false })]);
  }
  if (failed.length > 0) {
    throw new Error(
      `Cannot measure ${failed.join(', ')}: each attempt has failed. If the machine is busy, lower --parallel`,
    );
  }
}

/** @param {Situation[]} rows */
function checkMachine(rows) {
  if (process.platform !== 'linux') {
    throw new Error('Cannot measure failures: only Linux has network namespaces');
  }
  const needed = ['unshare', 'nsenter', 'ip', 'nft', ...rows.flatMap((row) => row.programs ?? [])];
  const missing = needed.filter((program) => spawnSync(program, ['-V'], { env }).error);
  if (missing.length > 0) {
    throw new Error(
      `Cannot measure failures without ${missing.join(', ')}: run .ci/install-peers bench`,
    );
  }
  const { status, stderr } = spawnSync('unshare', [...namespaces, 'true'], { env });
  if (status !== 0) {
    throw new Error(
      `Cannot create namespaces (${String(stderr).trim()}): run as root, or allow user namespaces`,
    );
  }
}

/** @returns {Promise<Order['libraries']>} */
export async function buildLibraries() {
  if (!hasPeer('application curator') || !hasPeer('kazoo')) {
    throw new Error('Cannot measure without Curator and kazoo: run .ci/install-peers bench');
  }
  const classPath = await compileJava('CuratorSessions', 'curator-5.9');
  const options = [...lightJvm, '-Xmx128m', '-Dorg.slf4j.simpleLogger.defaultLogLevel=off'];
  return {
    Curator: ['java', ...options, '-cp', classPath, 'CuratorSessions'],
    kazoo: [pythonPath, join(programsDirectory, 'kazoo_sessions.py')],
  };
}

/**
 * @param {Job} job
 * @param {Omit<Order, 'situation' | 'system'>} resources
 * @param {EventTarget} progress gets the event `started`
 */
async function run({ situation, system }, resources, progress) {
  mkdirSync(dirname(resources.logPrefix), { recursive: true });
  /** @type {Order} */
  const order = { situation: situation.name, system: system.name, ...resources };
  const args = [...namespaces, process.execPath, trialPath, JSON.stringify(order)];
  // Linux gives a detached process and its children their own share of the processors.
  const child = spawn('unshare', args, {
    env,
    detached: true,
    timeout: trialMsMax,
    killSignal: 'SIGKILL',
  });
  child.stdout.once('readable', () => progress.dispatchEvent(new Event('started')));
  const [output, errors] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
  ]);
  if (child.killed) throw new Error(`the trial has not ended within ${trialMsMax} ms\n${errors}`);
  if (child.exitCode !== 0) throw new Error(`the trial has failed\n${errors}`);
  const trial = /** @type {Trial} */ (JSON.parse(output));
  if (trial.stallMs > stallMsMax && !situation.fillsMachine) {
    throw new Error(`the machine has delayed the trial by ${trial.stallMs} ms`);
  }
  return trial;
}
