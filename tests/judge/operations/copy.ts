/** The operator copies or moves a subtree. */
import { changesAcl, isWithin, subtreeOf, type Tree, type Znode } from '../ledger.ts';
import { Fault } from '../rules.ts';
import type { Scene } from '../scene.ts';
import { requestBytesMax } from '../site/site.ts';
import { type Call, http, type Operator, shell } from '../site/tools.ts';
import { type Flaw, flawOf, gravest, lasting, slightest, writtenAt } from './likeness.ts';
import {
  checkOutcome,
  drawOperator,
  drawSubject,
  drawTarget,
  isResettled,
  mayLackPermission,
  mayNotFit,
} from './subjects.ts';
import { afterChange } from './undo.ts';

/**
 * A copy that succeeds is the source of one moment, without its ephemeral znodes. If the operator
 * accepts changes, each znode is that of some moment, and writes to the source do not stop it.
 */
export async function copySubtree(scene: Scene): Promise<void> {
  const accepts = scene.draws.oneIn(4);
  const { from, to, call, mayRefuse } = await (accepts
    ? drawTransfer(scene, 'copy?acceptChanges&', ['cp', '-r', '-accept'])
    : drawTransfer(scene, 'copy?', ['cp', '-r']));
  const step = await scene.perform({ call, changes: [to], busy: [from, from, to] });
  const otherEdits = step.otherEdits.filter(
    (edit) => !(accepts && isWithin(edit.path, from) && !changesAcl(edit)),
  );
  if (checkOutcome(scene, 'cp', { ...step, otherEdits }, mayRefuse)) {
    const copy = writtenAt(scene, step, to);
    const sources = step.states.map((state) => lasting(subtreeOf(state, from)));
    const mayNarrow = isResettled(scene, from, to);
    const flaw = accepts
      ? flawOfMixedCopy(sources, copy, mayNarrow)
      : slightest(sources.map((source) => flawOfCopy('cp', source, copy, mayNarrow)));
    if (flaw !== null) throw flaw.fault;
  }
  await afterChange(scene, 'cp', step);
}

/** A move is one transaction, in which versions go on too. */
export async function moveSubtree(scene: Scene): Promise<void> {
  const { from, to, call, mayRefuse } = await drawTransfer(scene, 'move?', ['mv']);
  const source = subtreeOf(scene.tree, from);
  // Its create, its delete and its conditions take less than this besides its value.
  const bytes = source.values().reduce((sum, { value }) => sum + value.length + 500, 1000);
  const isUnmovable = bytes > requestBytesMax || lasting(source).size < source.size;
  const step = await scene.perform({ call, changes: [from, to] });
  if (checkOutcome(scene, 'mv', step, mayRefuse || isUnmovable)) {
    const last = subtreeOf(step.states.findLast((state) => state.has(from)) ?? scene.tree, from);
    const moved = writtenAt(scene, step, to);
    if (scene.tree.has(from))
      throw new Fault('success', 'mv succeeds, but its source exists', from);
    const flaw = flawOfCopy('mv', last, moved, isResettled(scene, from, to));
    if (flaw !== null) throw flaw.fault;
    for (const [rest, { version }] of last) {
      if ((moved.get(rest)?.version ?? 0) < version)
        throw new Fault('numbers', 'mv lowers a version', to + rest);
    }
  } else if (step.edits.length > 0) throw new Fault('success', 'mv has stopped halfway');
  await afterChange(scene, 'mv', step);
}

function flawOfCopy(name: string, source: Tree, copy: Tree, mayNarrow: boolean): Flaw | null {
  const rests = [...new Set([...source.keys(), ...copy.keys()])];
  return gravest(
    rests.map((rest) => flawOf(name, `.${rest}`, [source.get(rest), copy.get(rest)], mayNarrow)),
  );
}

/** Only a znode that was there all the time has to be in the copy. */
function flawOfMixedCopy(sources: readonly Tree[], copy: Tree, mayNarrow: boolean): Flaw | null {
  const [first = new Map<string, Znode>()] = sources;
  const stable = [...first].filter(([rest, { czxid }]) =>
    sources.every((source) => source.get(rest)?.czxid === czxid),
  );
  return gravest(
    [...copy, ...stable].map(([rest]) =>
      slightest(
        sources.map((source) =>
          flawOf('cp', `.${rest}`, [source.get(rest), copy.get(rest)], mayNarrow),
        ),
      ),
    ),
  );
}

/** @param route up to the parameters `from` and `to` */
async function drawTransfer(
  scene: Scene,
  route: string,
  words: readonly string[],
): Promise<{ from: string; to: string; call: Call; mayRefuse: boolean }> {
  const from = await drawSubject(scene);
  const [to, operator]: [string, Operator] = [drawTarget(scene, from), drawOperator(scene)];
  const call = scene.draws.oneIn(3)
    ? http(operator, `POST /${route}${new URLSearchParams({ from, to }).toString()}`)
    : shell(operator, [...words, from, to]);
  const mayRefuse =
    [from, to].some((root) => mayLackPermission(scene, operator, root)) ||
    mayNotFit(scene, scene.tree, from, to);
  return { from, to, call, mayRefuse };
}
