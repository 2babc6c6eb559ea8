// Writes figures into the pages. These are written by hand, except for the blocks between
// `<!--name-->` and `<!--/name-->`.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus, totalmem } from 'node:os';
import { join } from 'node:path';
import { zooKeeperClassPath } from '../../tests/support/peers.ts';
import { root } from '../../tools/shared/set-up.mjs';

/** A smaller advantage is within the noise of a shared machine. */
export const clearFactor = 1.2;

/**
 * @param {string} path of a page in the repository
 * @param {Record<string, string>} texts the new content of its blocks, by name
 * @throws when the page lacks one of the blocks
 */
export function writeBlocks(path, texts) {
  let page = readFileSync(join(root, path), 'utf8');
  for (const [name, text] of Object.entries(texts)) {
    const block = new RegExp(`(?<=<!--${name}-->\n).*(?=<!--/${name}-->)`, 's');
    if (!block.test(page)) {
      throw new Error(`Cannot write the report: ${path} lacks <!--${name}--> or its end`);
    }
    page = page.replace(block, () => `\n${text}\n\n`);
  }
  writeFileSync(join(root, path), page);
  console.log(`Wrote ${path}`);
}

export function describeMachine() {
  const versionOf = (/** @type {string[]} */ ...args) =>
    /\d+(\.\d+)+/.exec(spawnSync('java', args, { encoding: 'utf8' }).output.join())?.[0];
  const zooKeeper = versionOf('-cp', zooKeeperClassPath, 'org.apache.zookeeper.Version');
  return (
    `${availableParallelism()} cores (${cpus()[0]?.model}), ${Math.round(totalmem() / 2 ** 30)} GB, ` +
    `Node.js ${process.versions.node}, ZooKeeper ${zooKeeper} on Java ${versionOf('-version')}`
  );
}
