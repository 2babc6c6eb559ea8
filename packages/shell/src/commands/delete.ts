import { ErrorCode, utf8Bytes } from '@meerkat/protocol';
import { CliError, type CodedError, describeError, isCodedError } from '../base/cli-error.ts';
import {
  type CommandContext,
  intOption,
  parseWhole,
  type ShellClient,
  type ShellCommand,
} from '../base/command.ts';
import type { ParsedCommandLine } from '../base/command-line.ts';
import { shellLimits } from '../base/limits.ts';
import { listSubtree } from '../base/subtree.ts';
import { checkPath } from '../base/znode-path.ts';

/** Number of transactions in flight while a subtree is deleted. */
const concurrentBatches = 10;

export const deleteCommand: ShellCommand = {
  name: 'delete',
  syntax: '[-v version] path',
  options: { options: [{ name: 'v', takesValue: true, description: 'version' }] },
  argsMin: 1,
  async run(parsed, { client, err }) {
    if (parsed.args.length > 2) {
      err(
        "'delete path [version]' has been deprecated. " +
          "Please use 'delete [-v version] path' instead.",
      );
    }
    const version = intOption(parsed, 'v', -1);
    const [, path = ''] = parsed.args;
    checkPath(path);
    await client.delete(path, { version });
  },
};

export const deleteAllCommand: ShellCommand = {
  name: 'deleteall',
  syntax: 'path [-b batch size]',
  options: { options: [{ name: 'b', takesValue: true, description: 'batch size' }] },
  argsMin: 1,
  async run(parsed, context) {
    const failure = await deleteSubtree(parsed, context);
    if (failure === null) return;
    const message = 'Failed to delete some node(s) in the subtree!';
    // As in zkCli, a znode that the server refuses to delete leaves the exit status at 0.
    if (failure.code !== ErrorCode.connectionLoss) return context.err(message);
    // A server answers a request that is too large by closing the connection.
    throw new CliError(
      `${message} ${describeError(failure)}. A batch may exceed jute.maxbuffer: try again with a smaller -b.`,
    );
  },
};

/**
 * Deletes the subtree of a `deleteall`. Returns the error of the first batch that fails.
 *
 * @param onDeleted gets the number of znodes of each deletion that succeeds
 */
export async function deleteSubtree(
  parsed: ParsedCommandLine,
  { client, signal }: CommandContext,
  onDeleted: (count: number) => void = () => {},
): Promise<CodedError | null> {
  const batchSize = parseWhole(parsed.options.get('b') ?? '1000');
  if (batchSize === undefined) throw new CliError('-b argument must be an int value');
  const [, path = ''] = parsed.args;
  checkPath(path);
  const tree = await listSubtree(client, path, signal);
  // Children first: a znode with children cannot be deleted.
  tree.reverse();
  if (batchSize > 0) return deleteInBatches(client, batchesOf(tree, batchSize), signal, onDeleted);
  for (const each of tree) {
    await client.delete(each, { signal });
    onDeleted(1);
  }
  return null;
}

/** Deletes znodes in concurrent transactions. Stops after the first failure and returns it. */
async function deleteInBatches(
  client: ShellClient,
  batches: Iterable<readonly string[]>,
  signal: AbortSignal,
  onDeleted: (count: number) => void,
): Promise<CodedError | null> {
  const failures: CodedError[] = [];
  const running = new Set<Promise<void>>();
  for (const paths of batches) {
    if (failures.length > 0) break;
    if (signal.aborted) {
      // The batches under way still count.
      await Promise.all(running);
      signal.throwIfAborted();
    }
    const operations = paths.map((path) => ({ op: 'delete' as const, path }));
    const batch: Promise<void> = client.multi(operations).then(
      () => {
        running.delete(batch);
        onDeleted(paths.length);
      },
      (error: unknown) => {
        running.delete(batch);
        if (!isCodedError(error)) throw error;
        failures.push(error);
      },
    );
    running.add(batch);
    if (running.size >= concurrentBatches) await Promise.race(running);
  }
  await Promise.all(running);
  return failures[0] ?? null;
}

/** Unlike in zkCli, long paths make a batch end before it has `countMax` of them. */
function* batchesOf(paths: readonly string[], countMax: number): Generator<string[]> {
  let batch: string[] = [];
  let batchBytes = 0;
  for (const path of paths) {
    const bytes = deleteFieldsBytes + utf8Bytes(path);
    const isFull =
      batch.length === countMax || batchBytes + bytes > shellLimits.deleteBatchBytesMax;
    if (isFull && batch.length > 0) {
      yield batch;
      batch = [];
      batchBytes = 0;
    }
    batch.push(path);
    batchBytes += bytes;
  }
  yield batch;
}

/** The header of an operation in a multi, the length of its path, and its version. */
const deleteFieldsBytes = 17;
