/** Draws the arguments of an operation, and tells the reasons for which a tool may refuse them. */
import { isDeepStrictEqual } from 'node:util';
import { isFull, isOfTool } from '../applications.ts';
import { isWithin, subtreeOf, type Tree } from '../ledger.ts';
import { Fault } from '../rules.ts';
import type { Scene, Step } from '../scene.ts';
import type { Operator } from '../site/tools.ts';

/** Returns the root of a subtree: mostly one of an application, sometimes a part of that. */
export async function drawSubject(scene: Scene): Promise<string> {
  const { draws, base, tree, applications } = scene;
  const depth = draws.oneIn(4) ? 4 : 3;
  const paths = [...tree]
    .filter(([path, { kind }]) => path.split('/').length === depth && kind !== 'ephemeral')
    .filter(([path]) => !isOfTool(path));
  if (paths.length > 0) return draws.pick(paths)[0];
  const root = `${base}/${scene.newName()}`;
  await applications.plant(draws, root);
  await scene.noteOthers(`create the subtree ${root}`);
  return root;
}

/** Returns a new path outside of `subject`: mostly an open one, sometimes in a reserved subtree. */
export function drawTarget(scene: Scene, subject: string): string {
  const { draws, base, homes, tree } = scene;
  const home = draws.pick([...homes.values()]);
  const isInHome = draws.oneIn(6) && tree.has(home) && !isWithin(home, subject);
  return `${isInHome ? home : base}/${scene.newName()}`;
}

export function drawOperator({ draws }: Scene): Operator {
  return draws.oneIn(6) ? 'alice' : 'super';
}

/** Whether a subtree is reserved, or has a reserved part. */
export function touchesHome({ homes }: Scene, root: string): boolean {
  return homes.values().some((home) => isWithin(root, home) || isWithin(home, root));
}

/** Whether an operator may lack a permission in a subtree, or at its parent. */
export function mayLackPermission(scene: Scene, operator: Operator, root: string): boolean {
  if (operator === 'super') return false;
  const parent = root.slice(0, root.lastIndexOf('/'));
  const isClosed = ([path, { acl }]: readonly [string, { acl: string }]): boolean =>
    (isWithin(path, root) || path === parent) && acl.includes('CN=billing');
  return touchesHome(scene, root) || scene.tree.entries().some(isClosed);
}

/**
 * Whether the znodes of a subtree may be unable to keep something at a new path: their readers, or
 * a value that fills its request.
 */
export function mayNotFit(scene: Scene, tree: Tree, from: string, to: string): boolean {
  const isLonger = to.length > from.length;
  return isResettled(scene, from, to) || (isLonger && subtreeOf(tree, from).values().some(isFull));
}

/** Whether other reservations apply to some znodes of a subtree at a new path. */
export function isResettled(scene: Scene, from: string, to: string): boolean {
  const hasHome = (root: string) =>
    scene.homes.values().some((home) => home !== root && isWithin(home, root));
  if (from === to) return false;
  return hasHome(from) || !isDeepStrictEqual(scene.ownersOf(from), scene.ownersOf(to));
}

/**
 * Checks what holds for each tool that writes, and counts the outcome.
 *
 * @param name of the operation
 * @param mayRefuse whether the order has a reason for that, apart from others' writes and Ctrl-C
 * @returns whether it has succeeded
 */
export function checkOutcome(scene: Scene, name: string, step: Step, mayRefuse: boolean): boolean {
  const { answer, edits, otherEdits, isCancelled } = step;
  if (!answer.isSuccess && !mayRefuse && !isCancelled && otherEdits.length === 0)
    throw new Fault('success', `${name} fails without a reason`);
  const failure = edits.length > 0 ? 'stopped halfway' : 'refused';
  scene.count(`${name} ${answer.isSuccess ? 'done' : failure}`);
  return answer.isSuccess;
}
