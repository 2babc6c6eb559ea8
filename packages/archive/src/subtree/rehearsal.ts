/**
 * Asks the servers whether they would accept writes, with requests that are certain to fail. Only
 * the servers know the identities of a session, their schemes, and their settings.
 */
import { ErrorCode, Perms, parentOf } from '@meerkat/protocol';
import { temporaryContent } from './counters.ts';
import type { EditConflict, EditPlan } from './edit-plan.ts';
import { inBatches, type LiveTree, type Write } from './live-tree.ts';

type Create = Extract<Write, { op: 'create' }>;

/**
 * Tries one write of each kind under each ACL, after the creates that it depends on.
 *
 * @returns the writes that lack a permission, or that the servers do not support
 */
export async function rehearse(
  tree: LiveTree,
  plan: EditPlan,
  writes: readonly Write[],
): Promise<EditConflict[]> {
  const creates = new Map<string, Create>();
  const samples = new Map<string, Write>();
  for (const write of writes) {
    if (write.op === 'create') creates.set(write.path, write);
    const guard = creates.get(guardOf(write)) ?? plan.present.get(guardOf(write));
    const key = JSON.stringify([
      write.op,
      guard?.acl,
      'acl' in write && write.acl,
      'kind' in write && write.kind,
    ]);
    if (!samples.has(key)) samples.set(key, write);
  }
  const conflicts = await inBatches([...samples.values()], async (sample) => {
    const outcome = await tree.write(trialOf(sample, creates));
    // The failure of an ancestor is reported by its own trial.
    const reason =
      'code' in outcome && outcome.write.path === sample.path
        ? reasonOf(outcome.code, sample)
        : null;
    return reason === null ? [] : [{ path: sample.path, reason }];
  });
  return conflicts.flat();
}

/** Whether the session is a superuser, and the leader knows `raise`. */
export async function canRaise(tree: LiveTree): Promise<boolean> {
  const outcome = await tree.write([
    { op: 'create', path: '/zookeeper', ...temporaryContent, raiseTo: 0 },
    impossible,
  ]);
  return 'code' in outcome && outcome.code === ErrorCode.nodeExists;
}

/** Returns the znode whose ACL decides about a write. */
function guardOf({ op, path }: Write): string {
  return op === 'create' || op === 'delete' ? parentOf(path) : path;
}

function trialOf(write: Write, creates: ReadonlyMap<string, Create>): Write[] {
  const trial: Write[] = [];
  for (
    let create = creates.get(guardOf(write));
    create;
    create = creates.get(parentOf(create.path))
  ) {
    trial.unshift({ ...create, data: null });
  }
  if (write.op !== 'setAcl')
    return [...trial, 'data' in write ? { ...write, data: null } : write, impossible];
  const own = creates.get(write.path);
  // The permission is checked before the version.
  if (own === undefined) return [{ ...write, version: write.version ^ (1 << 30) }];
  // A multi cannot have a setACL, so WRITE takes the place of ADMIN.
  const acl = own.acl.map(({ perms, id }) => ({
    perms: perms & Perms.admin ? Perms.write : 0,
    id,
  }));
  const setData: Write = { op: 'setData', path: own.path, data: null, version: 0 };
  return [...trial.slice(0, -1), { ...own, data: null, acl }, setData, impossible];
}

function reasonOf(code: ErrorCode, write: Write): string | null {
  if (code === ErrorCode.noAuth)
    return `needs the permission ${permissionNames[write.op]} on ${guardOf(write)}, or a superuser`;
  if (code === ErrorCode.invalidAcl)
    return 'has an ACL with a scheme or id that the servers refuse';
  return code === ErrorCode.unimplemented ? 'has a TTL, which needs extendedTypesEnabled' : null;
}

const impossible: Write = { op: 'delete', path: '/', version: -1 };
const permissionNames = { create: 'CREATE', delete: 'DELETE', setData: 'WRITE', setAcl: 'ADMIN' };
