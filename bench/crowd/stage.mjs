// An ensemble with its crowd, its lock holders and its CPU limit.
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { open } from '@meerkat/client';
import { javaArguments } from '../../tests/support/java-programs.ts';
import { freePort } from '../../tests/support/ports.ts';
import { buildRelease } from '../../tests/support/releases.ts';
import { inTime } from '../../tests/support/until.ts';
import { compile } from '../shared/programs.mjs';
import { startEnsemble } from '../shared/servers.mjs';
import { createTlsFiles } from '../shared/tls-files.mjs';
import { Load } from './load.mjs';
import { Locks } from './locks.mjs';

/** @import { Ensemble } from '../../tests/support/ensemble.ts' */
/** @import { ServerProcess } from '../../tests/support/server-process.ts' */
/** @import { LoadState } from './load.mjs' */

/**
 * @typedef {object} Configuration
 * @property {number} members
 * @property {number} sessions
 * @property {readonly [number, number]} timeoutsMs each for half of the sessions
 * @property {boolean} hasTls
 * @property {number} cores that each member may use during a row; 0 for no limit
 */

/** @typedef {Awaited<ReturnType<typeof buildTools>>} Tools */

/** Longer than the stop of a member may take. */
const waitMsMax = 330_000;
const stalledMsMax = 15_000;
/** Java's TLS copies each reply that waits to be sent. */
const javaHeap = '3g';
/** It would log each expiry as an error. */
export const quietClient = '-Dorg.slf4j.simpleLogger.log.org.apache.zookeeper=off';

/** @param {string} directory */
export async function buildTools(directory) {
  return {
    crowd: compile('crowd', directory, ['-lcrypto', '-lm']),
    cpuLimit: compile('cpu_limit', directory, ['-lm']),
    holders: await javaArguments('JavaSessions'),
    tls: createTlsFiles(directory),
  };
}

export class Stage {
  #cpuLimit;
  /** @type {import('node:child_process').ChildProcess[]} */
  #limiters = [];

  /**
   * @param {Ensemble} ensemble
   * @param {number[]} ports of the crowd and the holders
   * @param {Configuration} configuration
   * @param {Tools} tools
   */
  constructor(ensemble, ports, configuration, tools) {
    const { sessions, timeoutsMs, hasTls } = configuration;
    const identity = hasTls ? join(tools.tls.user, 'client.pem') : '-';
    this.ensemble = ensemble;
    this.configuration = configuration;
    /** By then, a session whose members refuse it has given up. */
    this.patienceMs = (Math.max(...timeoutsMs) * 4) / 3 + 6000;
    this.load = new Load(tools.crowd, identity, sessions, timeoutsMs, ports);
    this.locks = new Locks(
      ['java', ...(hasTls ? tlsProperties(tools.tls.user) : []), quietClient, ...tools.holders],
      ports.map((port) => `127.0.0.1:${port}`).join(),
      ensemble.members.map(({ connectString }) => connectString),
    );
    this.#cpuLimit = tools.cpuLimit;
  }

  /**
   * @param {string} system as in --systems
   * @param {Configuration} configuration
   * @param {Tools} tools
   * @param {string} directory
   */
  static async start(system, configuration, tools, directory) {
    const { members, hasTls } = configuration;
    const securePorts = await Promise.all(Array.from({ length: members }, () => freePort()));
    const release = system === 'release' ? await buildRelease() : undefined;
    const ensemble = await startEnsemble(
      system === 'java' ? 'java' : 'meerkat',
      directory,
      (id) => (hasTls ? { ...tools.tls.config, secureClientPort: securePorts[id - 1] } : {}),
      { voters: members, heap: javaHeap, executable: release?.at(-1) },
    );
    const ports = hasTls ? securePorts : ensemble.members.map(({ port }) => port);
    return new Stage(ensemble, ports, configuration, tools);
  }

  /** Creates the znodes that programs/crowd.c reads. */
  fill() {
    return this.withClient(async (zk) => {
      await zk.create('/crowd', '');
      await zk.create('/crowd/small', Buffer.alloc(100));
      await zk.create('/crowd/large', Buffer.alloc(500_000));
      await zk.create('/crowd/parent', '');
      const names = Array.from({ length: 1000 }, (_, index) => `child-${1000 + index}`);
      await Promise.all(names.map((name) => zk.create(`/crowd/parent/${name}`, '')));
    });
  }

  /** @param {(zk: ReturnType<typeof open>) => Promise<unknown>} use */
  async withClient(use) {
    const zk = open(this.ensemble.connectString, { sessionTimeoutMs: 40_000 });
    try {
      await inTime('the ensemble takes writes', use(zk));
    } finally {
      void zk.close();
    }
  }

  /**
   * Brings all members, sessions and watches back, without a limit. A follower of ZooKeeper that
   * has lost its leader during a request can stay without its request processor. So the members
   * start again if the sessions make no progress.
   */
  async gather() {
    if ((await this.#tryToGather(stalledMsMax)) === 0) return;
    await this.ensemble.kill();
    const missing = await this.#tryToGather(waitMsMax);
    if (missing > 0) throw new Error(`Cannot measure: ${missing} sessions do not get ready`);
  }

  /**
   * Returns the number of sessions that are not ready.
   * @param {number} patienceMs the time without progress after which it gives up
   */
  async #tryToGather(patienceMs) {
    for (const member of this.ensemble.members) if (!member.isRunning) member.start();
    await this.ensemble.untilServing();
    await this.load.tell('gather');
    const missingOf = (/** @type {LoadState} */ { astray, away, waiting }) =>
      astray + away + waiting;
    return missingOf(await this.untilNone(missingOf, patienceMs));
  }

  /**
   * Returns the first state in which a number is 0, or has not fallen by 1 % for some time.
   * @param {(state: LoadState) => number} countOf
   */
  untilNone(countOf, patienceMs = this.patienceMs) {
    let [least, progressMs] = [Number.POSITIVE_INFINITY, performance.now()];
    return this.load.until((state) => {
      const count = countOf(state);
      if (count <= 0.99 * least) [least, progressMs] = [count, performance.now()];
      return count === 0 || performance.now() > progressMs + patienceMs;
    }, waitMsMax);
  }

  /** @param {readonly ServerProcess[]} members */
  limit(members) {
    const { cores } = this.configuration;
    if (cores === 0) return;
    for (const { pid } of members) {
      const args = [`${pid}`, `${cores}`];
      this.#limiters.push(spawn(this.#cpuLimit, args, { stdio: ['pipe', 'ignore', 'inherit'] }));
    }
  }

  liftLimits() {
    for (const limiter of this.#limiters.splice(0)) limiter.stdin?.destroy();
  }

  /** The highest epoch that a member has entered. */
  get epoch() {
    const files = this.ensemble.members.map(({ dataDirectory }) =>
      join(dataDirectory, 'version-2/currentEpoch'),
    );
    return Math.max(...files.map((file) => Number(readFileSync(file, 'utf8'))));
  }

  async close() {
    this.liftLimits();
    this.locks.close();
    await this.ensemble.kill();
    this.load.close();
  }
}

/** @param {string} user its directory */
function tlsProperties(user) {
  return [
    'client.secure=true',
    'clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty',
    `ssl.keyStore.location=${join(user, 'client.pem')}`,
    `ssl.trustStore.location=${join(user, 'ca.pem')}`,
    // All members have the certificate of the first one.
    'ssl.hostnameVerification=false',
  ].map((property) => `-Dzookeeper.${property}`);
}
