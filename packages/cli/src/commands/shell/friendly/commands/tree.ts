import { counted } from '@meerkat/api/text';
import type { Stat } from '@meerkat/client';
import { intOption } from '@meerkat/shell';
import { printable } from '../../../../base/terminal/printable.ts';
import type { FriendlyCommand } from '../base/friendly-command.ts';
import { walkSubtree } from '../base/walk-subtree.ts';

export const treeCommand: FriendlyCommand = {
  name: 'tree',
  summary: 'draw a subtree',
  syntax: '[-L levels] [path]',
  options: { options: [{ name: 'L', takesValue: true, description: 'Number of levels to show' }] },
  argsMin: 0,
  operands: ['path'],
  async run(parsed, context) {
    const [, root = context.workingPath.current] = parsed.args;
    const depthMax = intOption(parsed, 'L', Number.POSITIVE_INFINITY);
    const { style } = context.display;
    const margins: string[] = [];
    let count = 0;
    for await (const visits of walkSubtree(context, root, { depthMax })) {
      const lines = visits.map(({ name, depth, isLastChild, znode }) => {
        const branch = margins.slice(1, depth).join('') + (isLastChild ? '└── ' : '├── ');
        margins[depth] = isLastChild ? '    ' : '│   ';
        const label = depth === 0 ? printable(root) : style('dim', branch) + printable(name);
        const notes = notesOf(znode === 'unreadable' ? null : znode.stat, depth >= depthMax).join(
          ', ',
        );
        return notes === '' ? label : `${label}  ${style('dim', notes)}`;
      });
      context.show(lines);
      count += lines.length;
    }
    context.out(counted(count, 'znode'));
  },
};

function notesOf(stat: Stat | null, hidesChildren: boolean): string[] {
  if (stat === null) return ['no permission'];
  return [
    stat.dataLength > 0 && counted(stat.dataLength, 'byte'),
    stat.ephemeralOwner !== 0n && 'ephemeral',
    hidesChildren && stat.numChildren > 0 && counted(stat.numChildren, 'child znode'),
  ].filter((note) => note !== false);
}
