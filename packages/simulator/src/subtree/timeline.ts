import type { Change, Transaction } from '@meerkat/archive';
import { type Acl, parentOf } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';

/** A znode after a change. */
export interface ZnodeState {
  readonly data: string;
  /** See `aclText`. */
  readonly acl: string;
  readonly kind: string;
  readonly czxid: number;
  readonly version: number;
  readonly aversion: number;
}

/** The net effect of a transaction on one znode. Null is a missing znode. */
export interface Revision {
  readonly path: string;
  readonly zxid: number;
  readonly session: string;
  readonly type: Change['type'];
  readonly before: ZnodeState | null;
  readonly after: ZnodeState | null;
}

/** Every state of every znode, and the session that has caused it: the truth for the checkers. */
export class Timeline {
  readonly transactions: readonly Transaction[];
  readonly #revisions = new Map<string, Revision[]>();
  /** The values of the sequence counters, by the path of the parent. */
  readonly #counters = new Map<string, { zxid: number; value: number }[]>();

  constructor(transactions: readonly Transaction[]) {
    this.transactions = transactions;
    for (const transaction of transactions)
      for (const change of transaction.changes) this.#add(change, transaction);
  }

  /** All paths that a transaction has changed. */
  get paths(): string[] {
    return [...this.#revisions.keys()];
  }

  /** Returns the revisions of a path in a range of zxids, oldest first. */
  revisions(path: string, afterZxid = 0, throughZxid: number = Infinity): Revision[] {
    const all = this.#revisions.get(path) ?? [];
    return all.filter(({ zxid }) => zxid > afterZxid && zxid <= throughZxid);
  }

  /** Returns a znode after a transaction. */
  at(path: string, zxid: number): ZnodeState | null {
    return this.#revisions.get(path)?.findLast((each) => each.zxid <= zxid)?.after ?? null;
  }

  /** Returns the states of a path from one zxid through another. */
  states(path: string, fromZxid: number, throughZxid: number): (ZnodeState | null)[] {
    const later = this.revisions(path, fromZxid, throughZxid).map(({ after }) => after);
    return [this.at(path, fromZxid), ...later];
  }

  /** Returns the highest sequence counter of a path from one zxid through another. */
  counter(path: string, fromZxid: number, throughZxid: number = fromZxid): number {
    const sinceZxid = this.at(path, fromZxid)?.czxid ?? fromZxid;
    const values = (this.#counters.get(path) ?? [])
      .filter(({ zxid }) => zxid >= sinceZxid && zxid <= throughZxid)
      .map(({ value }) => value);
    return Math.max(0, ...values);
  }

  #add(change: Change, { zxid, session }: Transaction): void {
    const { path } = change;
    if (change.type === 'create')
      listIn(this.#counters, parentOf(path)).push({ zxid, value: change.parentCreateCounter });
    const revisions = listIn(this.#revisions, path);
    const last = revisions.at(-1);
    const before = last?.after ?? null;
    const after = changed(before, change, zxid);
    if (last?.zxid !== zxid) {
      revisions.push({ path, zxid, session, type: change.type, before, after });
    } else if (last.before === null && after === null) {
      revisions.pop();
    } else {
      revisions[revisions.length - 1] = { ...last, after };
    }
  }
}

/** Returns a text that is equal for equal ACLs. */
export function aclText(acl: readonly Acl[]): string {
  return acl.map(({ perms, id }) => `${id.scheme}:${id.id}=${perms}`).join();
}

function changed(znode: ZnodeState | null, change: Change, zxid: number): ZnodeState | null {
  if (change.type === 'create') {
    const [data, acl] = [textOf(change.data), aclText(change.acl)];
    return { data, acl, kind: change.kind, czxid: zxid, version: 0, aversion: 0 };
  }
  if (change.type === 'delete' || znode === null) return null;
  return change.type === 'set'
    ? { ...znode, data: textOf(change.data), version: change.version }
    : { ...znode, acl: aclText(change.acl), aversion: change.version };
}

function listIn<Item>(lists: Map<string, Item[]>, key: string): Item[] {
  const list = lists.get(key) ?? [];
  lists.set(key, list);
  return list;
}
