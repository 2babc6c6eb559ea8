import { counted } from '@meerkat/api/text';
import { deleteAllCommand, deleteSubtree } from '@meerkat/shell';
import { Written } from '@meerkat/subtree';
import type { FriendlyCommand } from '../base/friendly-command.ts';
import { totalOf } from '../base/run-series.ts';
import { messageOf, messageOption, undoOffer } from '../base/undo-offer.ts';

/** Says what it has deleted, also after a failure. It asks nothing, since scripts run it too. */
export const countingDeleteAllCommand: FriendlyCommand = {
  ...deleteAllCommand,
  syntax: 'path [-b batch size] [-m message]',
  options: { options: [...deleteAllCommand.options.options, messageOption] },
  async run(parsed, context) {
    const [, path = ''] = parsed.args;
    const written = new Written('delete', messageOf(parsed));
    try {
      const failure = await deleteSubtree(parsed, context, written, () => totalOf(context, path));
      if (failure !== null) throw failure;
    } finally {
      const offer = await undoOffer(context, written);
      if (offer !== '') context.err(`Deleted ${counted(written.editCount, 'znode')}. ${offer}`);
    }
  },
};
