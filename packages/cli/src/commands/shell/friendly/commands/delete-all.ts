import { counted } from '@meerkat/api/text';
import { deleteAllCommand, deleteSubtree } from '@meerkat/shell';
import { Written } from '@meerkat/subtree';
import { commandLine } from '../../../../base/command-line.ts';
import type { FriendlyCommand } from '../base/friendly-command.ts';
import { takeBackText, totalOf } from '../base/run-series.ts';

/** Says what it has deleted, also after a failure. It asks nothing, since scripts run it too. */
export const countingDeleteAllCommand: FriendlyCommand = {
  ...deleteAllCommand,
  async run(parsed, context) {
    const [, path = ''] = parsed.args;
    const { chroot } = context.client;
    const wholePath = [chroot, path].filter((part) => part !== '/').join('') || '/';
    const written = new Written();
    let isDone = false;
    try {
      const failure = await deleteSubtree(parsed, context, written, () => totalOf(context, path));
      if (failure !== null) throw failure;
      isDone = true;
    } finally {
      const history = commandLine(['history', '-r', wholePath], { only: 'delete' });
      // While the znode itself exists, its path does not stand for the deletion.
      const advice = isDone
        ? `To undo this: ${commandLine(['undo', wholePath])}`
        : written.isUnanswered
          ? `A further batch may be deleted too. To undo this, take its zxids from: ${history}`
          : takeBackText(context, written);
      if (written.editCount > 0)
        context.err(`Deleted ${counted(written.editCount, 'znode')}. ${advice}`);
    }
  },
};
