import type { Acl } from '@meerkat/protocol';
import { archiveLimits } from '../base/limits.ts';
import { planCounters } from './counters.ts';
import { closedAcl } from './curtain.ts';
import { type Edit, isSameAcl } from './edit.ts';
import type { EditPlan } from './edit-plan.ts';
import type { Write } from './live-tree.ts';
import { joinParts, type Part } from './parts.ts';

/** The transactions of a plan. Each write expects the version that the plan has read. */
export class Schedule {
  readonly parts: readonly Part[];
  /** The znodes whose sequence counters are raised. */
  readonly raisedCounters: readonly string[];
  /** The znodes whose versions stay below their minimums, because `raise` is not available. */
  readonly lowVersions: string[] = [];
  readonly #plan: EditPlan;
  readonly #canRaise: boolean;
  readonly #counterRaises: ReadonlyMap<string, number>;
  /** ACL versions after the writes so far. */
  readonly #aversions = new Map<string, number>();

  /** @throws ArchiveError when a znode or a counter exceeds its limit */
  constructor(plan: EditPlan, canRaise: boolean, requestBytesMax: number) {
    const counters = planCounters(plan, canRaise);
    this.#plan = plan;
    this.#canRaise = canRaise;
    this.#counterRaises = counters.raises;
    this.raisedCounters = counters.parents;
    const edits = plan.edits.flatMap((edit) =>
      edit.type === 'setAcl' ? [] : [{ writes: this.#writesOf(edit), lastEdit: edit }],
    );
    const multis = joinParts(
      [...edits, ...counters.pairs.map((writes) => ({ writes }))],
      requestBytesMax,
    );
    this.parts = [
      ...this.#behindCurtain(multis),
      ...[
        ...(plan.earlierEdits ?? []).filter((edit) => this.#keepsAcl(edit)),
        ...plan.edits,
      ].flatMap((edit) =>
        edit.type === 'create' ? this.#raiseAversion(edit.path, edit.content.acl) : [],
      ),
      ...plan.edits.flatMap((edit) =>
        edit.type === 'setAcl' ? [{ ...this.#setAcl(edit.path, edit.to), lastEdit: edit }] : [],
      ),
    ];
  }

  #writesOf(edit: Exclude<Edit, { type: 'setAcl' }>): Write[] {
    const { path } = edit;
    const version = this.#plan.present.get(path)?.version ?? 0;
    if (edit.type === 'delete') return [{ op: 'delete', path, version }];
    if (edit.type === 'set')
      return [
        { op: 'setData', path, data: edit.to, version, ...this.#raiseVersion(path, version + 1) },
      ];
    const raiseTo = this.#counterRaises.get(path);
    const create = {
      op: 'create',
      path,
      ...edit.content,
      ...(raiseTo === undefined ? {} : { raiseTo }),
    } as const;
    const raise = this.#raiseVersion(path, 0);
    if (raise === null) return [create];
    // Only a setData has a version. The data is sent once, or a large value would not fit.
    return [
      { ...create, data: null },
      { op: 'setData', path, data: create.data, version, ...raise },
    ];
  }

  #raiseVersion(path: string, versionAfter: number): { raiseTo: number } | null {
    const raiseTo = this.#plan.minimums.get(path)?.version ?? 0;
    if (raiseTo <= Math.max(0, versionAfter)) return null;
    if (this.#canRaise) return { raiseTo };
    this.lowVersions.push(path);
    return null;
  }

  /** Whether the znode of a create exists with the ACL that it was given. */
  #keepsAcl(edit: Edit): boolean {
    const znode = this.#plan.present.get(edit.path);
    if (edit.type !== 'create' || znode === undefined || znode.isEphemeral) return false;
    return isSameAcl(znode.acl, edit.content.acl);
  }

  /** Sets the ACL of a created znode repeatedly: a `raise` cannot have a setACL. */
  #raiseAversion(path: string, acl: readonly Acl[]): Part[] {
    const missing = (this.#plan.minimums.get(path)?.aversion ?? 0) - this.#aversionOf(path);
    const length = Math.min(missing, archiveLimits.aclVersionStepsMax);
    return Array.from({ length }, () => this.#setAcl(path, acl));
  }

  #behindCurtain(multis: readonly Part[]): readonly Part[] {
    const { curtain, present, edits } = this.#plan;
    if (curtain === null || (!curtain.isClosed && multis.length < 2)) return multis;
    const { path } = curtain;
    if (edits.some((edit) => edit.type === 'delete' && edit.path === path)) return multis;
    const acl = closedAcl(curtain);
    const closing = present.has(path) && !curtain.isClosed ? [this.#setAcl(path, acl)] : [];
    const closed = multis.map(({ writes, lastEdit }) => ({
      writes: writes.map((write) =>
        write.op === 'create' && write.path === path ? { ...write, acl } : write,
      ),
      lastEdit,
    }));
    return [...closing, ...closed, this.#setAcl(path, curtain.acl)];
  }

  #setAcl(path: string, acl: readonly Acl[]): Part {
    const version = this.#aversionOf(path);
    this.#aversions.set(path, version + 1);
    return { writes: [{ op: 'setAcl', path, acl, version }] };
  }

  #aversionOf(path: string): number {
    return this.#aversions.get(path) ?? this.#plan.present.get(path)?.aversion ?? 0;
  }
}
