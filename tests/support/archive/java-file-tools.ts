import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runJava } from '../java-programs.ts';
import { runMeerkatOk } from '../meerkat.ts';
import { temporaryDirectory } from '../paths.ts';
import { javaZooKeeperVersion } from '../peers.ts';

/** A command of Meerkat, with arguments and input that Java's tool takes too. */
export type ToolRun = readonly [command: keyof typeof classes, args: string, input?: string];

/**
 * Runs Meerkat's file tools in `folder` and Java's in a copy, and expects the same output, except
 * for durations and the current time. Returns the copy.
 */
export async function assertSameAsJava(
  folder: string,
  runs: readonly ToolRun[],
  zone = 'UTC',
): Promise<string> {
  const copy = temporaryDirectory('java-tools');
  cpSync(folder, copy, { recursive: true });
  const env = { TZ: zone };
  const javaRuns = runs.map(([command, args, input = ''], i) =>
    [`output.${i}`, input, classes[command], ...args.split(' ')].join('\t'),
  );
  await runJava('FileTools', javaRuns, { cwd: copy, env, systemProperties });
  for (const [i, [command, args, input]] of runs.entries()) {
    const words = `${command} ${args}`.split(' ');
    const options = { cwd: folder, env, ...(input !== undefined && { input }) };
    const { stdout } = await runMeerkatOk(words, options);
    const printed = readFileSync(join(copy, `output.${i}`), 'utf8');
    // Meerkat keeps the spelling of ZooKeeper 3.8, which scripts may search for.
    const expected = printed.replaceAll('createTTL', 'createTtl');
    const isOlder = command === 'log' && /\b3\.[89]\.\d/.test(javaZooKeeperVersion());
    const [ours, theirs] = isOlder
      ? [withoutOperands(stdout), withoutOperands(withoutQuotes(expected))]
      : [stdout, expected];
    assert.deepEqual([words, comparable(ours)], [words, comparable(theirs)]);
  }
  return copy;
}

const classes = {
  log: 'persistence.TxnLogToolkit',
  snapshot: 'SnapshotFormatter',
  'snapshot compare': 'SnapshotComparer',
} as const;

const systemProperties = {
  'user.language': 'en',
  'user.country': 'US',
  'zookeeper.preAllocSize': 64,
};

/** Before 3.10, Java begins the path of a deletion with a quote. */
function withoutQuotes(text: string): string {
  return text.replace(/( zxid \w+ (?:delete|deleteContainer|check) )'/g, '$1');
}

/**
 * Before 3.10, Java prints the operations of a multi undecoded. Only their names can be compared.
 */
function withoutOperands(text: string): string {
  return text.replace(
    /(?<= zxid \w+ multi )[\s\S]*?(?=\n(?:.* session 0x\w+ cxid |EOF reached ))/g,
    (operations) => operations.match(/(?<=^|;)\w+:/g)?.join('') ?? '',
  );
}

/** Java 20 and later put a narrow space before AM and PM. */
function comparable(text: string): string[] {
  return text
    .replace(/"timestamp":\d+|\d+\.\d{6} seconds/g, '')
    .replaceAll('\u202f', ' ')
    .split('\n');
}
