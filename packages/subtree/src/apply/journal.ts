import type { SessionTicket } from '@meerkat/client/browser';
import { PathMap, type Zxid } from '@meerkat/protocol';
import { compareEdits, type Edit, invertEdit } from '../plan/edit.ts';
import { openedPlan, type RepairPlan, type StoredPlan } from '../plan/repair-plan.ts';
import type { Numbers } from '../tree/live-tree.ts';
import type { Baseline } from './baselines.ts';
import type { ProgressPlace } from './progress-znode.ts';
import type { ChangeStart } from './written.ts';

/** The durable record of one plan. A run can resume or roll back at each step. */
export interface Journal {
  readonly plan: RepairPlan;
  readonly progress: Progress;
  /** Replaces `progress`, and returns when that is durable. */
  save(progress: Progress): void;
}

/**
 * The journals of a repair with several parts. It is itself the journal of the first plan, whose
 * progress also has what concerns all plans.
 */
export interface RepairJournal extends Journal {
  readonly planCount: number;
  /** @param plan saves the reading of its file, if the caller has it */
  readonly at: (position: number, plan?: RepairPlan) => Journal;
}

/** The durable files of a repair, by the position of the plan. Its writes are synchronous. */
export interface JournalFiles {
  readPlan(position: number): StoredPlan;
  writePlan(position: number, plan: StoredPlan): void;
  /** Null until it is written. */
  readProgress(position: number): Progress | null;
  writeProgress(position: number, progress: Progress): void;
}

/** Positions in the edits of a journal. Journals of earlier releases lack the optional fields. */
export interface Progress {
  /** Number of edits that are never sent again. */
  readonly written: number;
  /** Number of edits that may have been written. */
  readonly sent: number;
  /** The last edit whose first half may be written. That half leaves the znode without a value. */
  readonly half?: number;
  readonly isRollingBack: boolean;
  /** Number of plans of the repair. Default 1. */
  readonly planCount?: number;
  /** The change that the runs write; after a roll-back has begun, that of the roll-back. */
  readonly change?: (ChangeStart & { readonly message: string }) | undefined;
  /** The session of the last run. */
  readonly session?: SessionTicket | undefined;
  readonly place?: ProgressPlace | undefined;
  /** A number that the part from `written` to `sent` changes, as it was before. */
  readonly sentinel?: Sentinel | undefined;
  /** The transactions of all written parts. Absent if one of them may be unknown. */
  readonly zxids?: readonly Zxid[] | undefined;
  /** In place of `sentinel`, if there is no progress znode, or the part has no room to write it. */
  readonly baselines?: ReadonlyMap<string, Baseline> | undefined;
  /** The edits that no run has written, because other clients have done or prevented them. */
  readonly unwritten?: ReadonlySet<number>;
  /** The reasons why edits were skipped. */
  readonly skipped?: ReadonlyMap<number, string>;
  /** In earlier journals, the answered part that has created the root of the curtain. */
  readonly rootZxid?: Zxid | undefined;
  /** The progress of `rollBackJournal`. */
  readonly back?: Progress;
}

/** The version of the progress znode, or the ACL version of a znode that gets another ACL. */
export interface Sentinel {
  readonly path: string;
  readonly czxid: number | undefined;
  readonly version?: number;
  readonly aversion?: number;
}

/**
 * Writes the journals of a new repair. They count only when the last file is written.
 *
 * @param pause is awaited between two files
 */
export async function beginJournal(
  files: JournalFiles,
  plans: Iterable<StoredPlan>,
  pause: () => Promise<unknown>,
): Promise<RepairJournal> {
  let planCount = 0;
  for (const plan of plans) {
    if (planCount > 0) await pause();
    files.writePlan(planCount++, plan);
  }
  files.writeProgress(0, { ...start, planCount });
  return openJournal(files) as RepairJournal;
}

/** Returns the journals of an interrupted repair; null when there are none. */
export function openJournal(files: JournalFiles): RepairJournal | null {
  if (files.readProgress(0) === null) return null;
  const first = journalAt(files, 0);
  return Object.assign(first, {
    planCount: first.progress.planCount ?? 1,
    at: (position: number, plan?: RepairPlan) =>
      position === 0 ? first : journalAt(files, position, plan),
  });
}

function journalAt(files: JournalFiles, position: number, plan?: RepairPlan): Journal {
  const journal = {
    plan: plan ?? openedPlan(files.readPlan(position)),
    progress: files.readProgress(position) ?? start,
    save(progress: Progress): void {
      files.writeProgress(position, progress);
      journal.progress = progress;
    },
  };
  return journal;
}

/** Returns the inverses of the edits that may have been written, as a journal within the other. */
export function rollBackJournal(journal: Journal): Journal {
  const { plan, progress } = journal;
  const edits = plan.edits
    .flatMap((edit, position) => {
      if (isHalfWritten(progress, position)) return withoutValue(edit);
      return mayBeWritten(progress, position) ? edit : [];
    })
    .map(invertEdit)
    .sort(compareEdits);
  const minimums = new PathMap<Numbers>();
  for (const { type, path } of edits) {
    const znode = plan.present.get(path);
    if (type === 'create' && znode !== undefined) minimums.set(path, { ...znode, aversion: 0 });
  }
  return {
    plan: { ...plan, edits, minimums, branches: [plan.branches[1], plan.branches[0]] },
    get progress() {
      return journal.progress.back ?? start;
    },
    save: (back) => journal.save({ ...journal.progress, back }),
  };
}

/** Whether a run may have written the edit at a position. */
export function mayBeWritten({ sent, unwritten }: Progress, position: number): boolean {
  return position >= 0 && position < sent && !unwritten?.has(position);
}

/** Whether a run may have written the first half of the edit at a position, and not its value. */
export function isHalfWritten(progress: Progress, position: number): boolean {
  return position === progress.half && !mayBeWritten(progress, position);
}

function withoutValue(edit: Edit): Edit {
  if (edit.type === 'create') return { ...edit, content: { ...edit.content, data: null } };
  return edit.type === 'set' ? { ...edit, to: null } : edit;
}

const start: Progress = { written: 0, sent: 0, isRollingBack: false, zxids: [] };
