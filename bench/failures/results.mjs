// Saves the trials, in a JSON file for each system and row.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** @typedef {import('./figures.mjs').Trial & { version: string, machine: string }} SavedTrial */

export class Results {
  #folder;
  /** The files of this run. @type {Set<string>} */
  #written = new Set();

  /** @param {string} folder */
  constructor(folder) {
    this.#folder = folder;
  }

  /**
   * Returns the path of a file without its extension.
   * @param {string} system
   * @param {string} row
   */
  pathOf(system, row) {
    return join(this.#folder, system, row);
  }

  /**
   * @param {string} system
   * @param {string} row
   * @returns {SavedTrial[]}
   */
  of(system, row) {
    const file = `${this.pathOf(system, row)}.json`;
    if (!existsSync(file)) return [];
    const trials = /** @type {SavedTrial[]} */ (JSON.parse(readFileSync(file, 'utf8')));
    return trials;
  }

  /**
   * Replaces the trials of earlier runs, which may have measured other code.
   * @param {string} system
   * @param {string} row
   * @param {SavedTrial} trial
   */
  add(system, row, trial) {
    const file = `${this.pathOf(system, row)}.json`;
    const earlier = this.#written.has(file) ? this.of(system, row) : [];
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, JSON.stringify([...earlier, trial]));
    this.#written.add(file);
  }
}
