// Runs the rows of a configuration on one ensemble.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';
import { join } from 'node:path';
import { withDirectory } from '../shared/servers.mjs';
import { measureRow, readInLoop, wake } from './rows.mjs';
import { Stage } from './stage.mjs';
import { harmOf, resultOf, titleOf } from './tables.mjs';

/** @import { Figures, Row } from './rows.mjs' */
/** @import { Configuration, Tools } from './stage.mjs' */

/**
 * @typedef {object} Result
 * @property {string} system as in --systems
 * @property {Configuration} configuration
 * @property {Record<string, Figures>} rows by name
 */

/**
 * @typedef {Pick<import('../run.mjs').BenchSettings, 'data' | 'results' | 'seconds' |
 * 'warmUpSeconds'>} Settings
 */

const warmUpStepSeconds = 2;
/** Of the three members together. Below this, Java counts as warm. */
const compilingCoresMax = 0.15;
/** Gives a compiler three times the share of another thread. */
const compilerNiceSteps = 5;

/** @param {Configuration} configuration */
function nameOf({ members, sessions, timeoutsMs, hasTls, cores }) {
  return [members, sessions, ...timeoutsMs, hasTls ? 'tls' : 'plain', cores].join('-');
}

/**
 * Returns the figures of the rows, and writes them and the members' logs to `settings.results`.
 * @param {{ system: string, configuration: Configuration, rows: readonly Row[] }} job
 * @param {Tools} tools
 * @param {Settings} settings
 * @returns {Promise<Result>}
 */
export function runJob({ system, configuration, rows }, tools, settings) {
  const path = join(settings.results, `${system}-${nameOf(configuration)}`);
  /** @type {Result} */
  const result = { system, configuration, rows: {} };
  mkdirSync(settings.results, { recursive: true });
  return withDirectory(settings.data, async (directory) => {
    const startMs = performance.now();
    const tell = (/** @type {string} */ text) => {
      const seconds = Math.round((performance.now() - startMs) / 1000);
      console.error(`${titleOf(configuration)}: ${system} after ${seconds} s: ${text}`);
    };
    const stage = await Stage.start(system, configuration, tools, directory);
    try {
      await stage.fill();
      await stage.gather();
      tell('the sessions are open');
      await warmUp(stage, settings.warmUpSeconds);
      for (const row of rows) {
        const figures = await measureRow(stage, row, settings.seconds);
        result.rows[row.name] = figures;
        tell(`${row.name}: ${harmOf(figures)}; ${resultOf(figures)}`);
      }
      return result;
    } finally {
      await stage.close();
      writeFileSync(`${path}.json`, JSON.stringify(result, null, 2));
      const logs = stage.ensemble.members.map((member) => member.log);
      writeFileSync(`${path}.log`, logs.join('\n'));
    }
  });
}

/**
 * Lets the sessions list once, and then read while Java compiles.
 * @param {Stage} stage
 * @param {number} secondsMax 0 for no load
 */
async function warmUp(stage, secondsMax) {
  const { ensemble } = stage;
  const scene = { leader: await ensemble.leader(), follower: await ensemble.follower() };
  setCompilerPriority(stage, Math.max(-20, getPriority() - compilerNiceSteps));
  if (secondsMax > 0) await wake(stage, 'list');
  for (let seconds = 0; seconds < secondsMax; seconds += warmUpStepSeconds) {
    const { compilingCores = 0 } = await readInLoop(stage, {
      ...scene,
      seconds: warmUpStepSeconds,
    });
    if (compilingCores <= compilingCoresMax) break;
  }
  setCompilerPriority(stage, getPriority());
}

/**
 * On a saturated machine, Java's compilers would otherwise need minutes. It needs root.
 * @param {Stage} stage
 * @param {number} nice
 */
function setCompilerPriority({ ensemble }, nice) {
  for (const { pid } of ensemble.members.filter(({ isRunning }) => isRunning)) {
    for (const id of readdirSync(`/proc/${pid}/task`)) {
      try {
        const name = readFileSync(`/proc/${pid}/task/${id}/comm`, 'latin1');
        if (/^C\d Compiler/.test(name)) setPriority(Number(id), nice);
      } catch {
        // The thread has ended, or the privilege is missing.
      }
    }
  }
}
