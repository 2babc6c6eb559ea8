// Generates load in a child process, with `meerkat bench` or another generator.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { meerkatPath } from '../../tests/support/shipped-command.ts';

/**
 * @typedef {object} Load
 * @property {string} address
 * @property {string} mix
 * @property {number} connections
 * @property {number} depth
 * @property {number} seconds
 * @property {number} warmUpSeconds
 * @property {number} [keys]
 * @property {number} [bytes] of a value. Default: 100
 */

/**
 * @typedef {object} Measured
 * @property {number} operationsPerSecond
 * @property {number} p50Us
 * @property {number} p99Us
 * @property {number} p999Us
 * @property {number} maxUs
 * @property {number} errors
 */

/**
 * @param {Load} load
 * @param {string} [generator] the path of a generator that takes zkload's arguments; default: our
 * own
 * @returns {Promise<Measured>}
 */
export async function measure(load, generator) {
  return generator === undefined ? measureOurselves(load) : measureWith(generator, load);
}

/** @param {Load} load */
async function measureOurselves(load) {
  const { address, mix, connections, depth, seconds, warmUpSeconds, keys, bytes } = load;
  const options = {
    server: address,
    mix,
    connections,
    duration: seconds,
    'warm-up': warmUpSeconds,
    // The mixes that have their own znodes refuse these.
    depth: depth === 1 ? undefined : depth,
    keys,
    size: bytes,
  };
  const args = Object.entries(options).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, `${value}`],
  );
  const command = [meerkatPath, 'bench', '--json', ...args];
  const { stdout: text } = await promisify(execFile)(process.execPath, command);
  const result = /** @type {import('@meerkat/cli').LoadResult} */ (JSON.parse(text));
  const { percentiles, max } = result.latencyUs;
  return {
    operationsPerSecond: result.operationsPerSecond,
    p50Us: percentiles['50'] ?? 0,
    p99Us: percentiles['99'] ?? 0,
    p999Us: percentiles['99.9'] ?? 0,
    maxUs: max,
    errors: result.errorCount + result.requestsLost,
  };
}

/**
 * @param {string} generator
 * @param {Load} load
 */
async function measureWith(
  generator,
  { address, mix, connections, depth, seconds, warmUpSeconds, keys = 1000, bytes = 100 },
) {
  const { stdout: text } = await promisify(execFile)(generator, [
    address,
    '-c',
    `${connections}`,
    '-d',
    `${depth}`,
    '-t',
    `${seconds}`,
    '-w',
    `${warmUpSeconds}`,
    '-m',
    mix,
    '-s',
    `${bytes}`,
    '-k',
    `${keys}`,
  ]);
  const number = (/** @type {RegExp} */ pattern) => Number(pattern.exec(text)?.[1] ?? Number.NaN);
  return {
    operationsPerSecond: number(/(\d+) op\/s/),
    p50Us: number(/p50=(\d+)/),
    p99Us: number(/p99=(\d+)/),
    p999Us: number(/p99\.9=(\d+)/),
    maxUs: number(/max=(\d+)/),
    errors: number(/errs=(\d+)/),
  };
}
