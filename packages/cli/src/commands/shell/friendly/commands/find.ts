import type { ReadZnode } from '@meerkat/client/walk';
import { checkPath } from '@meerkat/shell';
import { observePhase } from '@meerkat/subtree';
import type { FriendlyCommand } from '../base/friendly-command.ts';
import { totalOf } from '../base/run-series.ts';
import { walkSubtree } from '../base/walk-subtree.ts';

export const findCommand: FriendlyCommand = {
  name: 'find',
  summary: 'search a subtree by name or data',
  syntax: '[path] [-name pattern] [-data text] [-e]',
  options: {
    options: [
      { name: 'name', takesValue: true, description: 'The whole name; * stands for any text' },
      { name: 'data', takesValue: true, description: 'A text that the data contains' },
      { name: 'e', description: 'Only ephemeral znodes' },
    ],
  },
  argsMin: 0,
  operands: ['path'],
  async run({ args, options }, context) {
    const [, root = context.workingPath.current] = args;
    const text = options.get('data');
    let isFound = false;
    checkPath(root);
    const phase = { name: 'Searching', unit: 'znode', total: await totalOf(context, root) };
    const advance = observePhase(context.platform.progress?.(), phase);
    for await (const visits of walkSubtree(context, root, { withData: text !== undefined })) {
      const found = visits.filter(({ name, znode }) => {
        const { stat, data } = znode === 'unreadable' ? ({} as Partial<ReadZnode>) : znode;
        if (!matches(name, options.get('name') ?? '*')) return false;
        if (options.has('e') && !stat?.ephemeralOwner) return false;
        return text === undefined || (data !== undefined && Buffer.from(data ?? []).includes(text));
      });
      if (found.length > 0) context.out(found.map(({ path }) => path).join('\n'));
      isFound ||= found.length > 0;
      advance(visits.length);
    }
    if (!isFound) context.err(`No znode in ${root} matches.`);
  },
};

/** Matches without backtracking, so that a long name cannot block the shell. */
function matches(name: string, pattern: string): boolean {
  const [first = '', ...parts] = pattern.split('*');
  const last = parts.pop();
  if (last === undefined) return name === pattern;
  let end = first.length;
  for (const part of parts) {
    const start = name.indexOf(part, end);
    if (start === -1) return false;
    end = start + part.length;
  }
  return name.startsWith(first) && name.slice(end).endsWith(last);
}
