import { formatZxid, isInSubtree, joinPaths, parentOf } from '@meerkat/protocol';
import { demand, textOf } from '@meerkat/world';
import { lasting } from './attempt-truth.ts';
import { joinHalves } from './halves.ts';
import type { SeriesJob, SeriesRun } from './job.ts';
import { isExposed, isWider } from './readers.ts';
import { aclText, type Revision, type Timeline, type ZnodeState } from './timeline.ts';

/** Compares a run of a series with the timeline. Nothing here is derived from its plans. */
export class SeriesChecker {
  readonly #run: SeriesRun;
  readonly #job: SeriesJob;
  readonly #timeline: Timeline;
  /** The changes of the run. */
  readonly #own: readonly Revision[];
  /** The changes of other sessions from its start to its end. */
  readonly #others: readonly Revision[];
  /** The znodes of an import by their full paths. */
  readonly #imported: ReadonlyMap<string, Pick<ZnodeState, 'data' | 'acl'>>;

  constructor(run: SeriesRun, timeline: Timeline) {
    this.#run = run;
    this.#job = run.job;
    this.#timeline = timeline;
    const later = timeline.paths.flatMap((path) => timeline.revisions(path, run.startZxid));
    this.#others = later.filter(({ session, zxid }) => {
      return session !== run.session && zxid <= (run.end?.zxid ?? Infinity);
    });
    this.#imported = new Map(
      run.job.exported.map(({ path, data, acl }) => [
        joinPaths(run.job.path, path),
        { data: textOf(data), acl: aclText(acl) },
      ]),
    );
    const wanted = (path: string) =>
      run.job.command === 'import'
        ? [this.#imported.get(path)?.data]
        : timeline.states(this.#sourceOf(path), run.startZxid, Infinity).map((each) => each?.data);
    const own = later.filter(({ session }) => session === run.session);
    this.#own = joinHalves(own, wanted).joined;
  }

  /** @throws Violation */
  check(): void {
    const { command, path } = this.#job;
    for (const revision of this.#own) {
      const isHidden = !isExposed(this.#timeline, revision);
      this.#demand(isHidden, 'no value gets a wider ACL', revision.path);
      this.#demand(
        this.#isAsked(revision),
        'a command writes only the wanted state',
        revision.path,
      );
      if (revision.before !== null && command !== 'deleteall') this.#checkOverwritten(revision);
      if (command === 'copy') this.#checkCopiedNumber(revision);
      if (command === 'move') this.#checkMoved(revision);
    }
    this.#checkWritten();
    const { end } = this.#run;
    if (end?.isDone) this.#checkDone(end.zxid);
    else if (end !== null) {
      const hasCause = this.#others.some((other) => isInSubtree(other.path, parentOf(path)));
      this.#demand(hasCause || this.#hasConflict(), 'a command refuses only for a cause', path);
    }
  }

  #isAsked({ path, type, after, zxid }: Revision): boolean {
    const { command, target, overwrite } = this.#job;
    if (after === null)
      return command !== 'copy' && command !== 'import' && isInSubtree(path, this.#job.path);
    if (command === 'import') {
      const wanted = this.#imported.get(path);
      const isAllowed = type === 'create' ? after.acl === wanted?.acl : type === 'set' && overwrite;
      return isAllowed && after.data === wanted?.data && after.kind !== 'ephemeral';
    }
    if (type !== 'create' || target === this.#job.path || !isInSubtree(path, target)) return false;
    const source = this.#sourceOf(path);
    const states = this.#timeline.states(source, this.#run.startZxid, this.#seenZxid(zxid));
    const isCopy = states.some((state) => isSame(lasting(state), after));
    return isCopy && !isInSubtree(source, target);
  }

  #checkOverwritten({ path, zxid }: Revision): void {
    const isSeen = this.#timeline.revisions(path, this.#seenZxid(zxid), zxid - 1).length === 0;
    const rule = this.#job.isConfirmed
      ? 'a confirmed change meets only what its preview saw'
      : 'no write of another client is overwritten';
    this.#demand(isSeen, rule, path);
  }

  /** The last transaction that a change can know of: by the confirmed preview, or by any read. */
  #seenZxid(zxid: number): number {
    const { preview, readZxids } = this.#run;
    return preview?.zxid ?? readZxids.findLast((each) => each < zxid) ?? 0;
  }

  /** From its creation on, the parent of a copied item gives out only higher numbers. */
  #checkCopiedNumber({ path }: Revision): void {
    const number = Number(/\d{10}$/.exec(path)?.[0] ?? -1);
    const parent = this.#own.find((own) => own.path === parentOf(path));
    const isHigh = !parent || this.#timeline.counter(parent.path, parent.zxid) > number;
    this.#demand(isHigh, 'no sequence number is given out twice', path);
  }

  #checkMoved({ path, zxid, before }: Revision): void {
    const timeline = this.#timeline;
    const source = before === null ? this.#sourceOf(path) : path;
    const target = this.#targetOf(source);
    const [old, moved] = [source, target].map((each) => {
      return this.#own.find((own) => own.path === each && own.zxid === zxid);
    });
    const isWhole = this.#own.some((own) => own.path === this.#job.path && own.zxid === zxid);
    this.#demand(isWhole && !!old && !!moved, 'a move is all or nothing', path);
    const [from, to] = [old?.before ?? null, moved?.after ?? null];
    this.#demand(isSame(from, to), 'a move loses no write of another client', source);
    this.#demand((to?.version ?? 0) >= (from?.version ?? 0), 'a move continues versions', target);
    const isHigh = timeline.counter(target, zxid) >= timeline.counter(source, zxid - 1);
    this.#demand(isHigh, 'no sequence number is given out twice', target);
  }

  #checkWritten(): void {
    const { written, session } = this.#run;
    const zxids: number[] = this.#timeline.transactions
      .filter((each) => each.session === session && each.changes.length > 0)
      .map(({ zxid }) => zxid);
    if (written.isUnanswered && zxids.length > written.zxids.length) zxids.pop();
    const { path } = this.#job;
    this.#demand(zxids.join() === written.zxids.join(), 'a run reports its zxids', path);
    const answered = this.#own.filter(({ zxid }) => zxids.includes(zxid));
    const isCounted = written.editCount === answered.length;
    this.#demand(isCounted, 'a run reports the number of its changes', path);
  }

  #checkDone(endZxid: number): void {
    const { command, path: root, target } = this.#job;
    const { startZxid, preview } = this.#run;
    const timeline = this.#timeline;
    const demandDone = (holds: boolean, path: string): void =>
      this.#demand(holds, 'a success means the wanted state', path);
    const statesOf = (path: string) => timeline.states(path, startZxid, endZxid);
    if (command === 'import') {
      for (const [path, { data }] of this.#imported)
        demandDone(
          statesOf(path).some((state) => lasting(state)?.data === data),
          path,
        );
    } else if (command === 'copy') {
      const copies = new Set(this.#own.map(({ path }) => path));
      for (const path of timeline.paths) {
        const isSource = isInSubtree(path, root) && !isInSubtree(path, target);
        if (isSource && statesOf(path).every(lasting))
          demandDone(copies.has(this.#targetOf(path)), path);
      }
    } else demandDone(statesOf(root).includes(null), root);
    // A deletion goes on without a parent that another client has deleted.
    const gone = command === 'delete' ? this.#others.filter(({ after }) => !after).length : 0;
    const missing = (preview?.editCount ?? this.#own.length) - this.#own.length;
    this.#demand(missing >= 0 && missing <= gone, 'a success has all changes of its preview', root);
  }

  /** Whether the tree at the start does not allow the command. */
  #hasConflict(): boolean {
    const { command, path: root, target, overwrite, maxBuffer } = this.#job;
    const at = (path: string) => this.#timeline.at(path, this.#run.startZxid);
    if (command === 'import') {
      return [...this.#imported].some(([path, { data, acl }]) => {
        const znode = at(path);
        if (znode === null) return at(parentOf(root)) === null;
        const isReplaceable = overwrite && !isWider(znode.acl, acl);
        return znode.kind === 'ephemeral' || (znode.data !== data && !isReplaceable);
      });
    }
    if (at(root) === null || (target !== root && at(target) !== null)) return true;
    if (command !== 'move') return false;
    const paths = this.#timeline.paths.filter((path) => isInSubtree(path, root));
    return maxBuffer === 1024 || paths.some((path) => at(path)?.kind === 'ephemeral');
  }

  #sourceOf(path: string): string {
    return this.#job.path + path.slice(this.#job.target.length);
  }

  #targetOf(path: string): string {
    return this.#job.target + path.slice(this.#job.path.length);
  }

  #demand(holds: boolean, rule: string, path: string): void {
    demand(holds, rule, () => {
      const { job, startZxid, session, error } = this.#run;
      const changes = this.#timeline.revisions(path, startZxid).map((each) => {
        return `${each.type} at ${formatZxid(each.zxid)} (${each.session === session ? 'own' : 'other'})`;
      });
      return `${job.command} ${job.path} from ${formatZxid(startZxid)} on (${error ?? 'no error'}); ${path}: ${changes.join(', ') || 'no change'}`;
    });
  }
}

function isSame(one: ZnodeState | null, other: ZnodeState | null): boolean {
  return one?.data === other?.data && one?.acl === other?.acl;
}
