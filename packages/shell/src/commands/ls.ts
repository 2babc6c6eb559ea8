import { acceptOldWatch, missingArgument, type ShellCommand } from '../base/command.ts';
import { describeOptions } from '../base/command-line.ts';
import { formatList, formatStat } from '../base/java-text.ts';
import { listChildren, visitSubtree } from '../base/subtree.ts';
import { checkPath } from '../base/znode-path.ts';

export const lsCommand: ShellCommand = {
  name: 'ls',
  syntax: '[-s] [-w] [-R] path',
  options: {
    options: [
      { name: '?', description: 'help' },
      { name: 's', description: 'stat' },
      { name: 'w', description: 'watch' },
      { name: 'R', description: 'recurse' },
    ],
  },
  argsMin: 0,
  adjust: acceptOldWatch('ls [-w] path'),
  async run({ args, options }, { client, watcher, out, write, signal }) {
    if (options.has('?')) {
      write(`usage: ls [options] path\n${describeOptions(lsCommand.options)}`);
    }
    const [, path] = args;
    if (path === undefined) throw missingArgument(lsCommand);
    checkPath(path);
    const watch = options.has('w') ? { watch: watcher } : {};
    if (options.has('R')) {
      await visitSubtree(client, path, { ...watch, signal }, (paths) => out(paths.join('\n')));
    } else {
      const { names, stat } = await listChildren(client, path, watch);
      out(formatList(names));
      if (options.has('s')) write(formatStat(stat));
    }
  },
};
