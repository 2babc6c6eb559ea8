// Kills the leader of an ensemble with many TLS clients, and measures how their return delays
// clients without TLS. The base is the same period after the same failure without TLS clients.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { freePort } from '../../tests/support/ports.ts';
import { compile } from '../shared/programs.mjs';
import { RawSession } from '../shared/raw-session.mjs';
import { cpuMs, withDirectory, withEnsemble } from '../shared/servers.mjs';
import { readUntil } from '../shared/steady-reads.mjs';
import { median, milliseconds, printTable, ratio, targetResult, whole } from '../shared/table.mjs';
import { createTlsFiles } from '../shared/tls-files.mjs';

/** @import { Ensemble } from '../../tests/support/ensemble.ts' */

/** @typedef {Record<'expired' | 'herdCpuMs', number>} Herd */

/** @typedef {'p50Us' | 'p99Us' | 'backMs' | 'periodMs' | 'serversMs'} Figure */
/** @typedef {Herd & Record<Figure, number>} Failover */

const plainClients = 20;
const herdTimeoutMs = 120_000;

/** @param {import('../run.mjs').BenchSettings} settings */
export async function tlsStorm({ data, rounds, tlsClients, warmUpSeconds }) {
  /** @type {Failover[]} */
  const storms = [];
  /** @type {Failover[]} */
  const calms = [];
  for (let round = 0; round < rounds; round++) {
    console.error(`storm ${round + 1} of ${rounds}`);
    const storm = await withTlsEnsemble(data, async (ensemble, user, securePorts) => {
      const leader = await ensemble.leader();
      const ports = securePorts.filter((_, index) => index !== leader.id - 1);
      const args = [join(user, 'client.pem'), tlsClients, ...ports].map(String);
      const herd = spawn(compile('tls_herd', user), args, {
        stdio: ['pipe', 'pipe', 'inherit'],
      });
      const lines = createInterface(herd.stdout);
      const message = () => once(lines, 'line', { signal: AbortSignal.timeout(herdTimeoutMs) });
      try {
        await message();
        const untilBack = async () => /** @type {Herd} */ (JSON.parse(String(await message())));
        return await failOver(ensemble, warmUpSeconds, untilBack);
      } finally {
        herd.kill();
      }
    });
    const wait = () => delay(storm.periodMs, { expired: 0, herdCpuMs: 0 });
    storms.push(storm);
    calms.push(await withTlsEnsemble(data, (ensemble) => failOver(ensemble, warmUpSeconds, wait)));
  }
  report(calms, storms, tlsClients);
}

/**
 * @param {string} parent
 * @param {(ensemble: Ensemble, user: string, securePorts: number[]) => Promise<Failover>} use
 */
function withTlsEnsemble(parent, use) {
  return withDirectory(parent, async (directory) => {
    const { config, user } = createTlsFiles(directory);
    const ports = [await freePort(), await freePort(), await freePort()];
    const configOf = (/** @type {number} */ id) => ({
      ...config,
      secureClientPort: ports[id - 1],
      electionHoldMs: 0,
    });
    return withEnsemble(directory, { configOf }, (ensemble) => use(ensemble, user, ports));
  });
}

/**
 * Kills the leader. With `electionHoldMs=0`, the followers close all connections.
 * @param {Ensemble} ensemble
 * @param {number} warmUpSeconds
 * @param {() => Promise<Herd>} untilOver resolves at the end of the period to measure
 * @returns {Promise<Failover>}
 */
async function failOver(ensemble, warmUpSeconds, untilOver) {
  const leader = await ensemble.leader();
  const ports = ensemble.without(leader).map(({ port }) => port);
  const sessions = Array.from(
    { length: plainClients },
    (_, i) => new RawSession(ports[i % ports.length] ?? 0, 6000),
  );
  await Promise.all(sessions.map((session) => session.connect()));
  await readUntil(sessions, delay(1000 * warmUpSeconds));
  const back = Promise.all(sessions.map((session) => session.reconnectWhenClosed()));
  const usedMs = () => ensemble.without(leader).reduce((sum, one) => sum + cpuMs(one), 0);
  const [startMs, usedBeforeMs] = [performance.now(), usedMs()];
  leader.signal('SIGKILL');
  const over = untilOver();
  const [backMs, latencies] = await Promise.all([
    back.then(() => performance.now() - startMs),
    back.then(() => readUntil(sessions, over)),
  ]);
  const periodMs = performance.now() - startMs;
  const serversMs = usedMs() - usedBeforeMs;
  for (const session of sessions) session.close();
  const herd = await over;
  const expired = herd.expired + sessions.filter((session) => session.hasExpired).length;
  const [p50Us, p99Us] = [latencies.percentileUs(50), latencies.percentileUs(99)];
  return { ...herd, p50Us, p99Us, backMs, periodMs, serversMs, expired };
}

/**
 * @param {Failover[]} calms
 * @param {Failover[]} storms
 * @param {number} tlsClients
 */
function report(calms, storms, tlsClients) {
  /** @type {(name: keyof Failover) => number[]} */
  const both = (name) => [calms, storms].map((all) => median(all.map((one) => one[name])));
  const [calmUs = 0, stormUs = 0] = both('p99Us');
  const expired = storms.reduce((sum, one) => sum + one.expired, 0);
  printTable(
    `${whole(tlsClients)} TLS clients return to two members after the leader was killed, median ` +
      `of ${storms.length} rounds`,
    ['', 'without them', 'with them', 'target', ''],
    [
      ['all TLS clients are back, ms', '-', whole(both('periodMs')[1] ?? 0)],
      ['  their own processor time, ms', '-', whole(both('herdCpuMs')[1] ?? 0)],
      ['processor time of the members, ms', ...both('serversMs').map(whole)],
      ['all plain clients are back, ms', ...both('backMs').map(whole)],
      ['p50 of their reads', ...both('p50Us').map(milliseconds)],
      ['p99 of their reads', ...both('p99Us').map(milliseconds)],
      ['  ratio', '', ratio(stormUs, calmUs), 'under 2 x', targetResult(stormUs < 2 * calmUs)],
      ['expired sessions (6 s), all rounds', '-', expired, 0, targetResult(expired === 0)],
    ],
  );
}
