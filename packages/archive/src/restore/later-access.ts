import {
  formatRules,
  noNode,
  parseRules,
  type Rule,
  recordPath,
  ruleLimits,
  rulesPath,
  rulesRoot,
  type Tree,
  ZnodeChange,
} from '@meerkat/engine';
import { type Acl, assert, ErrorCode, Perms, type Zxid } from '@meerkat/protocol';
import type { Stamp } from '../base/point.ts';
import { narrowRoot } from './edit-tree.ts';
import { LastWrites } from './last-writes.ts';
import { timelineOf } from './refusals.ts';

/** The differences between the rules and the record of a restored tree, and those at its point. */
export interface KeptAccess {
  /** The rules that were set after the point. */
  readonly keptRules: readonly Rule[];
  /** The rules that were removed after the point, and hold again. */
  readonly returnedRules: readonly Rule[];
  readonly hasLaterRecord: boolean;
  /** The identities that have lost permissions on `/` after the point, as `scheme:id`. */
  readonly narrowedAtRoot: readonly string[];
}

/**
 * The last rules, record of users and ACL of `/` in the history that a restore takes back. They
 * must not go back with the data, because certificates do not: a removed user would get in again,
 * and one that was added later would not be confined.
 */
export class LaterAccess {
  readonly #tables: LastWrites<Uint8Array>;
  readonly #records: LastWrites<Uint8Array>;
  readonly #rootAcls: LastWrites<readonly Acl[]>;

  /** @param point its time is 0 if that is unknown */
  constructor(point: Stamp) {
    this.#tables = new LastWrites(point);
    this.#records = new LastWrites(point);
    this.#rootAcls = new LastWrites(point);
  }

  /** Takes a write after the point into account, in any order. */
  addWrite(path: string, data: Uint8Array | null, stamp: Stamp): void {
    if ((path !== rulesPath && path !== recordPath) || !data?.length) return;
    (path === rulesPath ? this.#tables : this.#records).add(stamp, Uint8Array.from(data));
  }

  /** The same for an ACL of `/`. */
  addRootAcl(acl: readonly Acl[], stamp: Stamp): void {
    if (acl.length > 0) this.#rootAcls.add(stamp, acl);
  }

  /**
   * Writes them into the tree, as if at `zxid`. Its own rules stay too, as far as the table has
   * room, since their removal may be the damage.
   */
  keepIn(tree: Tree, zxid: Zxid, isAclKept: boolean): KeptAccess {
    const [table, record] = [this.#tables.last(), this.#records.last()];
    const hasLaterRecord = record !== undefined;
    if (hasLaterRecord) write(tree, recordPath, record.value, { zxid, timeMs: record.timeMs });
    const own = rulesIn(tree);
    // Between two timelines, a wrong clock must not cost a rule.
    const [first = [], second = []] = [table, this.#tables.highest()].map(
      (each) => each && parseRules(each.value).rules,
    );
    const later = table === undefined ? own : [...first, ...roomFor(second, first)];
    const returnedRules = roomFor(own, later);
    if (table !== undefined) {
      const stamp = { zxid, timeMs: table.timeMs };
      if (tree.znodes.findString(rulesRoot) === noNode) write(tree, rulesRoot, null, stamp);
      write(tree, rulesPath, formatRules([...returnedRules, ...later]), stamp);
    }
    // Without a superuser, who has written one of these, a wrong ACL could never be taken back.
    const hasSuperuser = [rulesPath, recordPath].some((path) => dataIn(tree, path)?.length);
    const acl = isAclKept && hasSuperuser ? this.#rootAcls.last()?.value : undefined;
    const narrowedAtRoot = acl === undefined ? [] : narrowRoot(tree, acl, hasLaterRecord);
    return { keptRules: without(later, own), returnedRules, hasLaterRecord, narrowedAtRoot };
  }

  /**
   * Whether a restored tree lacks a rule, because it was built from a history up to a transaction.
   *
   * @param end its zxid is unknown for the restores of 0.7.0
   */
  hasRuleBeyond(tree: Tree, end: { zxid: number | undefined; timeMs: number }): boolean {
    const table = this.#tables.last();
    if (table === undefined) return false;
    const isKnown =
      end.zxid !== undefined && timelineOf(end.zxid) === timelineOf(table.zxid)
        ? table.zxid <= end.zxid
        : table.timeMs < end.timeMs;
    return !isKnown && without(parseRules(table.value).rules, rulesIn(tree)).length > 0;
  }
}

/** Whether a tree has rules or a record. */
export function hasAccessZnodes({ znodes }: Tree): boolean {
  return [rulesPath, recordPath].some((path) => znodes.findString(path) !== noNode);
}

function dataIn({ znodes }: Tree, path: string): Uint8Array | null {
  const node = znodes.findString(path);
  return node === noNode ? null : znodes.copyData(node);
}

function rulesIn(tree: Tree): readonly Rule[] {
  const data = dataIn(tree, rulesPath);
  return data === null ? [] : parseRules(data).rules;
}

/** Returns the rules that can be added to a table. */
function roomFor(rules: readonly Rule[], table: readonly Rule[]): Rule[] {
  return rules
    .filter(
      (rule) => !table.some(({ kind, client }) => kind === rule.kind && client === rule.client),
    )
    .slice(0, ruleLimits.rulesMax - table.length);
}

function without(rules: readonly Rule[], others: readonly Rule[]): Rule[] {
  const texts = new Set(others.map((rule) => JSON.stringify(rule)));
  return rules.filter((rule) => !texts.has(JSON.stringify(rule)));
}

function write(tree: Tree, path: string, data: Uint8Array | null, stamp: Stamp): void {
  const { znodes, acls } = tree;
  const node = znodes.findString(path);
  const change = ZnodeChange.of(path, data, stamp);
  if (node === noNode) change.aclId = acls.convertAcls(readAcl);
  else change.version = znodes.version(node) + 1;
  const error = node === noNode ? tree.createNode(change) : tree.setData(change);
  assert(error === ErrorCode.ok, 'the parent of a kept znode exists', error);
}

const readAcl: readonly Acl[] = [{ perms: Perms.read, id: { scheme: 'world', id: 'anyone' } }];
