import { asUnread } from '../base/client-tree.ts';
import type { FriendlyCommand } from '../base/friendly-command.ts';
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
    for await (const { path, name, stat } of walkSubtree(context, root)) {
      if (!matches(name, options.get('name') ?? '*')) continue;
      if (options.has('e') && !stat?.ephemeralOwner) continue;
      if (text !== undefined) {
        const reply = await context.client.getData(path).catch(asUnread);
        if (typeof reply === 'string' || !Buffer.from(reply.data ?? []).includes(text)) continue;
      }
      context.out(path);
      isFound = true;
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
