// Stores the result of each file of a soak, so that a run can go on where it was stopped.
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { root } from '../shared/set-up.mjs';
import { testsOf } from '../tests/results.ts';

/** @import { FileResult } from '../tests/results.ts' */

/** @typedef {{ seed: number, isRelease: boolean, names: string[] }} Plan */

/**
 * @typedef {object} Entry
 * @property {string} area
 * @property {FileResult} result
 * @property {number} elapsedMs since the last entry of the area. Files run beside each other
 * @property {string} commit
 */

/** @typedef {{ format: number, plan: Plan, entries: Entry[] }} State */

const format = 1;
const fileName = 'run.json';

export class SoakRun {
  /** @readonly */
  folder;
  #state;
  #commit = presentCommit();

  /**
   * @param {string} runsFolder
   * @param {Plan} plan
   */
  static begin(runsFolder, plan) {
    // An area that is repeated with the same seed must not replace the results of the others.
    const hasSeed = (/** @type {string} */ name) => existsSync(join(runsFolder, name));
    let name = `${plan.seed}`;
    for (let count = 2; hasSeed(name); count++) name = `${plan.seed}-${count}`;
    const run = new SoakRun(join(runsFolder, name), { format, plan, entries: [] });
    mkdirSync(run.folder, { recursive: true });
    run.#save();
    return run;
  }

  /**
   * @param {string} runsFolder
   * @param {string} [name] of the run's folder. Default: the run with the latest result
   */
  static resume(runsFolder, name) {
    const fileOf = (/** @type {string} */ each) => join(runsFolder, each, fileName);
    const [found] = (existsSync(runsFolder) ? readdirSync(runsFolder) : [])
      .filter((each) => each === (name ?? each) && existsSync(fileOf(each)))
      .sort((a, b) => statSync(fileOf(b)).mtimeMs - statSync(fileOf(a)).mtimeMs);
    const state = found && /** @type {State} */ (JSON.parse(readFileSync(fileOf(found), 'utf8')));
    if (state && state.format === format) return new SoakRun(join(runsFolder, found), state);
    throw new Error(
      `Cannot resume the soak: ${join(runsFolder, name ?? '')} has no run. Begin one without --resume`,
    );
  }

  /**
   * @param {string} folder
   * @param {State} state
   */
  constructor(folder, state) {
    this.folder = folder;
    this.#state = state;
  }

  get plan() {
    return this.#state.plan;
  }

  /**
   * @param {string} area
   * @param {FileResult} result
   * @param {number} elapsedMs
   */
  add(area, result, elapsedMs) {
    this.#state.entries.push({
      area,
      result: { ...result, output: '' },
      elapsedMs,
      commit: this.#commit,
    });
    this.#save();
  }

  /**
   * A file with a skipped test has not passed: its peer may be installed now.
   * @param {string} area
   * @param {string} source
   */
  hasPassed(area, source) {
    const result = this.resultsOf([area]).find((each) => each.source === source);
    return result?.tests.every(({ type }) => type === 'passed') ?? false;
  }

  /**
   * Returns the last result of each file.
   * @param {readonly string[]} areas
   */
  resultsOf(areas) {
    const byFile = new Map(
      this.#entriesOf(areas).map(({ area, result }) => [`${area} ${result.source}`, result]),
    );
    return [...byFile.values()];
  }

  /** @param {readonly string[]} areas */
  durationMsOf(areas) {
    return this.#entriesOf(areas).reduce((sum, { elapsedMs }) => sum + elapsedMs, 0);
  }

  /** Lists the ways in which a resumed run proves less than one without a stop. */
  caveats() {
    const { entries, plan } = this.#state;
    const last = this.resultsOf(plan.names);
    const commits = [...new Set(entries.map(({ commit }) => commit))];
    const repeated = entries.map(({ result }) => result).filter((result) => !last.includes(result));
    return [
      ...(commits.length > 1
        ? [`The results are from several commits: ${commits.join(', ')}`]
        : []),
      ...testsOf(repeated, 'failed').map(({ name }) => `Failed in an earlier attempt: ${name}`),
    ];
  }

  /** @param {readonly string[]} areas */
  #entriesOf(areas) {
    return this.#state.entries.filter(({ area }) => areas.includes(area));
  }

  #save() {
    const path = join(this.folder, fileName);
    writeFileSync(`${path}.tmp`, JSON.stringify(this.#state));
    renameSync(`${path}.tmp`, path);
  }
}

function presentCommit() {
  const args = ['describe', '--always', '--dirty'];
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : 'unknown';
}
