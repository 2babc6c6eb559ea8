import assert from 'node:assert/strict';
import { type Acl, ErrorCode, JuteReader, JuteWriter, readStat, utf8 } from '@meerkat/protocol';
import { noNode, rootNode, Tree, type TreeOptions, ZnodeChange } from '../tree.ts';
import { NodeKind } from '../znodes/ephemeral-type.ts';
import type { Change, ModelNode, ModelTree } from './model-tree.ts';

export const defaultOptions: TreeOptions = {
  digestEnabled: true,
  extendedTypesEnabled: true,
  emulate353TtlNodes: false,
};

/** Applies a change to a tree. */
export function applyTo(tree: Tree, change: Change, zxid: number, timeMs: number): ErrorCode {
  if (change.type === 'kill') {
    tree.killSession(change.sessionHi, change.sessionLo, zxid);
    return ErrorCode.ok;
  }
  const { path } = change;
  if (change.type === 'delete') return tree.deleteNode(utf8(path), 0, utf8(path).length, zxid);
  if (change.type === 'setData') {
    return tree.setData(
      ZnodeChange.of(path, change.data, { version: change.version, zxid, timeMs }),
    );
  }
  const aclId = tree.acls.convertAcls(change.acl);
  if (change.type === 'setAcl') {
    return tree.setAcl(ZnodeChange.of(path, null, { aclId, version: change.version }));
  }
  const { data, ownerHi, ownerLo, parentCVersion } = change;
  const fields = { aclId, ownerHi, ownerLo, parentCVersion, zxid, timeMs };
  return tree.createNode(ZnodeChange.of(path, data, fields));
}

/** Returns everything that can be read from a tree, by path, for comparisons. */
export function contentOf(tree: Tree): Map<string, ModelNode> {
  const content = new Map<string, ModelNode>();
  for (let node = rootNode; node !== noNode; node = tree.znodes.nextInSubtree(node, rootNode)) {
    const path = tree.znodes.pathOf(node);
    content.set(path, {
      data: tree.znodes.copyData(node),
      acl: tree.acls.get(tree.znodes.aclId(node)),
      czxid: tree.znodes.czxid(node),
      mzxid: tree.znodes.mzxid(node),
      pzxid: tree.znodes.pzxid(node),
      ctime: tree.znodes.ctime(node),
      mtime: tree.znodes.mtime(node),
      version: tree.znodes.version(node),
      createCounter: tree.znodes.createCounter(node),
      aversion: tree.znodes.aversion(node),
      ownerHi: tree.znodes.ownerHi(node),
      ownerLo: tree.znodes.ownerLo(node),
    });
  }
  return content;
}

/** Returns the digest of a tree as one number. */
export function digestOf(tree: Tree): bigint {
  return (BigInt(tree.digest.hi) << 32n) | BigInt(tree.digest.lo >>> 0);
}

/** Asserts that everything that can be read from a tree equals the model. */
export function assertSame(tree: Tree, model: ModelTree): void {
  const content = contentOf(tree);
  assert.deepEqual([...content.keys()].sort(), [...model.nodes.keys()].sort());
  for (const [path, node] of model.nodes) {
    assert.deepEqual(content.get(path), node, path);
    assertNode(tree, model, path, node);
  }
  assert.equal(tree.znodes.count, model.nodes.size + 1);
  assert.equal(digestOf(tree), model.digest());
  const kinds = [...model.nodes.keys()].map((path) => model.kindOf(path));
  const countOf = (kind: NodeKind) => kinds.filter((other) => other === kind).length;
  assert.equal(tree.ephemerals.count, countOf(NodeKind.ephemeral));
  assert.equal(tree.expiring.containerCount, countOf(NodeKind.container));
  assert.equal(tree.expiring.ttlCount, countOf(NodeKind.ttl));
  const sessions = [...tree.ephemerals.sessions()];
  assert.equal(tree.ephemerals.sessionCount, sessions.length);
  const names = sessions.map(({ hi, lo }) => `${hi}:${lo}`);
  assert.deepEqual(names.sort(), [...model.sessions].sort());
  for (const { hi, lo } of sessions) {
    const paths = tree.ephemerals.of(hi, lo).map((node) => tree.znodes.pathOf(node));
    assert.deepEqual(paths.sort(), model.ephemeralsOf(hi, lo).sort());
  }
  assertAcls(tree);
}

/** Returns a new tree that has loaded a snapshot of `tree`. */
export function reloaded(tree: Tree): Tree {
  const loaded = new Tree(defaultOptions);
  const { acls, nodes } = snapshotOf(tree);
  loadSnapshot(loaded, acls, nodes);
  return loaded;
}

/** Loads the output of `snapshotOf`. */
export function loadSnapshot(tree: Tree, acls: Uint8Array, nodes: Uint8Array): void {
  const loader = tree.beginLoad();
  tree.acls.deserialize(new JuteReader(acls));
  const reader = new JuteReader(nodes);
  while (reader.remaining > 0) loader.loadNode(reader);
  loader.finish();
}

/** Returns the ACLs and znodes of a tree in snapshot format. */
export function snapshotOf(tree: Tree): { acls: Uint8Array; nodes: Uint8Array } {
  const acls = new JuteWriter();
  tree.acls.serialize(acls);
  const nodes = new JuteWriter();
  const cursor = tree.walks.openCursor();
  while (cursor.writeNext(nodes));
  cursor.close();
  return { acls: acls.toBytes(), nodes: nodes.toBytes() };
}

/** Returns the children of a znode as a client gets them. */
function listOf(tree: Tree, node: number): string[] {
  const writer = new JuteWriter(1);
  tree.encoder.writeChildNames(writer, node);
  const reader = new JuteReader(writer.toBytes());
  return Array.from({ length: reader.readInt() }, () => reader.readString());
}

function nameIn(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

function assertNode(tree: Tree, model: ModelTree, path: string, expected: ModelNode): void {
  const bytes = utf8(`..${path}..`);
  const node = tree.znodes.find(bytes, 2, bytes.length - 2);
  assert.notEqual(node, noNode, path);
  assert.equal(tree.znodes.kind(node), model.kindOf(path), path);
  const children: string[] = [];
  for (let at = tree.znodes.firstChild(node); at !== noNode; at = tree.znodes.nextSibling(at)) {
    assert.equal(tree.znodes.parentOf(at), node);
    children.push(tree.znodes.pathOf(at));
  }
  const expectedChildren = model.childrenOf(path);
  assert.deepEqual(children.sort(), expectedChildren.sort(), path);
  assert.equal(tree.znodes.childCount(node), expectedChildren.length);
  assert.deepEqual(listOf(tree, node).sort(), children.map(nameIn).sort(), path);
  const prefix = path === '/' ? '/' : `${path}/`;
  const below = [...model.nodes.keys()].filter(
    (other) => other.startsWith(prefix) && other !== path,
  );
  assert.equal(tree.znodes.allChildrenCount(node), below.length, path);
  const bytesBelow = below.reduce((sum, at) => sum + (model.nodes.get(at)?.data?.length ?? 0), 0);
  assert.equal(tree.znodes.allChildrenBytes(node), bytesBelow, path);
  const writer = new JuteWriter(1);
  tree.encoder.writeStat(writer, node);
  const stat = readStat(new JuteReader(writer.toBytes()));
  const isEphemeral = model.kindOf(path) === NodeKind.ephemeral;
  assert.deepEqual(stat, {
    czxid: expected.czxid,
    mzxid: expected.mzxid,
    ctime: expected.ctime,
    mtime: expected.mtime,
    version: expected.version,
    cversion: 2 * expected.createCounter - expectedChildren.length,
    aversion: expected.aversion,
    ephemeralOwnerHi: isEphemeral ? expected.ownerHi : 0,
    ephemeralOwnerLo: isEphemeral ? expected.ownerLo : 0,
    dataLength: expected.data?.length ?? 0,
    numChildren: expectedChildren.length,
    pzxid: expected.pzxid,
  });
}

/** Asserts that the table contains exactly the ACLs in use. */
function assertAcls(tree: Tree): void {
  const used = new Set<number>();
  const count = new Map<readonly Acl[], number>();
  for (let node = rootNode; node !== noNode; node = tree.znodes.nextInSubtree(node, rootNode)) {
    const id = tree.znodes.aclId(node);
    assert(tree.acls.has(id), `the list ${id} is in the table`);
    if (id !== -1) used.add(id);
    count.set(tree.acls.get(id), id);
  }
  assert.equal(tree.acls.size, used.size);
}
