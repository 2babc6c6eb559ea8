/** Another program deletes znodes. The operator knows only a path, or follows `history`. */
import type { MultiOperation, ZooKeeper } from '@meerkat/client';
import { childrenOf, type Edit, subtreeOf, znodeText } from '../ledger.ts';
import { Fault } from '../rules.ts';
import type { Scene } from '../scene.ts';
import { type Answer, command } from '../site/tools.ts';
import { drawSubject } from './subjects.ts';
import { checkUndo, runUndo, sourceOptions } from './undo.ts';

/** `meerkat undo <path>` takes the whole deletion back, or offers the command that does. */
export async function undoForeignDeletion(scene: Scene): Promise<void> {
  const root = await drawSubject(scene);
  await using program = await scene.site.connect();
  const story = scene.draws.pick([
    'plain',
    'plain',
    'stranger first',
    'itself first',
    'busy itself',
  ]);
  if (story.endsWith('first'))
    await deleteOnPurpose(scene, story === 'itself first' ? program : scene.applications.zk, root);
  const edits = await deleteRecursively(scene, program, root, story === 'busy itself');
  const deletions = edits.filter(({ after }) => after === undefined);
  const undo = await runUndo(scene, ['undo', root], deletions);
  const { isSuccess, undos } = undo.answer;
  if (isSuccess || undo.edits.length > 0 || undos.length < 2) checkUndo(scene, deletions, undo);
  else await chooseReading(scene, undo.answer, edits);
}

/**
 * Runs the reading whose plan has the deleted znodes. It may take the other writes of the deleting
 * session back too, if it says how many.
 */
async function chooseReading(
  scene: Scene,
  question: Answer,
  edits: readonly Edit[],
): Promise<void> {
  scene.count('undo asks for one of two readings');
  const deletions = edits.filter(({ after }) => after === undefined);
  const count = deletions.filter(({ before }) => before?.kind !== 'ephemeral').length;
  const descriptions = question.output.match(/To take back .*/g) ?? [];
  for (const [at, offered] of question.undos.entries()) {
    const words = offered.includes('--source') ? [...offered, ...sourceOptions(scene)] : offered;
    const { answer } = await scene.perform({ call: command(words), changes: [], isCalm: true });
    if (!answer.output.includes(`create ${count},`)) continue;
    const namesOthers = descriptions[at]?.includes(
      ` ${edits.length - deletions.length} other write`,
    );
    const described = namesOthers ? edits : deletions;
    return checkUndo(scene, described, await runUndo(scene, offered, described));
  }
  throw new Fault('undo', 'no offered reading is the deletion', `it has ${count} znodes`);
}

/** A worker does its daily work, and perhaps deletes two subtrees. `history` is asked about it. */
export async function followHistory(scene: Scene): Promise<void> {
  const { draws, applications } = scene;
  const root = `${scene.base}/${scene.newName()}`;
  await using worker = await scene.site.connect();
  const paths = ['', '/setting', '/locks', '/jobs', '/jobs/job-1'].map((rest) => root + rest);
  await Promise.all(paths.map((path) => worker.create(path, applications.newValue())));
  const doomed = draws.oneIn(2) ? [`${root}/one`, `${root}/two`] : [];
  for (const path of doomed) await applications.plant(draws, path);
  await scene.noteOthers(`create ${root} for a worker`);
  const since = await applications.markTime();
  const deletions = new Map<string, Edit[]>();
  const changeSetting = async (): Promise<void> => {
    await worker.setData(`${root}/setting`, applications.newValue());
    await scene.noteOthers('change a setting');
  };
  for (const round of [0, 1]) {
    if (round > 0) await changeSetting();
    await takeAndReleaseLocks(scene, worker, `${root}/locks`);
    await changeSetting();
    const path = doomed[round];
    if (path !== undefined)
      deletions.set(path, await deleteRecursively(scene, worker, path, false));
  }
  await changeSetting();
  await (doomed.length > 0 ? applications.zk : worker).delete(`${root}/jobs/job-1`);
  await scene.noteOthers('finish a job');
  const source = draws.oneIn(2) ? ['--source', scene.site.configurationFile] : [];
  const call = command(['history', '-r', root, '--since', since, ...source]);
  const { answer } = await scene.perform({ call, changes: [], isCalm: true });
  if (!answer.isSuccess) throw new Fault('success', 'history fails without a reason');
  if (doomed.length === 0 && answer.undos.length > 0)
    throw new Fault('undo', 'history advises an undo of daily work');
  const [advice] = answer.undos;
  if (advice !== undefined)
    return await followAdvice(scene, advice, [...deletions.values()].flat());
  for (const [path, edits] of deletions) await undoRow(scene, answer.output, path, edits);
}

/** The row of a deletion names the change that takes back exactly that deletion. */
async function undoRow(
  scene: Scene,
  history: string,
  root: string,
  edits: readonly Edit[],
): Promise<void> {
  const rows = history.split('\n').map((line) => line.split('  '));
  const [, change] = rows.find(([, , what]) => `${what} `.startsWith(`deleted ${root} `)) ?? [];
  if (change === undefined) throw new Fault('success', 'history has no row for a deletion', root);
  scene.count('undo of a row of history');
  checkUndo(scene, edits, await runUndo(scene, ['undo', change, '--path', root], edits));
}

async function followAdvice(
  scene: Scene,
  advice: readonly string[],
  deleted: readonly Edit[],
): Promise<void> {
  const readsFiles = advice.includes('--source') || advice[1] === 'subtree';
  const call = command([...advice, ...(readsFiles ? sourceOptions(scene) : []), '--apply']);
  const step = await scene.perform({ call, changes: [scene.base], isCalm: true });
  if (!step.answer.isSuccess) throw new Fault('success', 'the advice of history fails');
  for (const { path, after } of step.edits) {
    if (!deleted.some((edit) => edit.path === path))
      throw new Fault(
        'undo',
        'the advice of history takes back more than the deletions',
        `${path} is ${znodeText(after)}`,
      );
  }
  await scene.tryQueue(step);
}

/** A queue has to stay one. */
function newValueAt({ tree, applications }: Scene, path: string): string {
  return applications.newValue(tree.get(path)?.value.split(' ')[0] || undefined);
}

async function takeAndReleaseLocks(scene: Scene, zk: ZooKeeper, parent: string): Promise<void> {
  const take = () => zk.create(`${parent}/lock-`, null, { mode: 'ephemeralSequential' });
  const locks = await Promise.all(Array.from({ length: 2 + scene.draws.below(10) }, take));
  await Promise.all(locks.map((path) => zk.delete(path)));
  await scene.noteOthers(`take and release ${locks.length} locks`);
}

/** The session goes on to other work afterwards, so the log shows that this deletion was single. */
async function deleteOnPurpose(scene: Scene, zk: ZooKeeper, root: string): Promise<void> {
  const leaves = [...subtreeOf(scene.tree, root).keys()]
    .map((rest) => root + rest)
    .filter((path) => path !== root && childrenOf(scene.tree, path).length === 0);
  if (leaves.length === 0) return;
  const leaf = scene.draws.pick(leaves);
  await zk.delete(leaf);
  const other = scene.draws.pick([scene.base, root]);
  await zk.setData(other, newValueAt(scene, other));
  const author = zk === scene.applications.zk ? 'a third session' : 'the same session';
  await scene.noteOthers(`delete ${leaf} on purpose in ${author}, which then sets ${other}`);
}

/**
 * Deletes a subtree as kazoo and Curator do, depth first, or as zkCli does, by levels and in
 * batches. The applications write in between. Returns the program's edits in the subtree.
 *
 * @param isBusy whether another thread of the program writes in the same session
 */
async function deleteRecursively(
  scene: Scene,
  zk: ZooKeeper,
  root: string,
  isBusy: boolean,
): Promise<Edit[]> {
  const { draws, applications } = scene;
  const depthFirst = (path: string): string[] => [
    ...childrenOf(scene.tree, path).flatMap((name) => depthFirst(`${path}/${name}`)),
    path,
  ];
  const depthOf = (path: string): number => path.split('/').length;
  const [batchSize, paths] = [draws.pick([1, 1, 3, 1000]), depthFirst(root)];
  if (batchSize > 1) paths.reverse().sort((one, other) => depthOf(other) - depthOf(one));
  scene.lines.push(`a program deletes ${root}, in batches of ${batchSize}`);
  const edits: Edit[] = [];
  while (paths.length > 0) {
    const batch = paths.splice(0, batchSize);
    if (batchSize === 1) await zk.delete(batch[0] as string);
    else await zk.multi(batch.map((path): MultiOperation => ({ op: 'delete', path })));
    edits.push(...(await scene.noteOthers(`delete ${batch.join(' ')}`)));
    if (paths.length === 0 || !draws.oneIn(4)) continue;
    const count = !isBusy && draws.oneIn(12) ? 1100 : 1;
    const path = draws.pick([scene.base, root]);
    const set = () => (isBusy ? zk : applications.zk).setData(path, newValueAt(scene, path));
    await Promise.all(Array.from({ length: count }, set));
    const sets = await scene.noteOthers(
      `set ${path} ${count} times${isBusy ? ', in the same session' : ''}`,
    );
    if (isBusy && path === root) edits.push(...sets);
  }
  return edits;
}
