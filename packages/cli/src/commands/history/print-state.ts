import { readableData } from '@meerkat/api/text';
import {
  ArchiveError,
  blame,
  blameRevisions,
  isGap,
  linesOf,
  type PastZnode,
  resolvePoint,
  type Source,
  subtreeAt,
  valueText,
} from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { printJson } from '../../base/run-operation.ts';
import { printable } from '../../base/terminal/printable.ts';
import { clearStatus } from '../../base/terminal/status-line.ts';
import { type Column, displayOf, tableLines } from '../../base/terminal/table.ts';
import { stampText, timeText } from '../../base/time-text.ts';
import { znodeJson } from '../../past/files/file-json.ts';
import { ToolTerminal } from '../../past/files/tool-terminal.ts';
import { askHistory, type Changes } from '../../past/history/ask-history.ts';
import { type Authorship, authorshipOf, authorText } from '../../past/history/authorship.ts';
import { aclTexts } from '../../past/history/change-lines.ts';
import { unpacked } from '../../past/history/data-diff.ts';
import { type PointOptions, pointOf, pointText } from '../../past/points.ts';
import { historyCommand } from '../../past/store-commands.ts';
import { askState, type PastState } from './ask-state.ts';
import { fromPast, type PastOptions } from './open-past.ts';

/** Runs `meerkat history show`. */
export async function printZnodes(path: string, options: StateOptions): Promise<void> {
  const state = await fromPast(
    options,
    ({ client }) => askState(client, path, pointOf(options), options.recursive === true),
    ({ source }) => readState(source, path, options),
  );
  const root = rootOf(state, path, options);
  clearStatus();
  if (options.raw) {
    process.stdout.write(root.data ?? '');
    return;
  }
  const at = formatZxid(state.zxid);
  await ToolTerminal.run(async (terminal) => {
    if (!options.json) await terminal.line(`the state at ${pointText(state)}`);
    for (const znode of state.znodes) {
      const lines = options.json
        ? [JSON.stringify({ at, ...znodeJson(znode), acl: aclTexts(znode.acl) })]
        : ['', ...znodeLines(znode)];
      await terminal.line(lines.map(printable).join('\n'));
    }
  });
}

/** Runs `meerkat history blame`. */
export async function printBlame(path: string, options: StateOptions): Promise<void> {
  const changes = new Map<number | undefined, Authorship>();
  const parts = await fromPast(
    options,
    async (members) => {
      const state = await askState(members.client, path, pointOf(options), false);
      const { data, mzxid } = rootOf(state, path, options);
      const all = await askHistory(members, path, { to: { kind: 'zxid', zxid: mzxid } });
      return blameRevisions(notingAuthors(all, changes), data, unpacked);
    },
    async ({ source, search, authors }) => {
      const root = rootOf(await readState(source, path, options), path, options);
      const blamed = await blame(search, root, unpacked);
      // In the order of zxids, each file of authors is read once.
      const transactions = [...new Set(blamed.flatMap(({ transaction }) => transaction ?? []))];
      for (const transaction of transactions.sort((a, b) => a.zxid - b.zxid)) {
        changes.set(transaction.zxid, await authorshipOf(authors, transaction));
      }
      return blamed;
    },
  );
  const rows = parts.map(({ key, text, transaction }) => ({
    key,
    value: text,
    change: changes.get(transaction?.zxid) ?? null,
  }));
  clearStatus();
  if (options.json) for (const row of rows) printJson(row);
  else process.stdout.write(`${tableLines(columns, rows, displayOf(process.stdout)).join('\n')}\n`);
}

/** The options of `meerkat history show` and `blame`. */
export interface StateOptions extends PastOptions, PointOptions {
  readonly recursive?: boolean;
  readonly raw?: boolean;
}

async function* notingAuthors(all: Changes, authors: Map<number | undefined, Authorship>): Changes {
  for await (const each of all) {
    if (!isGap(each)) authors.set(each.transaction.zxid, each.authorship);
    yield each;
  }
}

async function readState(source: Source, path: string, options: StateOptions): Promise<PastState> {
  const { zxid, lastIn } = await resolvePoint(source, pointOf(options));
  const subtree = await subtreeAt(source, path, zxid, options.recursive ? {} : { depth: 0 });
  return { zxid, lastIn, znodes: subtree.get(path) === undefined ? [] : subtree.list() };
}

/** @throws ArchiveError if it did not exist */
function rootOf(state: PastState, path: string, options: StateOptions): PastZnode {
  const [root] = state.znodes;
  if (root !== undefined) return root;
  throw new ArchiveError(
    `${path} does not exist at ${pointText(state)}. Find its deletion with \`${historyCommand(path, options)}\`, ` +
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
