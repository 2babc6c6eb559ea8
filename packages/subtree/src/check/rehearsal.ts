import {
  type Acl,
  childPath,
  ErrorCode,
  PathMap,
  PathSet,
  Perms,
  parentOf,
} from '@meerkat/protocol';
import { subtreeLimits } from '../base/limits.ts';
import type { EditConflict, EditPlan } from '../plan/edit-plan.ts';
import { tryWrites } from '../tree/abilities.ts';
import { type LiveTree, persistent, type Write } from '../tree/live-tree.ts';
import { temporaryContent } from './counters.ts';
import type { Part } from './parts.ts';

/**
 * Asks the servers whether they would accept writes, with requests that are certain to fail. Only
 * the servers know the identities of a session, their schemes, and their settings. It tries one
 * write of each kind under each ACL.
 */
export class Rehearsal {
  readonly #tree: LiveTree;
  readonly #tried = new PathSet();
  readonly #aclKeys = new WeakMap<readonly Acl[], string>();
  #trials: Trial[] = [];
  /** Most writes are like the one before, and need no key. */
  #last: readonly unknown[] = [];

  constructor(tree: LiveTree) {
    this.#tree = tree;
  }

  /** Chooses the trials for the parts of a plan. */
  add(plan: EditPlan, parts: readonly Part[]): void {
    const created = new PathMap<readonly Acl[]>();
    const plannedAcl = (path: string) => created.get(path) ?? plan.plannedAcls?.get(path);
    const earlyAcls = new PathMap(plan.earlyAcls);
    for (const { writes, lastEdit } of parts) {
      for (const write of writes) {
        // The ability to raise is all that this needs.
        if (write.op === 'setData' && write.raiseTo !== undefined) continue;
        const guard = guardOf(write);
        const [planned, early] = [plannedAcl(guard), earlyAcls.get(guard)];
        const own = 'acl' in write ? write.acl : plan.present.get(write.path)?.acl;
        if (this.#isNew(write, own, planned ?? plan.present.get(guard)?.acl)) {
          const trial = planned
            ? underStandIn(write, topOf(guard, plannedAcl), planned)
            : direct(write);
          this.#trials.push({ write, writes: trial });
        }
        if (early && this.#isNew(write, own, early)) {
          const standIn = childPath(parentOf(guard), standInName);
          this.#trials.push({ write, writes: underStandIn(write, standIn, early) });
        }
        if (write.op === 'create') created.set(write.path, write.acl);
      }
      if (lastEdit?.type === 'setAcl' && lastEdit.isEarly)
        earlyAcls.set(lastEdit.path, lastEdit.to);
    }
  }

  /** Runs the chosen trials. Returns the writes that lack a permission, or the servers' support. */
  async run(): Promise<EditConflict[]> {
    const [trials, conflicts] = [this.#trials, [] as EditConflict[]];
    this.#trials = [];
    for (let at = 0; at < trials.length; at += subtreeLimits.trialsMax) {
      const batch = trials.slice(at, at + subtreeLimits.trialsMax);
      conflicts.push(...(await Promise.all(batch.map((trial) => this.#try(trial)))).flat());
    }
    return conflicts;
  }

  async #try({ write, writes }: Trial): Promise<EditConflict[]> {
    const outcome = await (writes[0]?.op === 'setAcl'
      ? this.#tree.write(writes)
      : tryWrites(this.#tree, writes));
    if (outcome === null || !('code' in outcome)) return [];
    if (outcome.index === null && outcome.code === ErrorCode.noAuth)
      return [
        { path: write.path, reason: 'is closed to this client by a rule', code: outcome.code },
      ];
    // The failure of a stand-in is reported by the trial of the znode that it stands for.
    if (outcome.index !== writes.length - 1) return [];
    const reason = reasonOf(outcome.code, write);
    return reason === null ? [] : [{ path: write.path, reason, code: outcome.code }];
  }

  /** A deletion depends on its own ACL too, where users are kept apart. */
  #isNew(
    write: Write,
    own: readonly Acl[] | undefined,
    guard: readonly Acl[] | undefined,
  ): boolean {
    const kind = 'kind' in write ? write.kind : '';
    const last = this.#last;
    if (guard && last[0] === write.op && last[1] === kind && last[2] === own && last[3] === guard)
      return false;
    this.#last = [write.op, kind, own, guard];
    // An ACL that the session cannot read may be any.
    const guardKey = guard === undefined ? guardOf(write) : this.#keyOf(guard);
    const key = `${write.op} ${kind} ${own && this.#keyOf(own)} ${guardKey}`;
    return this.#tried.size < this.#tried.add(key).size;
  }

  #keyOf(acl: readonly Acl[]): string {
    const key = this.#aclKeys.get(acl) ?? JSON.stringify(acl);
    this.#aclKeys.set(acl, key);
    return key;
  }
}

/** A write of the plan, and the writes that try it. The last of them stands for it. */
interface Trial {
  readonly write: Write;
  readonly writes: readonly Write[];
}

/** Returns the znode whose ACL decides about a write. */
function guardOf({ op, path }: Write): string {
  return op === 'create' || op === 'delete' ? parentOf(path) : path;
}

/** Returns the highest ancestor of a planned znode that does not exist yet. */
function topOf(path: string, plannedAcl: (path: string) => unknown): string {
  let top = path;
  while (top !== '/' && plannedAcl(parentOf(top)) !== undefined) top = parentOf(top);
  return top;
}

/** Tries a write whose guard exists. The permission is checked before the version. */
function direct(write: Write): Write[] {
  if (write.op === 'setAcl') return [{ ...write, version: write.version ^ (1 << 30) }];
  return [movedTo(write, write.path)];
}

/** Tries a write whose guard does not have its ACL yet. A new znode stands in for the guard. */
function underStandIn(write: Write, path: string, acl: readonly Acl[]): Write[] {
  const create = (guardAcl: readonly Acl[]): Write => {
    return { op: 'create', path, data: null, acl: guardAcl, ...persistent };
  };
  const child = childPath(path, standInName);
  if (write.op === 'create') return [create(acl), movedTo(write, child)];
  if (write.op === 'delete') {
    const temporary: Write = { op: 'create', path: child, ...temporaryContent };
    return [create(acl), temporary, { op: 'delete', path: child, version: -1 }];
  }
  // A multi cannot have a setACL, so WRITE takes the place of ADMIN.
  const adminAsWrite = acl.map(({ perms, id }) => ({
    perms: perms & Perms.admin ? Perms.write : 0,
    id,
  }));
  return [
    create(write.op === 'setAcl' ? adminAsWrite : acl),
    { op: 'setData', path, data: null, version: -1 },
  ];
}

/** Returns a write without its data and its raise. */
function movedTo(write: Exclude<Write, { op: 'setAcl' }>, path: string): Write {
  if (write.op === 'create') {
    const { acl, kind, ttlMs } = write;
    return { op: 'create', path, data: null, acl, kind, ttlMs };
  }
  return write.op === 'setData'
    ? { op: 'setData', path, data: null, version: -1 }
    : { ...write, path };
}

function reasonOf(code: ErrorCode, write: Write): string | null {
  if (code === ErrorCode.noAuth)
    return `needs the permission ${permissionNames[write.op]} on ${guardOf(write)}, or a superuser`;
  if (code === ErrorCode.invalidAcl)
    return 'has an ACL with a scheme or id that the servers refuse';
  return code === ErrorCode.unimplemented ? 'has a TTL, which needs extendedTypesEnabled' : null;
}

const standInName = '.meerkat-trial';

const permissionNames = {
  create: 'CREATE',
  delete: 'DELETE',
  setData: 'WRITE',
  setAcl: 'ADMIN',
  check: 'READ',
};
