// Measures several servers in short alternating rounds, because the speed of a shared machine
// changes within a minute. All servers stay alive, so that their compilers have finished.
import { join } from 'node:path';
import { timesOf } from './process-times.mjs';
import { startServer, withDirectory } from './servers.mjs';
import { turnsOf } from './turns.mjs';

/** @import { ServerProcess } from '../../tests/support/server-process.ts' */

/** @typedef {import('../run.mjs').BenchSettings} BenchSettings */

/**
 * Warms up each server with `measure`, and returns the results of the later rounds, by server.
 * @typedef {<Result>(measure: Measure<Result>) => Promise<Result[][]>} Compare
 */

/**
 * @template Result
 * @typedef {(server: ServerProcess, seconds: number, index: number) => Promise<Result>} Measure
 */

/** The share of a core below which Java's compilers count as finished. */
const compilingShareMax = 0.05;
const warmUpMsMax = 300_000;

/**
 * Starts the servers. Only the measured one runs: the others could be writing a snapshot.
 * @template T
 * @param {Omit<import('./servers.mjs').ServerOptions, 'dataDirectory'>[]} variants
 * @param {BenchSettings} settings
 * @param {(compare: Compare) => Promise<T>} use
 */
export function withSideBySide(variants, settings, use) {
  return withDirectory(settings.data, async (directory) => {
    /** @type {ServerProcess[]} */
    const servers = [];
    try {
      for (const variant of variants) {
        const dataDirectory = join(directory, `${servers.length}`);
        servers.push(await startServer({ ...variant, dataDirectory }));
      }
      return await use((measure) =>
        alternateRounds(servers, settings, (server, { seconds }) => {
          for (const other of servers) other.signal(other === server ? 'SIGCONT' : 'SIGSTOP');
          return measure(server, seconds, servers.indexOf(server));
        }),
      );
    } finally {
      for (const server of servers) server.signal('SIGCONT');
      for (const server of servers) await server.stop();
    }
  });
}

/**
 * Warms up each subject, and then returns the results of its rounds.
 * @template Subject, Result
 * @param {Subject[]} subjects
 * @param {BenchSettings} settings
 * @param {(subject: Subject, round: BenchSettings) => Promise<Result>} measure
 */
export async function alternateRounds(subjects, settings, measure) {
  const warmUp = { ...settings, seconds: settings.warmUpSeconds };
  if (warmUp.seconds > 0)
    for (const subject of subjects) await untilCompiled(() => measure(subject, warmUp));
  const series = subjects.map((subject) => ({ subject, results: /** @type {Result[]} */ ([]) }));
  for (const { subject: one } of turnsOf(series, 0, settings.rounds)) {
    one.results.push(await measure(one.subject, settings));
  }
  return series.map(({ results }) => results);
}

/**
 * Repeats a load while Java compiles. Three members with TLS need minutes for that on two cores,
 * and answer a third of the reads at first.
 * @param {() => Promise<unknown>} load
 */
async function untilCompiled(load) {
  const firstMs = performance.now();
  for (;;) {
    const [startMs, before] = [performance.now(), timesOf(process.pid)];
    await load();
    const usedMs = timesOf(process.pid).compilersMs - before.compilersMs;
    if (usedMs <= compilingShareMax * (performance.now() - startMs)) return;
    if (performance.now() - firstMs < warmUpMsMax) continue;
    throw new Error('Cannot measure: Java still compiles after five minutes. Use an idle machine');
  }
}
