import {
  type Acl,
  depthOf,
  ErrorCode,
  PathMap,
  PathSet,
  parentOf,
  pathDepthMax,
} from '@meerkat/protocol';
import { subtreeLimits } from '../base/limits.ts';
import { closedAcl } from '../plan/curtain.ts';
import { type Edit, isSameAcl } from '../plan/edit.ts';
import type { EditConflict, EditPlan } from '../plan/edit-plan.ts';
import { tooLargeReason } from '../plan/plan-copy.ts';
import type { Abilities } from '../tree/abilities.ts';
import type { LiveTree, Write } from '../tree/live-tree.ts';
import { Counters } from './counters.ts';
import { divideUnit } from './large-values.ts';
import { joinParts, multiBytes, type Part, type SizedPart, writesBytes } from './parts.ts';

/** The transactions of a plan. Each write expects the version that the plan has read. */
export class Schedule {
  readonly parts: readonly Part[];
  /** The znodes whose sequence counters are raised. */
  readonly raisedCounters: readonly string[];
  /** The edits that exceed a limit, or whose numbers cannot be kept. */
  readonly obstacles: EditConflict[] = [];
  readonly #plan: EditPlan;
  readonly #raises: Abilities['raises'];
  readonly #tree: Pick<LiveTree, 'chroot' | 'requestBytesMax'>;
  readonly #counters: Counters;
  /** ACL versions after the writes so far. */
  readonly #aversions = new PathMap<number>();
  #stepsLeft: number = subtreeLimits.stepsMax;

  constructor(
    plan: EditPlan,
    raises: Abilities['raises'],
    tree: Pick<LiveTree, 'chroot' | 'requestBytesMax'>,
  ) {
    this.#plan = plan;
    this.#raises = raises;
    this.#tree = tree;
    this.#counters = new Counters(plan, raises);
    this.raisedCounters = this.#counters.parents;
    const aclParts = (isEarly: boolean): Part[] =>
      plan.edits
        .filter((edit) => edit.type === 'setAcl')
        .filter((edit) => (edit.isEarly ?? false) === isEarly)
        .map((edit) => ({ ...this.#setAcl(edit.path, edit.to), editCount: 1, lastEdit: edit }));
    const creates = [
      ...(plan.earlierEdits ?? []).filter((edit) => this.#keepsAcl(edit)),
      ...plan.edits,
    ];
    this.parts = [
      ...aclParts(true),
      ...this.#behindCurtain(this.#multis()),
      ...creates.flatMap((edit) =>
        edit.type === 'create' ? this.#raiseAversion(edit.path, edit.content.acl) : [],
      ),
      ...aclParts(false),
    ];
  }

  /** Returns one multi if the plan allows that and all fits, and otherwise short ones. */
  #multis(): Part[] {
    const { edits, partWritesMax, isAtomic, isDivided, guard } = this.#plan;
    const { chroot, requestBytesMax } = this.#tree;
    const units: SizedPart[] = [];
    for (const edit of edits) if (edit.type !== 'setAcl') units.push(...this.#unitsOf(edit));
    for (const { path, pair, count } of this.#counters.low) {
      const unit = { writes: pair, editCount: 0, bytes: writesBytes(pair, chroot) };
      if (count > 1 && !this.#takeSteps(path, 'sequence counter', count)) continue;
      for (let i = 0; i < count; i++) units.push(unit);
    }
    const bytes = partWritesMax === undefined ? this.#bytesOfOne(units) : Infinity;
    // A transaction is somewhat longer than its request.
    const guards = guard ? [guard] : [];
    const roomBytes = isAtomic ? requestBytesMax - multiBytes : 0.9 * requestBytesMax;
    const bytesMax = roomBytes - writesBytes(guards, chroot);
    if (isAtomic && bytes > bytesMax && this.obstacles.length === 0)
      this.#refuse(edits.at(-1)?.path ?? '/', tooLargeReason, ErrorCode.marshallingError);
    // A single multi writes the progress znode too, beside a setACL and in a resumed run.
    const isOne = bytes <= (isAtomic ? bytesMax : bytesMax - progressWriteBytes);
    const parts =
      partWritesMax === undefined && !isDivided && isOne
        ? joinParts(units, Infinity, Infinity)
        : joinParts(
            units,
            partWritesMax === undefined
              ? bytesMax - progressWriteBytes
              : Math.min(bytesMax, subtreeLimits.partBytesMax),
            partWritesMax ?? subtreeLimits.partWritesMax,
          );
    return parts.flatMap((part) => {
      const [first] = part.writes;
      if (!first?.isPlain)
        return { ...part, writes: [...guards, ...this.#counters.raise(part.writes)] };
      const raises = first.op === 'create' ? this.#counters.raiseBefore(first.path) : [];
      const before = [...guards, ...raises];
      return before.length === 0 ? part : [{ writes: before, editCount: 0 }, part];
    });
  }

  /** The size of a single transaction, with the temporary children that its raises need. */
  #bytesOfOne(units: readonly Part[]): number {
    const { chroot } = this.#tree;
    const ownBytes = units.reduce((sum, { writes }) => sum + writesBytes(writes, chroot), 0);
    const parents = new PathSet(this.#counters.parents);
    if (parents.size === 0) return ownBytes;
    for (const { type, path } of this.#plan.edits)
      if (type === 'create') parents.delete(parentOf(path));
    const writes = [...parents].flatMap((path) => this.#counters.mayAdd(path));
    return ownBytes + writesBytes(writes, chroot);
  }

  #unitsOf(edit: Exclude<Edit, { type: 'setAcl' }>): SizedPart[] {
    const { path } = edit;
    const { chroot } = this.#tree;
    const isDeep = path.length > pathDepthMax && depthOf(chroot + path) > pathDepthMax;
    if (edit.type === 'create' && isDeep)
      this.#refuse(
        path,
        `has over ${pathDepthMax} levels, which is the limit`,
        ErrorCode.badArguments,
      );
    const writes = this.#writesOf(edit);
    const added = edit.type === 'create' ? this.#counters.mayAdd(path) : [];
    const bytes = writesBytes(writes, chroot) + writesBytes(added, chroot);
    const unit = { writes, editCount: 1, lastEdit: edit, bytes };
    if (bytes + multiBytes <= this.#tree.requestBytesMax) return [unit];
    const units = this.#plan.isAtomic ? null : divideUnit(unit, edit, added, this.#tree);
    if (units !== null) return units;
    const reason =
      writes.length > 2
        ? cannotKeep('version')
        : `needs a request of ${bytes + multiBytes} bytes, and the limit is ${this.#tree.requestBytesMax}: see jute.maxbuffer`;
    this.#refuse(path, reason, ErrorCode.marshallingError);
    return [unit];
  }

  #writesOf(edit: Exclude<Edit, { type: 'setAcl' }>): Write[] {
    const { path } = edit;
    const { present, minimums, isUnconditional } = this.#plan;
    const version = edit.type === 'create' ? 0 : (present.get(path)?.version ?? 0);
    if (edit.type === 'delete')
      return [{ op: 'delete', path, version: isUnconditional ? -1 : version }];
    const minimum = minimums.get(path)?.version ?? 0;
    if (edit.type === 'set')
      return this.#setData(path, edit.to, version, minimum, this.#raises === 'all');
    const { data, acl, kind, ttlMs } = edit.content;
    if (minimum <= 0) return [{ op: 'create', path, data, acl, kind, ttlMs }];
    // Only a setData has a version. The data is sent once, or a large value would not fit.
    return [
      { op: 'create', path, data: null, acl, kind, ttlMs },
      // A raise also writes a znode whose ACL has no WRITE.
      ...(this.#raises === 'none'
        ? this.#setData(path, data, version, minimum, false)
        : [{ op: 'setData', path, data, version, raiseTo: minimum } as const]),
    ];
  }

  /**
   * Without `raise`, each missing version takes a write. They are in one transaction, and unseen.
   */
  #setData(
    path: string,
    data: Uint8Array | null,
    version: number,
    minimum: number,
    canRaise: boolean,
  ): Write[] {
    const missing = minimum - Math.max(0, version + 1);
    if (missing <= 0) return [{ op: 'setData', path, data, version }];
    if (canRaise) return [{ op: 'setData', path, data, version, raiseTo: minimum }];
    const length = 1 + (this.#takeSteps(path, 'version', missing) ? missing : 0);
    return Array.from({ length }, (_, step) => {
      return {
        op: 'setData',
        path,
        data: step === length - 1 ? data : null,
        version: version + step,
      };
    });
  }

  /** Whether a number may be advanced by so many writes. If not, that is an obstacle. */
  #takeSteps(path: string, number: string, count: number): boolean {
    const isAffordable = count <= this.#stepsLeft;
    if (isAffordable) this.#stepsLeft -= count;
    else this.#refuse(path, cannotKeep(number), ErrorCode.noAuth);
    return isAffordable;
  }

  #refuse(path: string, reason: string, code: ErrorCode): void {
    this.obstacles.push({ path, reason, code });
  }

  /** Whether the znode of a create exists with the ACL that it was given. */
  #keepsAcl(edit: Edit): boolean {
    const znode = this.#plan.present.get(edit.path);
    if (edit.type !== 'create' || znode === undefined || znode.isEphemeral) return false;
    return isSameAcl(znode.acl, edit.content.acl);
  }

  /** An ACL version has no `raise`, so each step is a transaction. */
  #raiseAversion(path: string, acl: readonly Acl[]): Part[] {
    const length = (this.#plan.minimums.get(path)?.aversion ?? 0) - this.#aversionOf(path);
    if (length <= 0 || !this.#takeSteps(path, 'ACL version', length)) return [];
    return Array.from({ length }, () => this.#setAcl(path, acl));
  }

  #behindCurtain(multis: readonly Part[]): readonly Part[] {
    const { curtain, present, edits } = this.#plan;
    if (curtain === null) return multis;
    const { path, isClosed, staysClosed } = curtain;
    if (!isClosed && multis.length < (staysClosed ? 1 : 2)) return multis;
    if (edits.some((edit) => edit.type === 'delete' && edit.path === path)) return multis;
    const acl = closedAcl(curtain);
    const closing = present.has(path) && !isClosed ? [this.#setAcl(path, acl)] : [];
    const closed = multis.map((part) => ({
      ...part,
      writes: part.writes.map((write) =>
        write.op === 'create' && write.path === path ? { ...write, acl } : write,
      ),
    }));
    return [...closing, ...closed, ...(staysClosed ? [] : [this.#setAcl(path, curtain.acl)])];
  }

  #setAcl(path: string, acl: readonly Acl[]): Part {
    const version = this.#aversionOf(path);
    this.#aversions.set(path, version + 1);
    return { writes: [{ op: 'setAcl', path, acl, version }], editCount: 0 };
  }

  #aversionOf(path: string): number {
    return this.#aversions.get(path) ?? this.#plan.present.get(path)?.aversion ?? 0;
  }
}

/** Room in each part of a plan for the write to its progress znode. */
const progressWriteBytes = 100;

function cannotKeep(number: string): string {
  return `cannot keep its ${number}, which would take too many writes without a superuser and Meerkat as leader`;
}
