import { ErrorCode, type Id, utf8 } from '@meerkat/protocol';
import { quotaPath } from '../tree/quotas/quota-roots.ts';
import { noNode, rootNode, type Tree } from '../tree/tree.ts';
import { parseRules, rulesPath, rulesRoot, type StoredRules } from './rule-format.ts';
import { type Isolation, isSuperuser, RuleSet } from './rule-set.ts';

/** Reads the rules from the tree, and guards the znodes that store them. */
export class RuleTable {
  /** The last transaction that has changed the table; 0 without a table. */
  zxid = 0;
  stored: StoredRules = noRules;
  inForce: RuleSet = new RuleSet([], 0);
  readonly #tree: Tree;
  readonly #isolatesUsers: boolean;

  /** @param isolatesUsers see `AccessConfig` */
  constructor(tree: Tree, isolatesUsers: boolean) {
    this.#tree = tree;
    this.#isolatesUsers = isolatesUsers;
  }

  /** Replaces `inForce` if the table or the isolation has changed, or a block has ended. */
  refresh(wallMs: number): void {
    const { znodes } = this.#tree;
    const node = znodes.find(tablePath, 0, tablePath.length);
    const zxid = node === noNode ? 0 : znodes.mzxid(node);
    const isolation = this.#isolation();
    if (zxid !== this.zxid) {
      this.zxid = zxid;
      this.stored = zxid === 0 ? noRules : parseRules(znodes.copyData(node) ?? noData);
    } else if (wallMs < this.inForce.endMs && isolation === this.inForce.isolation) return;
    this.inForce = new RuleSet(this.stored.rules, wallMs, isolation);
  }

  /**
   * The first data of `meerkat init` sets the ACL of `/`. A database without that change has lost
   * its rules too, and would admit removed users, and free the confined ones.
   */
  #isolation(): Isolation {
    if (!this.#isolatesUsers) return 'none';
    return this.#tree.znodes.aversion(rootNode) === 0 ? 'everything' : 'subtrees';
  }

  /**
   * Whether `bytes[start, end)` is a path in the subtree of the rules, or among isolated users
   * that of a quota. zkCli creates the znodes of a quota with an open ACL.
   */
  covers(bytes: Uint8Array, start: number, end: number): boolean {
    if (isWithin(rootPath, bytes, start, end)) return true;
    return (
      this.#isolatesUsers &&
      end - start > quotaPath.length &&
      isWithin(quotaPath, bytes, start, end)
    );
  }

  /** Whether only a superuser may change a path, and `ids` are not those of one. */
  forbids(ids: readonly Id[], bytes: Uint8Array, start: number, end: number): boolean {
    return this.covers(bytes, start, end) && !isSuperuser(ids);
  }

  /** Checks a write of data to a path that it `covers`. */
  checkWrite(ids: readonly Id[], path: Uint8Array, data: Uint8Array): ErrorCode {
    if (!isSuperuser(ids)) return ErrorCode.noAuth;
    const isTable = path.length === tablePath.length && path.every((b, at) => b === tablePath[at]);
    const isInvalid = isTable && parseRules(data).problem !== null;
    return isInvalid ? ErrorCode.badArguments : ErrorCode.ok;
  }
}

function isWithin(root: Uint8Array, bytes: Uint8Array, start: number, end: number): boolean {
  const { length } = root;
  if (end - start < length || (end - start > length && bytes[start + length] !== slash)) {
    return false;
  }
  for (let at = 1; at < length; at++) if (bytes[start + at] !== root[at]) return false;
  return true;
}

const noRules: StoredRules = { rules: [], problem: null };
const noData = new Uint8Array(0);
const rootPath = utf8(rulesRoot);
const tablePath = utf8(rulesPath);
const slash = 0x2f;
