import { errorOf } from '@meerkat/client/browser';
import { ErrorCode } from '@meerkat/protocol';
import {
  checkSeries,
  type LiveTree,
  planDeletion,
  RefusedPartError,
  Written,
} from '@meerkat/subtree';
import { CliError, type CodedError, describeError, isCodedError } from '../base/cli-error.ts';
import { type CommandContext, intOption, parseWhole, type ShellCommand } from '../base/command.ts';
import type { ParsedCommandLine } from '../base/command-line.ts';
import { liveTreeOf } from '../base/subtree.ts';
import { checkPath } from '../base/znode-path.ts';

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
 * Deletes the subtree of a `deleteall`, whatever has become of its znodes since they were listed.
 * Like zkCli, it throws the errors of the listing, and returns that of a batch.
 *
 * @param count returns the number of znodes, for the progress
 */
export async function deleteSubtree(
  parsed: ParsedCommandLine,
  context: CommandContext,
  written: Written = new Written('delete'),
  count?: () => Promise<number | undefined>,
): Promise<CodedError | null> {
  const batchSize = parseWhole(parsed.options.get('b') ?? '1000');
  if (batchSize === undefined) throw new CliError('-b argument must be an int value');
  const [, path = ''] = parsed.args;
  checkPath(path);
  const options = { isUnconditional: true, partWritesMax: Math.max(1, batchSize) };
  const series = {
    plan: (tree: LiveTree) => planDeletion(tree, path, options),
    total: await count?.(),
  };
  const { preview, apply } = await checkSeries(liveTreeOf(context), series, false);
  const [conflict] = preview.conflicts;
  const failure = conflict
    ? errorOf(conflict.code ?? ErrorCode.badArguments, { action: 'delete', path: conflict.path })
    : await apply(written).then(() => null, batchError);
  const isOfListing = conflict?.name === 'unreadable' || conflict?.code === ErrorCode.noNode;
  if (failure !== null && (isOfListing || batchSize <= 0)) throw failure;
  return failure;
}

function batchError(error: unknown): CodedError {
  if (error instanceof RefusedPartError)
    return errorOf(error.code, { action: 'delete', path: error.path });
  if (isCodedError(error)) return error;
  throw error;
}
