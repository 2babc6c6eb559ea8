import { counted } from '@meerkat/api/text';
import { deleteAllCommand, deleteSubtree } from '@meerkat/shell';
import { commandLine } from '../../../../base/command-line.ts';
import type { FriendlyCommand } from '../base/friendly-command.ts';

/** Says what it has deleted, also after a failure. It asks nothing, since scripts run it too. */
export const countingDeleteAllCommand: FriendlyCommand = {
  ...deleteAllCommand,
  async run(parsed, context) {
    const [, path = ''] = parsed.args;
    const { chroot } = context.client;
    const wholePath = [chroot, path].filter((part) => part !== '/').join('') || '/';
    let deleted = 0;
    // While the znode itself exists, its path does not stand for the deletion.
    let advice = `To undo this, take its zxids from: ${commandLine(['history', '-r', wholePath], { only: 'delete' })}`;
    try {
      const failure = await deleteSubtree(parsed, context, (count) => {
        deleted += count;
      });
      if (failure !== null) throw failure;
      advice = `To undo this: ${commandLine(['undo', wholePath])}`;
    } finally {
      if (deleted > 0) context.err(`Deleted ${counted(deleted, 'znode')}. ${advice}`);
    }
  },
};
