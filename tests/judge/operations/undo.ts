/** Takes a change back with the undo that it has offered, and checks the result. */
import { type Edit, isSame, isWithin, netEdits, type Znode, znodeText } from '../ledger.ts';
import { Fault } from '../rules.ts';
import type { Scene, Step } from '../scene.ts';
import { requestBytesMax } from '../site/site.ts';
import { type Call, command, http } from '../site/tools.ts';
import { checkOutcome } from './subjects.ts';

/** All runs of an undo together. */
export interface Undo extends Step {
  /** The part that the last run offers to take back. */
  readonly asChange: Step;
}

/** Ends an operation: its change must offer an undo, which is run now, later or never. */
export async function afterChange(scene: Scene, name: string, change: Step): Promise<void> {
  const { draws } = scene;
  if (draws.oneIn(2)) await scene.tryQueue(change);
  if (change.edits.length === 0) return;
  if (change.answer.undos.length === 0) throw new Fault('undo', `${name} offers no undo`);
  // The journal of a stopped run keeps the same command from running again, so it does not wait.
  if (draws.oneIn(3) && !isRollBack(change.answer.undos[0])) {
    scene.changes.push(change);
    return;
  }
  if (draws.oneIn(4)) await scene.letOthersWrite(rootsOf(change.edits));
  await undoChange(scene, change);
}

/** Takes back a change after which the operator has done other things. */
export async function undoEarlierChange(scene: Scene): Promise<void> {
  const { changes, draws } = scene;
  if (changes.length === 0) return;
  await undoChange(scene, changes.splice(draws.below(changes.length), 1)[0] as Step);
}

/** Returns the options with which an undo reads the server's files itself. */
export function sourceOptions({ site }: Scene): string[] {
  return ['--source', site.configurationFile, '--max-buffer', `${requestBytesMax}`];
}

async function undoChange(scene: Scene, { answer, edits }: Step): Promise<void> {
  const undo = await runUndo(scene, answer.undos[0] ?? [], edits);
  checkUndo(scene, edits, undo);
  if (scene.draws.oneIn(3) && !isRollBack(answer.undos[0]))
    await afterChange(scene, 'undo', undo.asChange);
  else await scene.tryQueue(undo);
}

/**
 * Runs an offered command in one of its ways, and finishes the undo if the operator has cancelled.
 *
 * @param edits those that it should take back
 */
export async function runUndo(
  scene: Scene,
  offered: readonly string[],
  edits: readonly Edit[],
): Promise<Undo> {
  const { draws } = scene;
  const way = offered.includes('--source') ? 'files' : draws.pick(['member', 'files', 'http']);
  const words = way === 'files' ? [...offered, ...sourceOptions(scene)] : offered;
  const [, change = '', ...options] = offered;
  const isPosted = way === 'http' && options.length === 0 && !change.startsWith('/');
  const apply = (...more: string[]): Call =>
    isPosted
      ? http('super', 'POST /undo', { change, apply: true })
      : command([...words, '--apply', ...more]);
  // An undo restores the earlier readers, and names none. `checkUndo` sees to its limits.
  const order = { changes: [scene.base], busy: rootsOf(edits), namedReaders: () => [] };
  if (!isPosted && draws.oneIn(5))
    await scene.perform({ call: command(words), changes: [], isCalm: true });
  const first = await scene.perform({ ...order, call: apply() });
  if (first.answer.isSuccess || !first.isCancelled) return { ...first, asChange: first };
  const call = way === 'files' && !isRollBack(offered) ? apply('--resume') : apply();
  const rest = await scene.perform({ ...order, call, isCalm: true });
  scene.count('undo finished after a cancel');
  const both = { ...rest, edits: [...first.edits, ...rest.edits] };
  // A resumed run is one change with its beginning. A repeated one is a change of its own.
  return { ...both, asChange: way === 'files' ? both : rest };
}

/** Checks an undo against the edits that it should take back. */
export function checkUndo(scene: Scene, edits: readonly Edit[], undo: Step): void {
  const all = scene.ledger.edits;
  const own = new Set([...edits, ...undo.edits]);
  const others = all.slice(all.indexOf(edits[0] as Edit)).filter((edit) => !own.has(edit));
  const change = netEdits(edits);
  // An ephemeral znode belongs to its session, and never returns.
  for (const [path, edit] of change)
    if (edit.before?.kind === 'ephemeral') change.set(path, { ...edit, before: undefined });
  const isEmpty = change.values().every(({ before, after }) => isSame(before, after));
  const isContested = others.some((other) =>
    change.keys().some((path) => isRelated(path, other.path)),
  );
  checkLimits(change, undo);
  if (!checkOutcome(scene, 'undo', undo, isEmpty || isContested)) return;
  const undone = netEdits(undo.edits);
  for (const edit of change.values()) {
    const index = all.indexOf(edits.find(({ path }) => path === edit.path) as Edit);
    const isTouched = others.some((each) => each.path === edit.path && all.indexOf(each) > index);
    const taken = undone.get(edit.path);
    if (taken !== undefined) checkReturned(edit, taken.after, isTouched);
    else if (!isTouched) checkReturned(edit, scene.tree.get(edit.path), false);
  }
}

/** Also an undo that fails must stay within its change, and keep what others have written. */
function checkLimits(change: ReadonlyMap<string, Edit>, undo: Step): void {
  const written = new Map<string, string | undefined>();
  for (const { path, before, after } of undo.edits) {
    const edit = change.get(path);
    const details = `${path} was ${znodeText(before)}, and is ${znodeText(after)}`;
    if (edit === undefined) throw new Fault('undo', 'an undo exceeds its change', details);
    const known = [after?.value, edit.after?.value, written.get(path)];
    if (before !== undefined && !known.includes(before.value))
      throw new Fault('undo', "an undo destroys another client's value", details);
    written.set(path, after?.value);
  }
}

/** @param isTouched whether another client has written the znode too, perhaps its ACL */
function checkReturned({ path, before }: Edit, now: Znode | undefined, isTouched: boolean): void {
  const details = `${path} was ${znodeText(before)}, and is ${znodeText(now)}`;
  if (isTouched ? before?.value !== now?.value : !isSame(before, now))
    throw new Fault('undo', 'an undo succeeds, but a znode is not as it was', details);
  if (before && now && !isTouched && (now.version < before.version || now.counter < before.counter))
    throw new Fault('numbers', 'a znode returns with a lower number', details);
}

function isRollBack(offered: readonly string[] = []): boolean {
  return offered.includes('--roll-back');
}

function isRelated(one: string, other: string): boolean {
  return isWithin(one, other) || isWithin(other, one);
}

/** Returns the subtrees of the applications that have these edits. */
function rootsOf(edits: readonly Edit[]): string[] {
  return [...new Set(edits.map(({ path }) => path.split('/').slice(0, 3).join('/')))];
}
