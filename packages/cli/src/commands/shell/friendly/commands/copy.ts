import { counted } from '@meerkat/api/text';
import { isReserved, type TreeSource, type TreeTarget } from '@meerkat/api/transfer';
import { BadArgumentsError, ErrorCode, type MultiOperation, ZooKeeperError } from '@meerkat/client';
import { isInSubtree } from '@meerkat/protocol';
import { CliError, type CommandContext, checkPath, noOptions } from '@meerkat/shell';
import { clientTree, operationOf } from '../base/client-tree.ts';
import type { FriendlyCommand } from '../base/friendly-command.ts';
import { loadSubtree, reportEphemerals, type Subtree } from '../base/load-subtree.ts';
import { shellLine } from '../base/shell-line.ts';
import { storeSubtree, writeFailureText } from '../base/store-subtree.ts';

export const cpCommand: FriendlyCommand = {
  name: 'cp',
  summary: 'copy a znode, or with -r a subtree, to a new path',
  syntax: '[-r] path new-path',
  options: { options: [{ name: 'r', description: 'Copy the descendants too' }] },
  argsMin: 2,
  operands: ['path', 'path'],
  async run({ args: [, from = '', to = ''], options }, context) {
    await checkPaths(from, to, context);
    if (!options.has('r') && (await context.client.exists(from))?.numChildren) {
      throw new CliError(`${from} has children. Copy them too with: cp -r`);
    }
    const subtree = await loadSubtree(context, from);
    await storeSubtree(clientTree(context), to, subtree.znodes);
    report('Copied', subtree, to, context);
  },
};

/**
 * Moves in one transaction. It deletes each znode with the version that was read, so it fails as a
 * whole if another client has changed data or added a child.
 */
export const mvCommand: FriendlyCommand = {
  name: 'mv',
  summary: 'move a subtree to a new path, in one transaction',
  syntax: 'path new-path',
  options: noOptions,
  argsMin: 2,
  operands: ['path', 'path'],
  async run({ args: [, from = '', to = ''] }, context) {
    await checkPaths(from, to, context);
    if (isInSubtree(to, from)) throw new CliError(`Cannot move ${from} into itself.`);
    if (isReserved(from)) throw new CliError(`Cannot move ${from}: it belongs to the server.`);
    const { source, target, operations } = recordMove(clientTree(context));
    const subtree = await loadSubtree(context, from, source);
    if (subtree.counts.ephemerals > 0) {
      throw new CliError(
        `Cannot move ${from}: ephemeral znodes belong to their sessions. See them with: ${shellLine('find -e', from)}`,
      );
    }
    const { unchanged } = await storeSubtree(target, to, subtree.znodes);
    if (unchanged > 0) throw new CliError(concurrentChangeText(to));
    context.signal.throwIfAborted();
    await context.client.multi(operations()).catch((error: unknown) => {
      throw new CliError(moveFailureText(error));
    });
    report('Moved', subtree, to, context);
  },
};

/** Wraps a tree so that a copy writes nothing, and results in the operations of a move. */
function recordMove(tree: TreeSource) {
  const creates: MultiOperation[] = [];
  const deletes: MultiOperation[] = [];
  const source: TreeSource = {
    ...tree,
    async read(paths) {
      const znodes = await tree.read(paths);
      for (const [at, path] of paths.entries()) {
        const znode = znodes[at];
        if (typeof znode === 'object') deletes.push({ op: 'delete', path, version: znode.version });
      }
      return znodes;
    },
  };
  const target: TreeTarget = {
    ...tree,
    write: async (writes) => void creates.push(...writes.map(operationOf)),
  };
  return { source, target, operations: () => [...creates, ...deletes.toReversed()] };
}

function moveFailureText(error: unknown): string {
  if (!(error instanceof ZooKeeperError) || error.mayHaveHappened) return writeFailureText(error);
  if (error instanceof BadArgumentsError) {
    return 'Nothing was moved: the subtree is too large for one transaction. Stop its writers, then use cp -r, diff and deleteall.';
  }
  return conflictCodes.has(error.code)
    ? concurrentChangeText(error.path)
    : `Nothing was moved. ${writeFailureText(error)}`;
}

function concurrentChangeText(path: string | null): string {
  return `Nothing was moved: another client has just changed ${path}. Try again.`;
}

async function checkPaths(from: string, to: string, { client }: CommandContext): Promise<void> {
  checkPath(from);
  checkPath(to);
  if ((await client.exists(to)) !== null) {
    throw new CliError(`${to} exists already. Name the whole new path, or delete it first.`);
  }
}

function report(verb: string, subtree: Subtree, to: string, context: CommandContext): void {
  context.err(`${verb} ${counted(subtree.znodes.length, 'znode')} to ${to}.`);
  reportEphemerals(subtree, context);
  if (subtree.znodes.some(({ path }) => /\d{10}$/.test(path))) {
    context.err('New sequential znodes there can get lower numbers than the existing ones.');
  }
}

const conflictCodes = new Set<number>([
  ErrorCode.badVersion,
  ErrorCode.notEmpty,
  ErrorCode.noNode,
  ErrorCode.nodeExists,
]);
