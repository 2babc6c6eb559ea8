// Measures the engine without sockets, disk and snapshots: the floor for the time of a request.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { createPathTemplate, createTemplate, getTemplate, setTemplate } from '@meerkat/cli';
import { build } from 'esbuild';
import { raiseInliningBudget } from '../packages/server/dist/runtime/v8-flags.js';
import { keepConstants } from '../tools/keep-constants.mjs';
import { connectFrame } from './frames.mjs';
import { withDirectory } from './servers.mjs';
import { fixed, median, printTable } from './table.mjs';

/** @typedef {ReturnType<typeof import('./engine-load.mjs').startEngine>} Engine */

const variants = [
  { name: 'as it is' },
  { name: 'no WebAssembly', define: { WebAssembly: 'undefined' } },
  { name: 'no digests', settings: 'zookeeper.digest.enabled=false' },
];
const requestsPerTurn = 500;
const turns = 2000;
const payload = new Uint8Array(100).fill(0x78);
const input = new Uint8Array(256 * requestsPerTurn);

/** @param {import('./run.mjs').BenchSettings} settings */
export function engine(settings) {
  raiseInliningBudget();
  return withDirectory(settings.data, async (directory) => {
    const engines = await Promise.all(
      variants.map((variant, i) => start(join(directory, `${i}`), variant)),
    );
    const rows = [
      ['getData', ...compare(engines, getTemplate('/bench/k'), 0)],
      ['setData', ...compare(engines, setTemplate('/bench/k', payload), 0)],
      ['create', ...compare(engines, createTemplate('/bench/n', payload), requestsPerTurn)],
    ];
    for (const one of engines) one.close();
    const title = `The engine alone: µs per request, ${requestsPerTurn} per turn, median of alternating turns`;
    printTable(title, ['', ...variants.map(({ name }) => name)], rows);
  });
}

/**
 * Each variant is a bundle like the server's, so that it is compiled separately.
 * @param {string} directory
 * @param {(typeof variants)[number]} variant
 */
async function start(directory, { define, settings = '' }) {
  const entryPoints = [fileURLToPath(new URL('engine-load.mjs', import.meta.url))];
  const { outputFiles } = await build({
    entryPoints,
    define: define ?? {},
    bundle: true,
    platform: 'node',
    format: 'esm',
    write: false,
  });
  const file = join(directory, 'engine.mjs');
  mkdirSync(directory);
  writeFileSync(file, keepConstants(outputFiles[0]?.text ?? ''));
  const bundle = /** @type {typeof import('./engine-load.mjs')} */ (
    await import(pathToFileURL(file).href)
  );
  const started = bundle.startEngine(directory, `fairServiceQuota=0\n${settings}`);
  input.set(connectFrame());
  started.run(input, connectFrame().length);
  started.run(input, createPathTemplate('/bench').copyTo(input, 0, 1));
  started.run(input, encodeTurn(createTemplate('/bench/k', payload), 0));
  return started;
}

/**
 * @param {Engine[]} engines
 * @param {import('@meerkat/cli').RequestTemplate} template
 * @param {number} step between the numbers in the first paths of two turns
 */
function compare(engines, template, step) {
  const timesMs = engines.map(() => /** @type {number[]} */ ([]));
  for (let turn = 0; turn < turns; turn++) {
    const end = encodeTurn(template, turn * step);
    for (const [index, one] of engines.entries()) {
      const startMs = performance.now();
      if (one.run(input, end) !== requestsPerTurn)
        throw new Error('Cannot measure: replies are missing');
      if (turn >= turns / 2) timesMs[index]?.push(performance.now() - startMs);
    }
  }
  return timesMs.map((times) => fixed((1000 * median(times)) / requestsPerTurn, 2));
}

/**
 * @param {import('@meerkat/cli').RequestTemplate} template
 * @param {number} first the number in the first path
 */
function encodeTurn(template, first) {
  let end = 0;
  for (let i = 0; i < requestsPerTurn; i++) {
    const at = end;
    end = template.copyTo(input, at, i + 1);
    template.setName(input, at, 0, first + i);
  }
  return end;
}
