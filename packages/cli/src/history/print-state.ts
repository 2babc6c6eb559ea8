import { readableData } from '@meerkat/api/text';
import {
  ArchiveError,
  blame,
  linesOf,
  type PastZnode,
  type Point,
  pointBefore,
  resolvePoint,
  type Source,
  subtreeAt,
  valueText,
} from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { printJson } from '../base/run-operation.ts';
import { stampText, timeText } from '../base/time-text.ts';
import { znodeJson } from '../files/file-json.ts';
import { ToolTerminal } from '../files/tool-terminal.ts';
import { historyCommand } from '../source/store-commands.ts';
import { printable } from '../terminal/printable.ts';
import { type Column, displayOf, tableLines } from '../terminal/table.ts';
import { type Authorship, authorshipOf, authorText } from './authorship.ts';
import { aclTexts } from './change-lines.ts';
import { unpacked } from './data-diff.ts';
import { openPast, type PastOptions } from './open-past.ts';

/** Runs `meerkat show`. */
export async function printZnodes(path: string, options: StateOptions): Promise<void> {
  const { source } = await openPast(options);
  const { zxid, when, root, subtree } = await stateOf(source, path, options);
  if (options.raw) {
    process.stdout.write(root.data ?? '');
    return;
  }
  await ToolTerminal.run(async (terminal) => {
    if (!options.json) await terminal.line(`the state at ${when}`);
    for (const znode of subtree.list()) {
      const lines = options.json
        ? [JSON.stringify({ at: formatZxid(zxid), ...znodeJson(znode), acl: aclTexts(znode.acl) })]
        : ['', ...znodeLines(znode)];
      await terminal.line(lines.map(printable).join('\n'));
    }
  });
}

/** Runs `meerkat blame`. */
export async function printBlame(path: string, options: StateOptions): Promise<void> {
  const { source, search, authors } = await openPast(options);
  const parts = await blame(search, (await stateOf(source, path, options)).root, unpacked);
  // In the order of zxids, each file of authors is read once.
  const transactions = [...new Set(parts.flatMap(({ transaction }) => transaction ?? []))];
  const changes = new Map<number | undefined, Authorship>();
  for (const transaction of transactions.sort((a, b) => a.zxid - b.zxid)) {
    changes.set(transaction.zxid, await authorshipOf(authors, transaction));
  }
  const rows = parts.map(({ key, text, transaction }) => ({
    key,
    value: text,
    change: changes.get(transaction?.zxid) ?? null,
  }));
  if (options.json) for (const row of rows) printJson(row);
  else process.stdout.write(`${tableLines(columns, rows, displayOf(process.stdout)).join('\n')}\n`);
}

/** The options of `meerkat show` and `meerkat blame`. */
export interface StateOptions extends PastOptions {
  readonly at?: Point;
  readonly before?: Point;
  readonly recursive?: boolean;
  readonly raw?: boolean;
}

async function stateOf(source: Source, path: string, options: StateOptions) {
  const { at, before, recursive } = options;
  const point = before ? pointBefore(before) : at;
  const { zxid, lastIn } = await resolvePoint(source, point ?? { kind: 'latest' });
  const when = lastIn === null ? formatZxid(zxid) : stampText(lastIn);
  const subtree = await subtreeAt(source, path, zxid, recursive ? {} : { depth: 0 });
  const root = subtree.get(path);
  if (root !== undefined) return { zxid, when, root, subtree };
  throw new ArchiveError(
    `${path} does not exist at ${when}. Find its deletion with \`${historyCommand(path, options)}\`, ` +
      'and pass that zxid as --before.',
  );
}

function znodeLines(znode: PastZnode): string[] {
  const { path, kind, owner, ttlMs, data } = znode;
  const lifetime = `${kind}${owner ? ` of session ${owner}` : ''}${ttlMs ? ` ${ttlMs} ms` : ''}`;
  const plain = unpacked(data);
  const size = `${data?.length ?? 0} bytes${plain === data ? '' : ' of gzip'}`;
  const text = valueText(plain) ?? binaryText(plain ?? new Uint8Array());
  return [
    `${path}  ${lifetime}, version ${znode.version}, ${size}`,
    `  created  ${stampText({ zxid: znode.czxid, timeMs: znode.ctime })}`,
    `  changed  ${stampText({ zxid: znode.mzxid, timeMs: znode.mtime })}`,
    `  ACL      ${aclTexts(znode.acl).join(',')}`,
    ...linesOf(text).map((line, at) => `  ${at === 0 ? 'data' : '    '}     ${line}`),
  ];
}

function binaryText(data: Uint8Array): string {
  const readable = readableData(data);
  if (readable === null) return '(binary: use --raw or --json)';
  return `${readable.text}\n(binary, shown as ${readable.form}: use --raw or --json for the bytes)`;
}

const columns: readonly Column<{ key: string; value: string; change: Authorship | null }>[] = [
  { title: 'ZXID', cell: ({ change }) => change?.zxid ?? null },
  { title: 'TIME', cell: ({ change }) => change && timeText(Date.parse(change.time)) },
  { title: 'AUTHOR', cell: ({ change }) => (change ? authorText(change) : 'not in this source') },
  { title: 'VALUE', cell: ({ key, value }) => (key === '' ? value : `${key}: ${value}`) },
];
