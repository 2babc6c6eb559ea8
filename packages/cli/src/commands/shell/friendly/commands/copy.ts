import { counted } from '@meerkat/api/text';
import { CliError, type CommandContext, checkPath } from '@meerkat/shell';
import { type LiveTree, type Preview, planCopy, planMove, Written } from '@meerkat/subtree';
import type { FriendlyCommand } from '../base/friendly-command.ts';
import { reportEphemerals } from '../base/read-subtree.ts';
import { runSeries, totalOf } from '../base/run-series.ts';
import { messageOf, messageOption, undoOffer } from '../base/undo-offer.ts';

export const cpCommand: FriendlyCommand = {
  name: 'cp',
  summary: 'copy a znode, or with -r a subtree, to a new path',
  syntax: '[-r] [-accept] [-m message] path new-path',
  options: {
    options: [
      { name: 'r', description: 'Copy the descendants too' },
      { name: 'accept', description: 'Succeed although the source changes meanwhile' },
      messageOption,
    ],
  },
  argsMin: 2,
  operands: ['path', 'path'],
  async run({ args: [, from = '', to = ''], options }, context) {
    const { numChildren } = await checkPaths(from, to, context);
    if (!options.has('r') && numChildren > 0)
      throw new CliError(`${from} has children. Copy them too with: cp -r`);
    const plan = (tree: LiveTree) => planCopy(tree, from, to);
    const series = {
      plan,
      acceptsChanges: options.has('accept'),
      total: await totalOf(context, from),
    };
    const words = { verb: 'copied', rest: `Or delete ${to}, and copy again.` };
    const written = new Written('copy', messageOf({ options }));
    report('Copied', await runSeries(context, series, written, words), to, context);
    context.err(await undoOffer(context, written));
  },
};

export const mvCommand: FriendlyCommand = {
  name: 'mv',
  summary: 'move a subtree to a new path, in one transaction',
  syntax: '[-m message] path new-path',
  options: { options: [messageOption] },
  argsMin: 2,
  operands: ['path', 'path'],
  async run({ args: [, from = '', to = ''], options }, context) {
    await checkPaths(from, to, context);
    const plan = (tree: LiveTree) => planMove(tree, from, to);
    const written = new Written('move', messageOf({ options }));
    report('Moved', await runSeries(context, { plan }, written, { verb: 'moved' }), to, context);
    context.err(await undoOffer(context, written));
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
}
