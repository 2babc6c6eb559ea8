import { checkPath, formatHexDump, formatStat, getCommand } from '@meerkat/shell';
import { formatText, textOf } from '../base/data-text.ts';
import type { FriendlyCommand } from '../base/friendly-command.ts';

export const formattedGetCommand: FriendlyCommand = {
  ...getCommand,
  async run(parsed, context) {
    const { args, options } = parsed;
    if (options.has('b') || options.has('x')) return getCommand.run(parsed, context);
    const { client, watcher, display, show, out, write } = context;
    const [, path = ''] = args;
    checkPath(path);
    const { data, stat } = await client.getData(path, options.has('w') ? { watch: watcher } : {});
    const text = textOf(data);
    if (data === null || text === '') show([display.style('dim', '(no data)')]);
    else if (text === undefined) out(formatHexDump(data));
    else show([formatText(text.replaceAll('\r\n', '\n'), display.style)]);
    if (options.has('s')) write(formatStat(stat));
  },
};
