import assert from 'node:assert/strict';
import { cpSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { endOfRecords, newestLog } from '../../support/log-files.ts';
import { makeTreeAndKill } from '../../support/make-tree.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { defaultTarget, ServerProcess, type Target } from '../../support/server-process.ts';
import { dumpTree } from '../../support/tree-dump.ts';
import { dumpOverTheWire, shownOverTheWire, superUserProperties } from '../../support/wire-dump.ts';

/*
 * Starts a Java server and the server under test alternately on the same data directory. Each must
 * have exactly the tree that ZooKeeper's own classes read from the files. Then it changes the tree
 * and is killed.
 */

interface Handover {
  readonly name: string;
  /** The configuration of both servers. */
  readonly systemProperties?: Readonly<Record<string, string | number>>;
  /** Number of bytes cut off the newest log before each handover. */
  readonly tornBytes?: number;
}

const handovers: readonly Handover[] = [
  { name: 'as it comes' },
  { name: 'with the last record torn', tornBytes: 11 },
  { name: 'without digests', systemProperties: { 'zookeeper.digest.enabled': 'false' } },
  {
    name: 'with gzip snapshots',
    systemProperties: { 'zookeeper.snapshot.compression.method': 'gz' },
  },
  {
    name: 'with snappy snapshots',
    systemProperties: { 'zookeeper.snapshot.compression.method': 'snappy' },
  },
  { name: 'with snapshots taken under way', systemProperties: { 'zookeeper.snapCount': 20 } },
];

for (const handover of handovers) {
  peerTest(
    `Java and Meerkat use the same data directory alternately, ${handover.name}`,
    ['java', 'javac', 'zookeeper.jar'],
    (context) => handOver(context, handover),
  );
}

async function handOver(context: TestContext, handover: Handover): Promise<void> {
  const directory = temporaryDirectory('handover');
  const systemProperties = {
    'zookeeper.extendedTypesEnabled': 'true',
    // No files are purged during the test.
    'znode.container.checkIntervalMs': 3_600_000,
    ...superUserProperties,
    ...handover.systemProperties,
  };
  const turns: readonly Target[] = ['java', defaultTarget, 'java', defaultTarget];
  let nodeCount = 0;
  for (const [turn, target] of turns.entries()) {
    const isFuzzyByJava = turns[turn - 1] === 'java' && 'zookeeper.snapCount' in systemProperties;
    const before =
      turn === 0 ? undefined : await dumpFiles(directory, systemProperties, isFuzzyByJava);
    const server = await ServerProcess.start({ target, directory, systemProperties });
    try {
      if (before !== undefined) {
        assertSameLines(
          await dumpOverTheWire(server.port),
          shownOverTheWire(before),
          `${target} shows`,
        );
        await server.stop();
        const after = await dumpFiles(directory, systemProperties);
        assertSameLines(withoutZxid(after), withoutZxid(before), `the files after ${target} hold`);
        // The session that read the tree was created and closed.
        assert.equal(zxidOf(after), zxidOf(before) + 2);
        nodeCount = shownOverTheWire(after).length;
        await server.restart();
      }
      await makeTreeAndKill(server, `turn-${turn}`);
    } catch (error) {
      throw new Error(`turn ${turn}: ${String(error)}\n${server.logTail()}`, { cause: error });
    } finally {
      await server.kill();
    }
    if (handover.tornBytes !== undefined) tearNewestLog(server, handover.tornBytes, target);
  }
  context.diagnostic(`${turns.join(' -> ')}: ${nodeCount} nodes and sessions compared in the end`);
}

/** The content of a copy of the directory as read by ZooKeeper's classes. */
async function dumpFiles(
  directory: string,
  systemProperties: Readonly<Record<string, string | number>>,
  isFuzzyByJava = false,
): Promise<string> {
  const copy = temporaryDirectory('dump');
  // The socket of the directory lock cannot be copied.
  const files = 'version-2';
  cpSync(join(directory, 'data', files), join(copy, files), { recursive: true });
  const dump = await dumpTree(copy, { systemProperties });
  // A snapshot of Java can have a part of the transaction after its digest. Java then reports a
  // mismatch at that zxid, once or twice, and the digests of the later transactions are equal.
  const first = /^(digest mismatch at (\w+)\n)\1?/.exec(dump);
  const isOfSnapshot = isFuzzyByJava && Number.parseInt(first?.[2] ?? '', 16) < zxidOf(dump);
  const content = isOfSnapshot ? dump.slice(first?.[0].length) : dump;
  assert.doesNotMatch(content, /^digest mismatch/m);
  return content;
}

/** Takes the end of the last record, as a power failure does. A log of Meerkat keeps its size. */
function tearNewestLog(server: ServerProcess, byteCount: number, writer: Target): void {
  const path = newestLog(join(server.dataDirectory, 'version-2'));
  const { size } = statSync(path);
  truncateSync(path, endOfRecords(path) - byteCount);
  if (writer !== 'java') truncateSync(path, size);
}

function withoutZxid(dump: string): string[] {
  return dump.split('\n').filter((line) => !line.startsWith('zxid '));
}

function zxidOf(dump: string): number {
  return Number.parseInt(/^zxid (\w+)$/m.exec(dump)?.[1] ?? '', 16);
}

/** Compares line by line, so that an error message shows only the nodes that differ. */
function assertSameLines(
  actual: readonly string[],
  expected: readonly string[],
  what: string,
): void {
  const missing = expected.filter((line) => !actual.includes(line));
  const surplus = actual.filter((line) => !expected.includes(line));
  const show = (lines: readonly string[]): string => lines.slice(0, 10).join('\n').slice(0, 4_000);
  assert.ok(
    missing.length === 0 && surplus.length === 0 && actual.length === expected.length,
    `${what} another tree\nexpected, not found:\n${show(missing)}\nfound, not expected:\n${show(surplus)}`,
  );
}
