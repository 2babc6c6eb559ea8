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

/** The differences between the rules and the record of a restored tree, and those at its point. */
export interface KeptAccess {
  /** The rules that were set after the point. */
  readonly keptRules: readonly Rule[];
  /** The rules that were removed after the point, and hold again. */
  readonly returnedRules: readonly Rule[];
  readonly hasLaterRecord: boolean;
}

/**
 * The last rules and the last record of users in the history that a restore takes back. They must
 * not go back with the data, because certificates do not: a removed user would get in again, and
 * one that was added later would not be confined.
 */
export class LaterAccess {
  readonly #last = new Map<string, Stamp & { readonly data: Uint8Array }>();
  readonly #pointMs: number;

  /** @param pointMs the time of the point, if it is known */
  constructor(pointMs = 0) {
    this.#pointMs = pointMs;
  }

  /**
   * Takes a write into account, in any order. Its time decides, because an abandoned line, or an
   * earlier attempt at this restore, has older rules under higher zxids.
   */
  addWrite(path: string, data: Uint8Array | null, zxid: Zxid, timeMs: number): void {
    if ((path !== rulesPath && path !== recordPath) || !data?.length) return;
    const last = this.#last.get(path) ?? { zxid: 0, timeMs: this.#pointMs };
    if ((timeMs - last.timeMs || zxid - last.zxid) < 0) return;
    this.#last.set(path, { zxid, timeMs, data: Uint8Array.from(data) });
  }

  /**
   * Writes them into the tree, as if at `zxid`. Its own rules stay too, as far as the table has
   * room, since their removal may be the damage.
   */
  keepIn(tree: Tree, zxid: Zxid): KeptAccess {
    const [table, record] = [this.#last.get(rulesPath), this.#last.get(recordPath)];
    const hasLaterRecord = record !== undefined;
    if (hasLaterRecord) write(tree, recordPath, record.data, { zxid, timeMs: record.timeMs });
    if (table === undefined) return { keptRules: [], returnedRules: [], hasLaterRecord };
    const [own, later] = [rulesIn(tree), parseRules(table.data).rules];
    const returnedRules = own
      .filter(
        (rule) => !later.some(({ kind, client }) => kind === rule.kind && client === rule.client),
      )
      .slice(0, ruleLimits.rulesMax - later.length);
    const stamp = { zxid, timeMs: table.timeMs };
    if (tree.znodes.findString(rulesRoot) === noNode) write(tree, rulesRoot, null, stamp);
    write(tree, rulesPath, formatRules([...returnedRules, ...later]), stamp);
    return { keptRules: without(later, own), returnedRules, hasLaterRecord };
  }

  /** Whether a restored tree lacks a rule, because it was built from a history up to that time. */
  hasRuleBeyond(tree: Tree, lastTimeMs: number): boolean {
    const table = this.#last.get(rulesPath);
    if (table === undefined || table.timeMs < lastTimeMs) return false;
    return without(parseRules(table.data).rules, rulesIn(tree)).length > 0;
  }
}

/** Whether a tree has rules or a record. */
export function hasAccessZnodes({ znodes }: Tree): boolean {
  return [rulesPath, recordPath].some((path) => znodes.findString(path) !== noNode);
}

function rulesIn({ znodes }: Tree): readonly Rule[] {
  const node = znodes.findString(rulesPath);
  const data = node === noNode ? null : znodes.copyData(node);
  return data === null ? [] : parseRules(data).rules;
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
