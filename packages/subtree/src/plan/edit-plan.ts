import type { Acl, ErrorCode } from '@meerkat/protocol';
import type { LiveZnode, Numbers, Write } from '../tree/live-tree.ts';
import type { SourceWalk } from '../tree/source-walk.ts';
import type { Curtain } from './curtain.ts';
import { type Edit, isSameData } from './edit.ts';
import { isWider } from './readers.ts';

/** Edits that fit the present state of a running ensemble. */
export interface EditPlan {
  /** In the order of writing. That is the one of `compareEdits` if the plan can have a journal. */
  readonly edits: readonly Edit[];
  /** The edits that do not fit. They are not among `edits`. */
  readonly conflicts: readonly EditConflict[];
  /** The existing znodes among those of edits, their parents, and `minimums`. */
  readonly present: ReadonlyMap<string, LiveZnode>;
  /** The numbers that znodes must reach. */
  readonly minimums: ReadonlyMap<string, Numbers>;
  /** The edits of interrupted runs. The ACL versions of their creates may still be too low. */
  readonly earlierEdits?: readonly Edit[];
  readonly curtain: Curtain | null;
  readonly notes: readonly PlanNote[];
  /** The ACLs of the parents that the earlier plans of a series create. */
  readonly plannedAcls?: ReadonlyMap<string, readonly Acl[]>;
  /** The ACLs that the earlier plans of a repair set before the values of their znodes. */
  readonly earlyAcls?: Iterable<readonly [string, readonly Acl[]]>;
  /** The counters among `minimums` as the earlier plans of a series leave them. */
  readonly plannedCounters?: ReadonlyMap<string, number>;
  /** The walk that has read the source of a copy. */
  readonly source?: SourceWalk;
  /** Number of writes in a part. Without it, the plan is one transaction if it fits into one. */
  readonly partWritesMax?: number;
  /** Whether it is one of several plans of a repair, and so gains nothing from one long multi. */
  readonly isDivided?: boolean;
  /** Whether the plan has to be one transaction. */
  readonly isAtomic?: boolean;
  /** Whether it writes whatever has become of its znodes, as zkCli's `deleteall` does. */
  readonly isUnconditional?: boolean;
  /** A check that each of its multis begins with. */
  readonly guard?: Write | undefined;
}

/** The fields of a plan that has nothing but edits. */
export const plainPlan: Pick<EditPlan, 'conflicts' | 'minimums' | 'curtain' | 'notes'> = {
  conflicts: [],
  minimums: new Map(),
  curtain: null,
  notes: [],
};

/** A znode that prevents an edit. */
export interface EditConflict {
  readonly path: string;
  /** The rest of a sentence that starts with the path. */
  readonly reason: string;
  /** The error with which a server would refuse the edit, if it would. */
  readonly code?: ErrorCode;
  /** The name of the reason in the report of an import. */
  readonly name?:
    | 'differs'
    | 'ephemeral'
    | 'unreadable'
    | 'noParent'
    | 'maskedAcl'
    | 'reserved'
    | 'readers'
    | 'sourceChanged';
}

/** A key of a JSON value that changes. Null stands for a missing key. */
export interface KeyChange {
  readonly key: string;
  readonly before: string | null;
  readonly after: string | null;
}

/** A fact about a znode that an operator should know before applying a plan. */
export type PlanNote = { readonly path: string } & (
  | {
      readonly type:
        | 'ephemeral'
        | 'extra'
        | 'otherAcl'
        | 'unseenDeletion'
        | 'unchanged'
        | 'lowCounter'
        | 'unknownKind'
        | 'otherKind'
        | 'partialExport';
    }
  | { readonly type: 'merged'; readonly keys: readonly KeyChange[] }
);

/** Returns why an edit would show a value to clients that could not read it where it comes from. */
export function exposure(edit: Edit, znode: LiveZnode): string | null {
  if ('content' in edit) return null;
  const state = edit.states?.[1];
  if (state === undefined) return null;
  if (edit.type === 'set') {
    const hasSameAcl = znode.czxid === state.czxid && znode.aversion === state.aversion;
    if (hasSameAcl || !isWider(znode.acl, state.acl)) return null;
    return 'has a wider ACL than that value had, so more clients could read it: narrow the ACL first, or take it back too';
  }
  const hasSameData =
    znode.mzxid === state.mzxid ||
    (znode.data !== undefined && isSameData(edit.path, znode.data, state.data));
  if (hasSameData || !isWider(edit.to, znode.acl)) return null;
  return 'has another value than it had under that ACL, which would show it to more clients';
}
