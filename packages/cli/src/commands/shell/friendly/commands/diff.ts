import { counted } from '@meerkat/api/text';
import { formatAcl, joinPaths } from '@meerkat/protocol';
import { CliError, UsageError } from '@meerkat/shell';
import { type ExportedZnode, noCounts, parseExport, readTree } from '@meerkat/subtree';
import { printable } from '../../../../base/terminal/printable.ts';
import type { Style } from '../../../../base/terminal/style.ts';
import { diffLines } from '../base/diff-lines.ts';
import type { FriendlyCommand } from '../base/friendly-command.ts';
import { readSubtree, reportEphemerals } from '../base/read-subtree.ts';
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
    const [leftCounts, rightCounts] = [noCounts(), noCounts()];
    const left = znodesOf(readSubtree(context, root, { counts: leftCounts }, readTree));
    const right = znodesOf(
      file === undefined
        ? readSubtree(context, otherName, { counts: rightCounts }, readTree)
        : [[...parseExport(await readExportFile(file))].sort(inOrderOfWalks)],
    );
    const { style } = context.display;
    let count = 0;
    for await (const [a, b] of pairsOf(left, right)) {
      const { path } = (a ?? b) as ExportedZnode;
      const lines =
        a && b
          ? compare(joinPaths(root, path), a, b, style)
          : [style(a ? 'red' : 'green', printable(`Only in ${a ? root : otherName}: ${path}`))];
      if (lines.length === 0) continue;
      context.show(lines);
      count++;
    }
    for (const counts of [leftCounts, rightCounts]) reportEphemerals(counts, context);
    if (count > 0) throw new CliError(`Differences in ${counted(count, 'znode')}.`);
    context.err(`No differences in ${counted(leftCounts.znodes, 'znode')}.`);
  },
};

type Znodes = AsyncIterator<ExportedZnode, undefined>;

async function* znodesOf(batches: AsyncIterable<ExportedZnode[]> | ExportedZnode[][]): Znodes {
  for await (const batch of batches) yield* batch;
  return undefined;
}

/** Yields the znodes of two walks by path. One that the other walk lacks has no partner. */
async function* pairsOf(
  left: Znodes,
  right: Znodes,
): AsyncGenerator<(ExportedZnode | undefined)[]> {
  let [a, b] = [(await left.next()).value, (await right.next()).value];
  while (a !== undefined || b !== undefined) {
    const order = a === undefined ? 1 : b === undefined ? -1 : inOrderOfWalks(a, b);
    yield [order <= 0 ? a : undefined, order >= 0 ? b : undefined];
    if (order <= 0) a = (await left.next()).value;
    if (order >= 0) b = (await right.next()).value;
  }
}

/** A subtree comes before the next sibling of its root. */
function inOrderOfWalks({ path: a }: ExportedZnode, { path: b }: ExportedZnode): number {
  return a === b ? 0 : a.replaceAll('/', '\0') < b.replaceAll('/', '\0') ? -1 : 1;
}

function compare(path: string, a: ExportedZnode, b: ExportedZnode, style: Style): string[] {
  const lines = diffLines(a.data, b.data, style);
  const [aclA, aclB] = [aclText(a), aclText(b)];
  if (aclA !== aclB) lines.push(style('red', `-ACL ${aclA}`), style('green', `+ACL ${aclB}`));
  return lines.length === 0 ? [] : [style('bold', printable(path)), ...lines];
}

function aclText({ acl }: ExportedZnode): string {
  return printable(acl.map(formatAcl).sort().join(','));
}
