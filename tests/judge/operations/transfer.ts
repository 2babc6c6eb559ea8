/** The operator exports a subtree and imports it. Only the import shows what the export has. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isSame, isWithin, subtreeOf, type Tree, type Znode, znodeText } from '../ledger.ts';
import { Fault } from '../rules.ts';
import type { Scene, Step } from '../scene.ts';
import { type Call, http, shell } from '../site/tools.ts';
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

/** Imports at a new path. */
export async function importElsewhere(scene: Scene): Promise<void> {
  const saved = await exportSubtree(scene);
  if (saved === null) return;
  await importExport(
    scene,
    saved,
    drawTarget(scene, saved.root),
    scene.draws.oneIn(8) ? 'open' : '',
  );
}

/** Imports over the original, which the applications have changed or deleted since. */
export async function importBack(scene: Scene): Promise<void> {
  const { draws, applications } = scene;
  const saved = await exportSubtree(scene);
  if (saved === null) return;
  if (draws.oneIn(5)) {
    await applications.zk.deleteTree(saved.root);
    await scene.noteOthers(`delete the subtree ${saved.root}`);
  }
  for (let left = 1 + draws.below(4); left > 0; left--) await scene.letOthersWrite([saved.root]);
  await importExport(scene, saved, saved.root, draws.oneIn(3) ? '' : 'overwrite');
}

/** An export that has succeeded. It is not atomic: each znode is that of one of `states`. */
interface Export {
  readonly root: string;
  readonly file: string;
  readonly states: readonly Tree[];
  /** Whether its author may have seen some ACLs without their password hashes. */
  readonly mayBeMasked: boolean;
}

/** The flags of an import in the shell and in the HTTP API. */
const spellings = {
  overwrite: ['-f', 'overwrite'],
  open: ['-open', 'ignoreAcls'],
  accept: ['-accept', 'acceptChanges'],
} as const;

type Flag = keyof typeof spellings | '';

async function exportSubtree(scene: Scene): Promise<Export | null> {
  const root = await drawSubject(scene);
  const operator = scene.draws.oneIn(3) ? 'alice' : drawOperator(scene);
  const file = join(scene.site.folder, `${scene.base}-${scene.newName()}.jsonl`);
  const isHttp = scene.draws.oneIn(2);
  const call = isHttp
    ? http(operator, `GET /export?${new URLSearchParams({ path: root }).toString()}`)
    : shell(operator, ['export', root, file]);
  const mayRefuse = mayLackPermission(scene, operator, root);
  const step = await scene.perform({ call, changes: [], busy: [root] });
  if (!checkOutcome(scene, 'export', step, mayRefuse)) return null;
  if (isHttp) writeFileSync(file, step.answer.output);
  return { root, file, states: step.states, mayBeMasked: mayRefuse };
}

async function importExport(scene: Scene, saved: Export, to: string, flag: Flag): Promise<void> {
  const { root, states } = saved;
  const isInTheWay = ([rest, now]: readonly [string, Znode]) =>
    states.some((state) => {
      const old = state.get(root + rest);
      return old && !isSame(old, flag === 'overwrite' ? { ...now, value: old.value } : now);
    });
  const accepts = states.length > 1 && !scene.draws.oneIn(4);
  const mayRefuse =
    saved.mayBeMasked ||
    (states.length > 1 && !accepts) ||
    states.some((state) => mayNotFit(scene, state, root, to)) ||
    subtreeOf(scene.tree, to).entries().some(isInTheWay);
  const step = await scene.perform({
    call: importCall(scene, saved.file, to, [flag, accepts ? 'accept' : '']),
    changes: [to],
    ...(flag === 'open' && { namedReaders: () => [...scene.site.users.keys()] }),
  });
  if (checkOutcome(scene, 'import', step, mayRefuse)) checkImport(scene, saved, to, step, flag);
  await afterChange(scene, 'import', step);
}

function importCall({ draws }: Scene, file: string, path: string, flags: readonly Flag[]): Call {
  const given = flags.flatMap((flag) => (flag === '' ? [] : [spellings[flag]]));
  if (!draws.oneIn(3))
    return shell('super', ['import', ...given.map(([option]) => option), path, file]);
  const query = [`path=${encodeURIComponent(path)}`, ...given.map(([, parameter]) => parameter)];
  return http('super', `POST /import?${query.join('&')}`, readFileSync(file, 'utf8'));
}

function checkImport(scene: Scene, saved: Export, to: string, step: Step, flag: Flag): void {
  const sources = saved.states.map((state) => lasting(subtreeOf(state, saved.root)));
  const written = writtenAt(scene, step, to);
  const mayChangeAcls = flag === 'open' || isResettled(scene, saved.root, to);
  const flaws: (Flaw | null)[] = [];
  for (const rest of new Set([...written.keys(), ...(sources[0]?.keys() ?? [])])) {
    const path = to + rest;
    const originals = sources.map((source) => source.get(rest));
    const isStable = originals.every((each) => each?.czxid === originals[0]?.czxid);
    const isTouched = step.otherEdits.some((edit) => isWithin(path, edit.path));
    const isNew = !step.states[0].has(path);
    if (!written.has(rest) && (!isStable || isTouched)) continue;
    if (isNew) {
      const copy = written.get(rest);
      flaws.push(
        slightest(originals.map((each) => flawOf('import', path, [each, copy], mayChangeAcls))),
      );
      continue;
    }
    // A znode that exists already keeps its ACL and its kind.
    const now = written.get(rest) ?? scene.tree.get(path);
    if (!originals.some((original) => original?.value === now?.value)) {
      const details = `${path} is ${znodeText(now)}, and was exported as ${znodeText(originals[0])}`;
      throw new Fault('success', 'import succeeds, but leaves another value', details);
    }
  }
  const flaw = gravest(flaws);
  if (flaw !== null) throw flaw.fault;
  const lost = step.edits.find(
    ({ before, after }) =>
      before?.value && before.value !== after?.value && (!after || flag !== 'overwrite'),
  );
  if (lost) throw new Fault('success', 'import destroys a value without being asked to', lost.path);
}
