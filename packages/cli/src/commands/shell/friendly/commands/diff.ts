import { counted } from '@meerkat/api/text';
import type { ExportedZnode } from '@meerkat/api/transfer';
import { joinPaths } from '@meerkat/protocol';
import { CliError, UsageError } from '@meerkat/shell';
import { printable } from '../../../../base/terminal/printable.ts';
import type { Style } from '../../../../base/terminal/style.ts';
import { diffLines } from '../base/diff-lines.ts';
import type { FriendlyCommand } from '../base/friendly-command.ts';
import { loadSubtree, reportEphemerals } from '../base/load-subtree.ts';
import { readExportFile } from './transfer.ts';

export const diffCommand: FriendlyCommand = {
  name: 'diff',
  summary: 'compare a subtree with another one, or with an export',
  syntax: 'path (other-path | -file export)',
  options: { options: [{ name: 'file', takesValue: true, description: 'A file of export' }] },
  argsMin: 1,
  operands: ['path', 'path'],
  async run({ args: [, root = '', other], options }, context) {
    const file = options.get('file');
    const otherName = file ?? other;
    if (otherName === undefined) throw new UsageError('An argument is missing');
    const load = async (path: string): Promise<readonly ExportedZnode[]> => {
      const subtree = await loadSubtree(context, path);
      reportEphemerals(subtree, context);
      return subtree.znodes;
    };
    const left = byPath(await load(root));
    const right = byPath(await (file === undefined ? load(otherName) : readExportFile(file)));
    const { style } = context.display;
    let count = 0;
    for (const path of [...new Set([...left.keys(), ...right.keys()])].sort()) {
      const [a, b] = [left.get(path), right.get(path)];
      const lines =
        a && b
          ? compare(joinPaths(root, path), a, b, style)
          : [style(a ? 'red' : 'green', printable(`Only in ${a ? root : otherName}: ${path}`))];
      if (lines.length === 0) continue;
      context.show(lines);
      count++;
    }
    if (count > 0) throw new CliError(`Differences in ${counted(count, 'znode')}.`);
    context.err(`No differences in ${counted(left.size, 'znode')}.`);
  },
};

function byPath(znodes: readonly ExportedZnode[]): Map<string, ExportedZnode> {
  return new Map(znodes.map((znode) => [znode.path, znode]));
}

function compare(path: string, a: ExportedZnode, b: ExportedZnode, style: Style): string[] {
  const lines = diffLines(a.data, b.data, style);
  const [aclA, aclB] = [aclText(a), aclText(b)];
  if (aclA !== aclB) lines.push(style('red', `-ACL ${aclA}`), style('green', `+ACL ${aclB}`));
  return lines.length === 0 ? [] : [style('bold', printable(path)), ...lines];
}

function aclText({ acl }: ExportedZnode): string {
  const entries = acl.map(({ scheme, id, permissions }) => `${scheme}:${id}:${permissions}`);
  return printable(entries.sort().join(','));
}
