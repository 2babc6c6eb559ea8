// Compares the operations per second of a standalone server with Java's.
import { withSideBySide } from '../shared/side-by-side.mjs';
import { targetsOf } from '../shared/targets.mjs';
import { measureWorkloads, printSpeeds } from './workloads.mjs';

/** @type {import('./workloads.mjs').Workload[]} */
const workloads = [
  { name: 'getData, one at a time', mix: 'get', target: 1.8 },
  { name: 'getData, 50 pipelined', mix: 'get', depth: 50, target: 12 },
  { name: 'setData, one at a time', mix: 'set', target: 2.5 },
  { name: 'setData, one client alone', mix: 'set', connections: 1 },
  { name: 'setData, 50 pipelined', mix: 'set', depth: 50, target: 8 },
  { name: 'setData of 1 KB, 50 pipelined', mix: 'set', depth: 50, bytes: 1024, target: 4 },
  { name: 'create, 20 pipelined', mix: 'create', depth: 20, target: 4 },
];

/** @param {import('../run.mjs').BenchSettings} settings */
export async function throughput(settings) {
  printSpeeds('A standalone server', settings, await measureThroughput(settings));
}

/** @param {import('../run.mjs').BenchSettings} settings */
export function measureThroughput(settings) {
  const variants = targetsOf(settings.only).map((target) => ({ target, heap: '4g' }));
  return withSideBySide(variants, settings, (compare) =>
    measureWorkloads(workloads, settings, compare),
  );
}
