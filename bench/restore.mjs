// Measures a restore and a drill from a folder store, with a snapshot of a large tree and as many
// transactions after it as the tree has znodes.
import { join } from 'node:path';
import { setTemplate } from '@meerkat/cli';
import { createZnodes, withSession } from './large-tree.mjs';
import { runCommand, startServer, withDirectory } from './servers.mjs';
import { printTable, targetResult, whole } from './table.mjs';

/** @import { ServerProcess } from '../tests/dist/harness/server-process.js' */

const targetSeconds = 30;

/** @param {import('./run.mjs').BenchSettings} settings */
export function restore({ data, znodes }) {
  return withDirectory(data, async (directory) => {
    const [dataDirectory, store] = [join(directory, 'data'), join(directory, 'store')];
    const config = { snapCount: 1e9 };
    const server = await startServer({ target: 'meerkat', dataDirectory, config });
    const file = server.configPath;
    try {
      await createZnodes(server, znodes);
      await runCommand('backup', 'now', file, '--store', store);
      await runCommand('drill', '--source', store);
      await changeZnodes(server, znodes);
      await runCommand('backup', 'now', file, '--store', store);
    } finally {
      await server.stop();
    }
    const drilled = await runCommand('drill', '--source', store, '--no-save');
    const restored = await runCommand(
      'restore',
      file,
      '--source',
      store,
      '--at',
      'latest',
      '--skip-ahead',
      '1000',
      '--apply',
    );
    printTable(
      `${whole(znodes)} znodes of 100 bytes, and as many transactions`,
      ['', 'measured', 'target', ''],
      [
        [
          'restore, all numbers raised',
          `${(restored.elapsedMs / 1000).toFixed(1)} s`,
          `${targetSeconds} s`,
          targetResult(restored.elapsedMs <= 1000 * targetSeconds),
        ],
        ['drill, without saving', `${(drilled.elapsedMs / 1000).toFixed(1)} s`, '', ''],
      ],
    );
  });
}

/**
 * Sets the data of each leaf that `createZnodes` has made.
 * @param {ServerProcess} server
 * @param {number} count
 */
function changeZnodes(server, count) {
  return withSession(server, async (send) => {
    for (let parent = 0; parent < count / 1001; parent++) {
      const prefix = `/bench/d${String(parent).padStart(10, '0')}/k`;
      await send(setTemplate(prefix, new Uint8Array(100)), 1000);
    }
  });
}
