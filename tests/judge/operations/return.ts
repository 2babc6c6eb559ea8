/** The operator returns a subtree to an earlier time with `meerkat undo subtree`. */
import { isWithin, subtreeOf, type Tree, type Znode, znodeText } from '../ledger.ts';
import { Fault } from '../rules.ts';
import type { Scene, Step } from '../scene.ts';
import { command } from '../site/tools.ts';
import { lasting } from './likeness.ts';
import { checkOutcome, drawSubject } from './subjects.ts';
import { afterChange, sourceOptions } from './undo.ts';

export async function returnSubtree(scene: Scene): Promise<void> {
  const { draws, applications } = scene;
  const root = await drawSubject(scene);
  const [then, zxid] = [lasting(subtreeOf(scene.tree, root)), await applications.markTime()];
  for (let left = 1 + draws.below(6); left > 0; left--) await scene.letOthersWrite([root]);
  if (draws.oneIn(4)) {
    await applications.zk.deleteTree(root);
    await scene.noteOthers(`delete the subtree ${root}`);
  }
  const flags = ['--acl', '--delete-extra'].filter(() => draws.oneIn(2));
  const mayRefuse = subtreeOf(scene.tree, root)
    .entries()
    .some(([rest, now]) => isInTheWay(then.get(rest), now, flags));
  const words = [
    'undo',
    'subtree',
    root,
    '--at',
    zxid,
    ...flags,
    ...sourceOptions(scene),
    '--apply',
  ];
  const order = { changes: [root], namedReaders: () => [] };
  let step = await scene.perform({ ...order, call: command(words) });
  if (step.isCancelled && !step.answer.isSuccess) {
    const call = command([...words, '--resume']);
    const rest = await scene.perform({ ...order, call, isCalm: true });
    step = { ...rest, edits: [...step.edits, ...rest.edits] };
  }
  if (checkOutcome(scene, 'undo subtree', step, mayRefuse))
    checkReturn(scene, root, then, step, flags);
  await afterChange(scene, 'undo subtree', step);
}

/** Whether a present znode may keep the subtree from returning. */
function isInTheWay(old: Znode | undefined, now: Znode, flags: readonly string[]): boolean {
  if (now.kind === 'ephemeral') return flags.includes('--delete-extra');
  // The old value must not return under an ACL with more readers.
  return old !== undefined && old.acl !== now.acl && !flags.includes('--acl');
}

function checkReturn(
  { tree }: Scene,
  root: string,
  then: Tree,
  { otherEdits, states: [start] }: Step,
  flags: readonly string[],
): void {
  for (const rest of new Set([...then.keys(), ...subtreeOf(start, root).keys()])) {
    const path = root + rest;
    if (otherEdits.some((edit) => isWithin(edit.path, path) || isWithin(path, edit.path))) continue;
    const [old, last, now] = [then.get(rest), start.get(path), tree.get(path)];
    // Newer znodes, and the ACLs of existing ones, stay unless a flag says otherwise.
    const isKept = old === undefined && !flags.includes('--delete-extra');
    const wanted = isKept || last?.kind === 'ephemeral' ? last : old;
    const acl = flags.includes('--acl') || last === undefined ? wanted?.acl : last.acl;
    const details = `${path} was ${znodeText(old)}, and is ${znodeText(now)}`;
    if (wanted === undefined && now === undefined) continue;
    if (now?.value !== wanted?.value || now?.acl !== acl || (!last && now?.kind !== old?.kind))
      throw new Fault('success', 'undo subtree succeeds, but a znode is not as it was', details);
    if (old && now && (now.version < old.version || now.counter < old.counter))
      throw new Fault('numbers', 'a znode returns with a lower number', details);
  }
}
