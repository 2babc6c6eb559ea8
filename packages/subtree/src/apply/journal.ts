import type { SessionTicket } from '@meerkat/client/browser';
import type { Zxid } from '@meerkat/protocol';
import { compareEdits, invertEdit } from '../plan/edit.ts';
import type { EditPlan } from '../plan/edit-plan.ts';
import type { Numbers } from '../tree/live-tree.ts';
import type { Mark } from './marks.ts';
import type { ProgressPlace } from './progress-znode.ts';

/** The durable record of a plan with several parts. A run can resume or roll back at each step. */
export interface Journal {
  readonly plan: EditPlan;
  readonly progress: Progress;
  /** Replaces `progress`, and returns when that is durable. */
  save(progress: Progress): void;
}

/** Positions in the edits of a journal. Journals of earlier releases lack the optional fields. */
export interface Progress {
  /** Number of edits that are never sent again. */
  readonly written: number;
  /** Number of edits that may have been written. */
  readonly sent: number;
  readonly isRollingBack: boolean;
  /** The session of the last run. */
  readonly session?: SessionTicket | undefined;
  readonly place?: ProgressPlace | undefined;
  /** A number that the part from `written` to `sent` changes, as it was before. */
  readonly witness?: Witness | undefined;
  /** The transactions of all written parts. Absent if one of them may be unknown. */
  readonly zxids?: readonly Zxid[] | undefined;
  /** In place of `witness`, if there is no progress znode, or the part has no room to write it. */
  readonly marks?: ReadonlyMap<string, Mark> | undefined;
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
export interface Witness {
  readonly path: string;
  readonly czxid: number | undefined;
  readonly version?: number;
  readonly aversion?: number;
}

/** Returns the content of a new journal. Only its edits have data. */
export function startOfJournal(plan: EditPlan): Pick<Journal, 'plan' | 'progress'> {
  const { edits, minimums, curtain } = plan;
  const present = new Map(
    [...plan.present].map(([path, znode]) => [path, { ...znode, data: undefined }]),
  );
  return { plan: { edits, present, minimums, curtain, conflicts: [], notes: [] }, progress: start };
}

/** Returns the inverses of the edits that may have been written, as a journal within the other. */
export function rollBackJournal(journal: Journal): Journal {
  const { plan, progress } = journal;
  const edits = plan.edits
    .filter((_, position) => mayBeWritten(progress, position))
    .map(invertEdit)
    .sort(compareEdits);
  const minimums = new Map<string, Numbers>();
  for (const { type, path } of edits) {
    const znode = plan.present.get(path);
    if (type === 'create' && znode !== undefined) minimums.set(path, { ...znode, aversion: 0 });
  }
  return {
    plan: { ...plan, edits, minimums },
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

const start: Progress = { written: 0, sent: 0, isRollingBack: false, zxids: [] };
