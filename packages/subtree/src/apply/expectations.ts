import { type Expectation, PathMap, parentOf, type Zxid } from '@meerkat/protocol';
import type { Part } from '../check/parts.ts';
import type { EditPlan } from '../plan/edit-plan.ts';
import type { ReadableTree, Write } from '../tree/live-tree.ts';
import { Present } from '../tree/present.ts';

/** The state that the znodes of a plan have if no other client has changed them. */
export class Expectations {
  readonly #present: EditPlan['present'];
  /** The znodes that the parts so far have changed. */
  readonly #written = new PathMap<Expectation>();

  constructor({ present }: EditPlan) {
    this.#present = present;
  }

  /** Returns the writes of a part with their expectations. */
  addTo({ writes, lastEdit }: Part): Write[] {
    return writes.map((write) => {
      const znode = this.#stateOf(write.op === 'create' ? parentOf(write.path) : write.path);
      if (znode === undefined) return write;
      const { czxid, version, aversion, createCounter } = znode;
      if (write.op === 'create') return { ...write, expect: { czxid } };
      // A curtain, and a step of an ACL version, do not depend on the value.
      if (write.op === 'setAcl')
        return { ...write, expect: lastEdit ? { czxid, version } : { czxid } };
      if (write.op === 'delete') return { ...write, expect: { czxid, aversion, createCounter } };
      return { ...write, expect: { czxid, aversion } };
    });
  }

  /** Records a transaction. */
  onWritten(writes: readonly Write[], zxid: Zxid): void {
    const created = { czxid: zxid, version: 0, aversion: 0 };
    for (const write of writes) {
      const { path } = write;
      if (write.op === 'create') this.#written.set(path, created);
      else if (write.op === 'delete') this.#written.delete(path);
      else if (write.op === 'setAcl') this.#change(path, { aversion: write.version + 1 });
      else if (write.op === 'setData')
        this.#change(path, { version: Math.max(write.version + 1, write.raiseTo ?? -Infinity) });
    }
  }

  #change(path: string, numbers: Expectation): void {
    const { czxid, version, aversion } = this.#stateOf(path) ?? {};
    this.#written.set(path, { czxid, version, aversion, ...numbers });
  }

  #stateOf(path: string): Expectation | undefined {
    return this.#written.get(path) ?? this.#present.get(path);
  }
}

/**
 * Returns the position of a write whose znode does not meet its expectation; -1 if there is none.
 * This takes the place of a leader that does not check, and misses the changes that come after it.
 */
export async function findUnexpected(
  tree: ReadableTree,
  writes: readonly Write[],
): Promise<number> {
  const present = await Present.synced({ ...tree, observer: undefined });
  const checked = writes.filter(({ op, expect }) => op !== 'create' && expect !== undefined);
  await present.tryToRead(
    checked.map(({ path }) => path),
    false,
  );
  return writes.findIndex(({ op, path, expect }) => {
    const znode = op === 'create' ? undefined : present.znodes.get(path);
    if (znode === undefined || expect === undefined) return false;
    return fields.some((name) => expect[name] !== undefined && expect[name] !== znode[name]);
  });
}

const fields = ['czxid', 'version', 'aversion', 'createCounter'] as const;
