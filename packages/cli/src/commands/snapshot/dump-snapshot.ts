import {
  ArchiveError,
  observePhases,
  type PastZnode,
  type Point,
  resolvePoint,
  subtreeAt,
} from '@meerkat/archive';
import { inBucketOrder } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { lateProgress, secondTreeProgress } from '../../base/terminal/progress.ts';
import { znodeJson } from '../../past/files/file-json.ts';
import { snapshotDate } from '../../past/files/java-dates.ts';
import { singleFile } from '../../past/files/single-file.ts';
import { ToolTerminal } from '../../past/files/tool-terminal.ts';
import { openSource } from '../../past/open-source.ts';
import { notingUnverified } from '../../past/unverified.ts';
import { SnapshotTree, shownName } from './snapshot-tree.ts';

/** The options of `meerkat snapshot`. */
export interface SnapshotOptions {
  readonly data?: true;
  readonly json?: true;
  readonly ncdu?: true;
  readonly path: string;
  readonly session?: string;
  readonly at?: Point;
}

/** Runs `meerkat snapshot` for each argument. */
export function dumpSnapshots(places: readonly string[], options: SnapshotOptions): Promise<void> {
  observePhases(secondTreeProgress(lateProgress()));
  const detail = options.data || options.json ? 'data' : 'stats';
  const format = options.json ? jsonLines : options.ncdu ? ncduExport : javaText;
  return ToolTerminal.run(async (terminal) => {
    for (const place of places) {
      const tree = new SnapshotTree(options.path, options.ncdu ? 'sizes' : detail);
      const zxid = await load(tree, place, options);
      for (const text of format(tree, options, zxid)) await terminal.write(text);
    }
  });
}

/** Fills the tree and returns its zxid. */
async function load(
  tree: SnapshotTree,
  place: string,
  { at, path }: SnapshotOptions,
): Promise<number> {
  if (at === undefined) return (await tree.load(place)).zxid;
  if (singleFile(place) !== null) {
    throw new ArchiveError('--at needs logs. Pass a data directory, a zoo.cfg or a backup store.');
  }
  const source = notingUnverified(await openSource(place));
  const { zxid } = await resolvePoint(source, at);
  for (const znode of (await subtreeAt(source, path, zxid)).list()) tree.onZnode(znode);
  return zxid;
}

function selected(tree: SnapshotTree, { session }: SnapshotOptions) {
  return [...tree.walk()].flatMap(({ znode, dataBytes }) =>
    znode !== null && (session === undefined || znode.owner === session)
      ? { znode, dataBytes }
      : [],
  );
}

function* jsonLines(tree: SnapshotTree, options: SnapshotOptions): Generator<string> {
  for (const { znode } of selected(tree, options)) yield `${JSON.stringify(znodeJson(znode))}\n`;
}

function* javaText(tree: SnapshotTree, options: SnapshotOptions, zxid: number): Generator<string> {
  const nodes = selected(tree, options);
  const ephemerals = new Map<string | null, number>();
  let lastZxid = zxid;
  // Java counts the root twice: as "" and as "/".
  yield `ZNode Details (count=${nodes.length + (nodes[0]?.znode.path === '/' ? 1 : 0)}):\n`;
  for (const { znode, dataBytes } of nodes) {
    const data = options.data
      ? `data = ${Buffer.from(znode.data ?? []).toString('base64')}`
      : `dataLength = ${dataBytes}`;
    yield `----\n${[znode.path, ...statLines(znode), data].join('\n  ')}\n`;
    ephemerals.set(znode.owner, (ephemerals.get(znode.owner) ?? 0) + 1);
    lastZxid = Math.max(lastZxid, znode.mzxid, znode.pzxid);
  }
  if (options.at === undefined) yield '----\nSession Details (sid, timeout, ephemeralCount):\n';
  for (const [id, timeoutMs] of inBucketOrder([...tree.sessions], ([key]) => hashOfId(key))) {
    if ((options.session ?? id) === id)
      yield `${padded(id)}, ${timeoutMs}, ${ephemerals.get(id) ?? 0}\n`;
  }
  yield `----\nLast zxid: ${formatZxid(lastZxid)}\n`;
}

function statLines(znode: PastZnode): string[] {
  return [
    `cZxid = ${padded(znode.czxid)}`,
    `ctime = ${snapshotDate(znode.ctime)}`,
    `mZxid = ${padded(znode.mzxid)}`,
    `mtime = ${snapshotDate(znode.mtime)}`,
    `pZxid = ${padded(znode.pzxid)}`,
    `cversion = ${znode.createCounter}`,
    `dataVersion = ${znode.version}`,
    `aclVersion = ${znode.aversion}`,
    `ephemeralOwner = ${padded(storedOwner(znode))}`,
  ];
}

/** The field `ephemeralOwner` also marks containers and TTLs (`EphemeralType.java`). */
function storedOwner({ kind, owner, ttlMs }: PastZnode): bigint {
  if (ttlMs !== null) return (0xffn << 56n) | BigInt(ttlMs);
  return kind === 'container' ? 1n << 63n : BigInt(owner ?? 0);
}

/** Java's format `%#016x`. */
function padded(value: number | bigint | string): string {
  return `0x${BigInt.asUintN(64, BigInt(value)).toString(16).padStart(14, '0')}`;
}

/** `Long.hashCode`. */
function hashOfId(id: string): number {
  return Number(BigInt.asIntN(32, BigInt(id) ^ (BigInt(id) >> 32n)));
}

/** In the export format of ncdu, a directory is an array of its own entry and its children. */
function* ncduExport(tree: SnapshotTree): Generator<string> {
  const nodes = [...tree.walk()];
  yield `[1,0,{"progname":"SnapshotFormatter.java","progver":"0.01","timestamp":${Date.now()}}`;
  for (const [i, node] of nodes.entries()) {
    const { dataBytes, depth, children } = node;
    const entry = JSON.stringify({
      name: shownName(node),
      asize: dataBytes,
      dsize: dataBytes,
      dev: 0,
      ino: 1001 + i,
    });
    yield children.length > 0
      ? `,[${entry}`
      : `,${entry}${']'.repeat(depth - (nodes[i + 1]?.depth ?? 0))}`;
  }
  yield ']';
}
