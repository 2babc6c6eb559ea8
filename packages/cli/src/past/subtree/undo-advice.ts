import type { PlanReport } from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { historyCommand, type PastPlace, pastCommand } from '../store-commands.ts';
import type { UndoSubject } from './subtree-options.ts';

/** The changes that an undo takes back. */
export interface Undone {
  readonly subject: UndoSubject;
  readonly firstZxid: number;
  readonly lastZxid: number;
  /** Of the options `--path` and `--session`. */
  readonly path?: string | undefined;
  readonly session?: string | undefined;
  readonly place: PastPlace;
}

/** Names the command that tells more than the plan of an undo; null if there is no need. */
export function undoAdvice(plan: PlanReport, undone: Undone, isPreview: boolean): string | null {
  const { subject, firstZxid, lastZxid, path = '/', session, place } = undone;
  if (plan.parts === 0 && plan.skipped.length === 0 && typeof subject === 'string')
    return `Nothing of that change is left to undo. For an earlier one, pass its zxid from: ${historyCommand(subject, place)}`;
  const [first, second] = plan.edits.filter(({ type }) => type === 'set');
  if (first === undefined || !isPreview) return null;
  const paths = second === undefined ? [first.path] : ['-r', path];
  const range = ['--since', formatZxid(firstZxid), '--until', formatZxid(lastZxid)];
  const author = session === undefined ? [] : ['--session', session];
  const words = ['history', 'diff', ...paths, ...range, ...author];
  return `To see the values that it takes back: ${pastCommand(words, place)}`;
}
