/** The operator deletes a subtree. */
import { changesAcl, childrenOf, subtreeOf } from '../ledger.ts';
import { Fault } from '../rules.ts';
import type { Scene, Step } from '../scene.ts';
import { http, shell, shellScript } from '../site/tools.ts';
import { checkOutcome, drawOperator, drawSubject, mayLackPermission } from './subjects.ts';
import { afterChange } from './undo.ts';

export async function deleteSubtree(scene: Scene): Promise<void> {
  const { draws } = scene;
  const [root, operator] = [await drawSubject(scene), drawOperator(scene)];
  const batch = draws.pick([[], ['-b', '2'], ['-b', '5']]);
  const call = draws.oneIn(3)
    ? http(operator, `DELETE /znodes${encodeURI(root)}?recursive${draws.pick(['', '&inParts'])}`)
    : shell(operator, ['deleteall', root, ...batch]);
  const mayRefuse = mayLackPermission(scene, operator, root);
  await finish(scene, root, await scene.perform({ call, changes: [root] }), mayRefuse);
}

/** One shell deletes a znode on purpose, and then the subtree around it by mistake. */
export async function deleteTwice(scene: Scene): Promise<void> {
  const root = await drawSubject(scene);
  const leaves = [...subtreeOf(scene.tree, root).keys()]
    .map((rest) => root + rest)
    .filter((path) => path !== root && childrenOf(scene.tree, path).length === 0);
  if (leaves.length === 0) return;
  const leaf = scene.draws.pick(leaves);
  const call = shellScript('super', [`delete "${leaf}"`, `ls "${root}"`, `deleteall "${root}"`]);
  const step = await scene.perform({ call, changes: [root], isCalm: true });
  const edits = step.edits.filter(({ path }) => path !== leaf);
  // The last offer is that of the last command.
  const answer = { ...step.answer, undos: step.answer.undos.slice(-1) };
  await finish(scene, root, { ...step, edits, answer }, false);
}

async function finish(scene: Scene, root: string, step: Step, mayRefuse: boolean): Promise<void> {
  // A subtree in use can be deleted. Only a new child or a new ACL can stop that.
  const otherEdits = step.otherEdits.filter((edit) => !edit.before || changesAcl(edit));
  if (checkOutcome(scene, 'deleteall', { ...step, otherEdits }, mayRefuse) && scene.tree.has(root))
    throw new Fault('success', 'deleteall succeeds, but its subtree exists', root);
  await afterChange(scene, 'deleteall', step);
}
