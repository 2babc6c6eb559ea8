import { counted } from '@meerkat/api/text';
import { CliError, type CommandContext, checkPath, noOptions } from '@meerkat/shell';
import { type LiveTree, type Preview, planCopy, planMove } from '@meerkat/subtree';
import type { FriendlyCommand } from '../base/friendly-command.ts';
import { reportEphemerals } from '../base/read-subtree.ts';
import { runSeries, totalOf } from '../base/run-series.ts';

export const cpCommand: FriendlyCommand = {
  name: 'cp',
  summary: 'copy a znode, or with -r a subtree, to a new path',
  syntax: '[-r] path new-path',
  options: { options: [{ name: 'r', description: 'Copy the descendants too' }] },
  argsMin: 2,
  operands: ['path', 'path'],
  async run({ args: [, from = '', to = ''], options }, context) {
    const { numChildren } = await checkPaths(from, to, context);
    if (!options.has('r') && numChildren > 0)
      throw new CliError(`${from} has children. Copy them too with: cp -r`);
    const plan = (tree: LiveTree) => planCopy(tree, from, to);
    const series = { plan, total: await totalOf(context, from) };
    const words = { verb: 'copied', rest: `Or delete ${to}, and copy again.` };
    report('Copied', await runSeries(context, series, words), to, context);
  },
};

export const mvCommand: FriendlyCommand = {
  name: 'mv',
  summary: 'move a subtree to a new path, in one transaction',
  syntax: 'path new-path',
  options: noOptions,
  argsMin: 2,
  operands: ['path', 'path'],
  async run({ args: [, from = '', to = ''] }, context) {
    await checkPaths(from, to, context);
    const plan = (tree: LiveTree) => planMove(tree, from, to);
    report('Moved', await runSeries(context, { plan }, { verb: 'moved' }), to, context);
  },
};

/** Returns the Stat of the source. The plan checks the same, but as conflicts. */
async function checkPaths(from: string, to: string, { client }: CommandContext) {
  checkPath(from);
  checkPath(to);
  if ((await client.exists(to)) !== null)
    throw new CliError(`${to} exists already. Name the whole new path, or delete it first.`);
  return (await client.getData(from)).stat;
}

function report(verb: string, preview: Preview, to: string, context: CommandContext): void {
  context.err(`${verb} ${counted(preview.counts.create, 'znode')} to ${to}.`);
  reportEphemerals({ ephemerals: preview.noteCount('ephemeral') }, context);
  if (preview.noteCount('lowCounter') > 0)
    context.err('New sequential znodes there can get lower numbers than the existing ones.');
}
