import assert from 'node:assert/strict';
import { connect, type ZooKeeper } from '@meerkat/client';
import type { Ensemble } from './ensemble.ts';

/** Reads a tree as a client: a text with path, data and Stat for each znode. */
export async function treeOf(zk: ZooKeeper, path = '/'): Promise<string[]> {
  const lines: string[] = [];
  const visit = async (at: string): Promise<void> => {
    const { data, stat } = await zk.getData(at);
    const fields = [
      stat.czxid,
      stat.mzxid,
      stat.pzxid,
      stat.ctimeMs,
      // The times of the configuration znode are those of the member's start.
      at === '/zookeeper/config' ? 0 : stat.mtimeMs,
      stat.version,
      stat.cversion,
      stat.aversion,
      stat.ephemeralOwner,
    ];
    const text = data === null ? 'null' : Buffer.from(data).toString('latin1');
    lines.push(`${at} ${JSON.stringify(text)} ${fields.join(' ')}`);
    const children = await zk.getChildren(at);
    await Promise.all(
      children.sort().map((name) => visit(at === '/' ? `/${name}` : `${at}/${name}`)),
    );
  };
  await visit(path);
  return lines.sort();
}

/**
 * Checks that all running members have the same tree, and returns it. There must be no writes
 * meanwhile.
 *
 * @param except a path that is not compared
 */
export async function assertSameTrees(
  ensemble: Ensemble,
  except: string | null = null,
): Promise<readonly string[]> {
  let first: { readonly name: string; readonly tree: readonly string[] } | null = null;
  for (const member of ensemble.members) {
    if (!member.isRunning) continue;
    const zk = await connect(member.connectString, { sessionTimeoutMs: 10_000 });
    try {
      await zk.sync('/');
      const whole = await treeOf(zk);
      const tree = whole.filter((line) => except === null || !line.startsWith(`${except} `));
      if (first === null) first = { name: member.name, tree };
      const differences = differencesOf(tree, first.tree);
      const names: string = `${member.name} and ${first.name}`;
      assert.equal(differences.length, 0, `trees of ${names}:\n${differences.join('\n')}`);
    } finally {
      await zk.close();
    }
  }
  return first?.tree ?? [];
}

/** The first lines that only one of two trees has. */
function differencesOf(one: readonly string[], other: readonly string[]): readonly string[] {
  const ofOne = new Set(one);
  const ofOther = new Set(other);
  const added = one.filter((line) => !ofOther.has(line)).slice(0, 5);
  const missing = other.filter((line) => !ofOne.has(line)).slice(0, 5);
  return [...added.map((line) => `+ ${line}`), ...missing.map((line) => `- ${line}`)];
}
