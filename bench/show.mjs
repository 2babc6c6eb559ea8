// Time and memory of `meerkat show --at` for one znode in the files of a large tree.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { meerkatPath } from '../tests/dist/harness/paths.js';
import { createZnodes } from './large-tree.mjs';
import { withDirectory, withServer } from './servers.mjs';
import { median, printTable, targetResult, whole } from './table.mjs';

/**
 * Makes a process print the peak of its resident size, KiB. `maxRSS` would not do: on Linux, a new
 * process inherits that of its parent.
 */
const reportPeak = `data:text/javascript,${encodeURIComponent(`
  import { readFileSync } from 'node:fs';
  process.on('exit', () => {
    console.error(/VmHWM:\\s*([0-9]+)/.exec(readFileSync('/proc/self/status', 'latin1'))[1]);
  });
`)}`;

/** @param {import('./run.mjs').BenchSettings} settings */
export function show({ data, znodes, rounds }) {
  return withDirectory(data, async (dataDirectory) => {
    await withServer({ target: 'meerkat', dataDirectory }, (server) =>
      createZnodes(server, znodes),
    );
    const command = [
      'show',
      '/bench/d0000000000',
      '--at',
      '-0s',
      '--source',
      dataDirectory,
      '--store',
      '',
    ];
    const [timesMs, peaksMb] = /** @type {[number[], number[]]} */ ([[], []]);
    while (timesMs.length < rounds) {
      const startMs = performance.now();
      const { stderr } = await promisify(execFile)(process.execPath, [
        '--import',
        reportPeak,
        meerkatPath,
        ...command,
      ]);
      timesMs.push(performance.now() - startMs);
      peaksMb.push((Number(stderr) * 1024) / 1e6);
    }
    /** @type {(title: string, values: number[], target: number) => string[]} */
    const row = (title, values, target) => [
      title,
      whole(median(values)),
      whole(target),
      targetResult(median(values) <= target),
    ];
    printTable(
      `One of ${whole(znodes)} znodes at a time`,
      ['', 'median', 'target', ''],
      [row('time, ms', timesMs, 2000), row('peak of resident size, MB', peaksMb, 100)],
    );
  });
}
