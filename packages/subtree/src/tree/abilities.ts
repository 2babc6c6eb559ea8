/**
 * Asks the leader what it can do, with requests that are certain to fail. The member of the session
 * does not tell: the leader may run another program.
 */
import { ErrorCode } from '@meerkat/protocol';
import type { LiveTree, Refusal, Write } from './live-tree.ts';

/** What the leader does for a session. */
export interface Abilities {
  /** Whether it checks expectations. Otherwise a write depends on its version alone. */
  readonly isExact: boolean;
  /** The znodes whose numbers a `raise` can set: `new` are those of the same transaction. */
  readonly raises: 'all' | 'new' | 'none';
}

/**
 * Returns the abilities of a session. The leader is asked once.
 *
 * @param path one that the session is to change. A rule may confine it to some paths
 */
export function abilitiesOf(tree: LiveTree, path: string): Promise<Abilities> {
  // Copies of a tree with another observer share this function.
  const { write } = tree;
  const abilities = known.get(write) ?? ask(tree, path);
  known.set(write, abilities);
  return abilities;
}

/**
 * Runs writes in a transaction that fails after them. Returns the refusal of one of them, or null.
 */
export async function tryWrites(tree: LiveTree, writes: readonly Write[]): Promise<Refusal | null> {
  const path = writes[0]?.path ?? '/';
  // No znode has two versions.
  const contradiction = [0, 1].map((version): Write => ({ op: 'check', path, version }));
  const outcome = await tree.write([...writes, ...contradiction]);
  return 'code' in outcome && (outcome.index ?? 0) < writes.length ? outcome : null;
}

async function ask(tree: LiveTree, path: string): Promise<Abilities> {
  const [invalid, raise] = await Promise.all([
    tryWrites(tree, [{ op: 'check', path, version: -1, expect: { czxid: -2 } }]),
    tryWrites(tree, [{ op: 'setData', path, data: null, version: -1, raiseTo: 0 }]),
  ]);
  const isExact = invalid?.code === ErrorCode.badArguments;
  const raisesAll = raise === null || raise.code === ErrorCode.noNode;
  return { isExact, raises: raisesAll ? 'all' : isExact ? 'new' : 'none' };
}

const known = new WeakMap<LiveTree['write'], Promise<Abilities>>();
