/** Gives the simulations one interface. */

import type { Trace } from '@meerkat/world';
import type { Allowances } from '../allowances/allowances.ts';
import { BackupSimulation } from '../backup/backup-simulation.ts';
import { RestoreSimulation } from '../backup/restore-simulation.ts';
import { EnsembleSimulation } from '../ensemble/ensemble-simulation.ts';
import { traceTraffic } from '../ensemble/traffic-trace.ts';
import { FileLossSimulation } from '../file-loss/file-loss-simulation.ts';
import { crowdFaults } from '../harm/crowd-faults.ts';
import { HandshakeSimulation } from '../harm/handshake-simulation.ts';
import { HarmSimulation } from '../harm/harm-simulation.ts';
import { singleFaults } from '../harm/single-faults.ts';
import { LivenessSimulation } from '../liveness/liveness-simulation.ts';
import { factoryOf, scenarioOf } from '../recipes/recipe-scenarios.ts';
import { RecipeSimulation } from '../recipes/recipe-simulation.ts';
import type { Attempt, Run } from '../subtree/job.ts';
import { SubtreeSimulation } from '../subtree/subtree-simulation.ts';
import type { SeedJob, SeedReport } from './seed-job.ts';

export interface Simulation {
  readonly trace: Trace;
  readonly allowances: Allowances;
  /** @throws Violation when a guarantee was broken */
  run(): Promise<SeedReport>;
}

export function createSimulation(job: SeedJob): Simulation {
  const kinds = {
    ensemble,
    liveness,
    harm,
    crowd: harm,
    handshakes,
    backup,
    subtree,
    files,
    recipes,
  };
  const simulation = kinds[job.options.kind](job);
  simulation.allowances.withheld = job.options.withheld ?? [];
  return simulation;
}

function ensemble({ seed, options }: SeedJob): Simulation {
  const simulation = new EnsembleSimulation(seed, options.overrides);
  if (options.tracesTraffic === true) traceTraffic(simulation);
  const run = async (): Promise<SeedReport> => {
    const report = simulation.run();
    const { transactions, replies, events, epochs } = report;
    return {
      counts: { 's simulated': report.simulatedMs / 1000, transactions, replies, events, epochs },
      faults: Object.fromEntries(report.faults),
      peaks: { 'ms until all were served': report.healedAfterMs },
    };
  };
  return { trace: simulation.trace, allowances: simulation.allowances, run };
}

function liveness({ seed, options }: SeedJob): Simulation {
  const simulation = new LivenessSimulation(seed, options.overrides);
  const run = async (): Promise<SeedReport> => {
    simulation.run();
    return {
      counts: { transactions: simulation.agreed.length },
      peaks: { '% of the promised time without a write': 100 * simulation.longestShare },
    };
  };
  return { trace: simulation.trace, allowances: simulation.allowances, run };
}

function harm({ seed, options }: SeedJob): Simulation {
  const faults = options.kind === 'crowd' ? crowdFaults : singleFaults;
  const simulation = new HarmSimulation(seed, faults, options.overrides);
  const run = async (): Promise<SeedReport> => {
    const { lostSessions, lostConnections, newLeaders } = simulation.run();
    return {
      counts: {
        'lost sessions': lostSessions.length,
        'lost connections': lostConnections.length,
        'new leaders': newLeaders,
      },
      faults: { [simulation.faultName]: 1 },
    };
  };
  return { trace: simulation.trace, allowances: simulation.allowances, run };
}

function handshakes({ seed }: SeedJob): Simulation {
  const simulation = new HandshakeSimulation(seed);
  const run = async (): Promise<SeedReport> => ({
    peaks: { 'ms until all were back': simulation.run() },
    counts: { transactions: simulation.agreed.length },
    faults: { [`${simulation.kind} members`]: 1 },
  });
  return { trace: simulation.trace, allowances: simulation.allowances, run };
}

function backup({ seed, options }: SeedJob): Simulation {
  const simulation = new BackupSimulation(seed, options.overrides);
  const run = async (): Promise<SeedReport> => {
    const stored = await simulation.runBackup();
    const counts = {
      transactions: simulation.agreed.length,
      objects: simulation.store.objects.size,
      gaps: (await stored.line.ranges()).length - 1,
    };
    await new RestoreSimulation(simulation, stored).run();
    return { counts };
  };
  return { trace: simulation.trace, allowances: simulation.allowances, run };
}

function subtree({ seed }: SeedJob): Simulation {
  const simulation = new SubtreeSimulation(seed);
  const run = async (): Promise<SeedReport> => {
    await simulation.run();
    const counts: Record<string, number> = {};
    const { attempts, seriesRuns } = simulation.world;
    const names = [
      ...attempts.map((attempt) => `plans ${endingOf(attempt)}`),
      ...seriesRuns.map(({ job, end, written }) => {
        if (end?.isDone) return `series of ${job.command}`;
        return written.zxids.length > 0 ? 'series stopped halfway' : 'series refused or lost';
      }),
    ];
    for (const name of names) counts[name] = (counts[name] ?? 0) + 1;
    return { counts };
  };
  return { trace: simulation.world.trace, allowances: simulation.world.allowances, run };
}

function endingOf({ runs }: Attempt): string {
  const { mode, result, parts } = runs.at(-1) as Run;
  if (result === null) return 'refused or lost';
  if (mode === 'begin') return (parts ?? 0) > 1 ? 'written in parts' : 'written at once';
  const ending = mode === 'resume' ? 'resumed' : 'rolled back';
  return result.skipped.length > 0 ? `${ending} with skipped znodes` : ending;
}

function files({ seed }: SeedJob): Simulation {
  const simulation = new FileLossSimulation(seed);
  const { trace, allowances } = simulation.cluster.world;
  return { trace, allowances, run: async () => ({ counts: { writes: simulation.run() } }) };
}

function recipes({ seed, options }: SeedJob): Simulation {
  const simulation = new RecipeSimulation(seed, factoryOf(options.recipe ?? scenarioOf(seed)));
  const run = async (): Promise<SeedReport> => {
    const { simulatedMs, processes, lives, counts, servedAfterMs } = await simulation.run();
    return {
      counts: {
        's simulated': simulatedMs / 1000,
        processes,
        lives,
        ...Object.fromEntries(counts),
      },
      peaks: { 'ms until all were served': servedAfterMs },
    };
  };
  return { trace: simulation.trace, allowances: simulation.allowances, run };
}
