import { formatZxid, isInSubtree, OpCode } from '@meerkat/protocol';
import { isProgressPath } from '@meerkat/subtree';
import { demand } from '@meerkat/world';
import { joinHalves } from './halves.ts';
import type { Attempt, Job, Run } from './job.ts';
import { isWider, withCommonReaders, withRead } from './readers.ts';
import type { Revision, Timeline, ZnodeState } from './timeline.ts';

/** The two values of a znode that are written separately. */
export const fields = ['data', 'acl'] as const;
/** One of `fields`. */
export type Field = (typeof fields)[number];

/** An attempt as the timeline shows it. Nothing here is derived from the plan. */
export class AttemptTruth {
  readonly attempt: Attempt;
  readonly job: Job;
  readonly timeline: Timeline;
  /** The changes of all its runs, in order. */
  readonly own: readonly Revision[];
  /** Its first trial. The plan was made before, so it knows of no later change. */
  readonly plannedZxid: number;
  /** The first halves of huge values that an interruption has left without their second one. */
  readonly unfinished: readonly Revision[];
  readonly #runs: ReadonlyMap<string | null, Run>;

  constructor(attempt: Attempt, timeline: Timeline) {
    this.attempt = attempt;
    this.job = attempt.job;
    this.timeline = timeline;
    this.#runs = new Map(attempt.runs.map((run) => [run.session, run]));
    const own = timeline.paths
      .filter((path) => !isProgressPath(path))
      .flatMap((path) => timeline.revisions(path, attempt.startZxid))
      .filter((revision) => this.isOwn(revision))
      .sort((a, b) => a.zxid - b.zxid);
    const { joined, unfinished } = joinHalves(own, (path) =>
      [this.good(path), timeline.at(path, attempt.startZxid)].map((state) => state?.data),
    );
    [this.own, this.unfinished] = [joined, unfinished];
    const trial = timeline.transactions.find((each) => {
      return this.isOwn(each) && each.type !== OpCode.createSession;
    });
    this.plannedZxid = trial?.zxid ?? Infinity;
  }

  /** Whether one of its runs has sent a transaction. */
  isOwn({ session }: { readonly session: string }): boolean {
    return this.#runs.has(session);
  }

  /** Whether a subtree has a znode whose huge value an interruption has kept from following. */
  isAboveUnfinished(root: string): boolean {
    return this.unfinished.some(({ path }) => isInSubtree(path, root));
  }

  /** Whether a change is part of its roll-back. */
  isRollBack({ session }: Revision): boolean {
    return this.#runs.get(session)?.mode === 'rollBack';
  }

  /** Returns the changes of other sessions. */
  others(path: string, afterZxid: number, throughZxid: number = Infinity): Revision[] {
    return this.timeline.revisions(path, afterZxid, throughZxid).filter((one) => !this.isOwn(one));
  }

  /** Returns the znode before the accident. Ephemerals are left out. */
  good(path: string): ZnodeState | null {
    return lasting(this.timeline.at(path, this.job.goodZxid));
  }

  /** Whether the command line asks for the value of `good`, or for its absence. */
  asksFor(path: string, field: Field): boolean {
    const { job } = this;
    if (!isInSubtree(path, job.path)) return false;
    const good = this.good(path);
    if (job.command === 'undo')
      return lasting(this.timeline.at(path, job.badZxid))?.[field] !== good?.[field];
    return good === null ? job.deleteExtra : field === 'data' || job.acl;
  }

  /** Returns a field as it is without the curtain. */
  value(path: string, state: ZnodeState | null, field: Field): string | undefined {
    if (state === null || field === 'data') return state?.data;
    return this.job.curtain && path === this.job.path ? withRead(state.acl) : state.acl;
  }

  /** Whether a change leaves all values alone: it moves the curtain, or raises an ACL version. */
  isNeutral({ path, before, after, type }: Revision): boolean {
    return type === 'setAcl' && this.value(path, before, 'acl') === this.value(path, after, 'acl');
  }

  /**
   * Whether a change takes from an ACL just the readers that the wanted one lacks, because that one
   * has further readers, who must not see the present value.
   */
  isTemporaryAcl({ path, before, after, type }: Revision): boolean {
    const good = this.good(path);
    const [from, to] = [before, after].map((state) => this.value(path, state, 'acl'));
    if (type !== 'setAcl' || good === null || from === undefined) return false;
    return isWider(good.acl, from) && to !== from && to === withCommonReaders(from, good.acl);
  }

  /** @throws Violation of `rule` unless `holds` */
  demand(holds: boolean, rule: string, path: string): void {
    demand(holds, rule, () => {
      const { job, startZxid } = this.attempt;
      const changes = this.timeline.revisions(path, job.badZxid).map((revision) => {
        const author = this.#runs.get(revision.session)?.mode ?? 'other';
        return `${revision.type} at ${formatZxid(revision.zxid)} (${author})`;
      });
      return `${job.command} ${job.path} from ${formatZxid(startZxid)} on; ${path}: ${changes.join(', ') || 'no change'}`;
    });
  }
}

/** Returns a znode unless it is ephemeral. */
export function lasting(state: ZnodeState | null): ZnodeState | null {
  return state?.kind === 'ephemeral' ? null : state;
}
