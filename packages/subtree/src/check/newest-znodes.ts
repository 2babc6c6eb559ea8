import type { EditPlan } from '../plan/edit-plan.ts';

/** The last changes among the znodes that plans depend on. They explain an outdated digest. */
export class NewestZnodes {
  #value = { path: '', zxid: 0 };
  #children = { path: '', zxid: 0 };

  /** The zxid of the last change. */
  get zxid(): number {
    return Math.max(this.#value.zxid, this.#children.zxid);
  }

  add({ edits, present }: EditPlan): this {
    const add = (path: string): void => {
      const { mzxid = 0, pzxid = 0 } = present.get(path) ?? {};
      if (mzxid > this.#value.zxid) this.#value = { path, zxid: mzxid };
      if (pzxid > this.#children.zxid) this.#children = { path, zxid: pzxid };
    };
    for (const { type, path } of edits) if (type !== 'create') add(path);
    for (const [path, { data }] of present) if (data !== undefined) add(path);
    return this;
  }

  /** Returns a znode that is newer than a zxid, or else one whose children are; null for none. */
  changedAfter(zxid: number): string | null {
    return [this.#value, this.#children].find((each) => each.zxid > zxid)?.path ?? null;
  }
}
