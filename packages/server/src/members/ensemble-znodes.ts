/**
 * The znodes in which an ensemble keeps what its operators do. `docs/internals/formats.md` has
 * them.
 */
import type { ClusterHealth } from '@meerkat/api';
import { noNode, parseFields, type ReplicaState, recordPath, type Tree } from '@meerkat/engine';
import { decodeUtf8 } from '@meerkat/protocol';
import { removedClients } from '../base/blocked-certificates.ts';
import { memberClient, unnamedKeys } from '../base/init-certificates.ts';

/** Has the settings of a member. */
export function settingsPath(id: number): string {
  return `${recordPath}/server.${id}`;
}

/** 0.5.0 writes them here, with the hashes of passwords. So this znode must never be readable. */
export function formerSettingsPath(id: number): string {
  return `${recordPath}/${id}`;
}

/** The inverse of `formerSettingsPath`; null for any other path. */
export function memberOfFormerPath(path: string): number | null {
  const id = Number.parseInt(path.slice(recordPath.length + 1), 10);
  return id >= 0 && path === formerSettingsPath(id) ? id : null;
}

/** Whether an ACL lets in only superusers. */
export function isClosedAcl(acl: readonly { readonly perms: number }[]): boolean {
  return acl.every(({ perms }) => perms === 0);
}

/** Whether the record has znodes as 0.5.0 writes them, which stop a walk of the tree. */
export function hasFormerRecord({ znodes, acls }: Tree): boolean {
  const record = znodes.findString(recordPath);
  if (record === noNode || znodes.childCount(record) > recordChildrenMax) return false;
  for (let node = znodes.firstChild(record); node !== noNode; node = znodes.nextSibling(node)) {
    if (memberOfFormerPath(znodes.pathOf(node)) !== null) return true;
  }
  return isClosedAcl(acls.get(znodes.aclId(record)));
}

/** Two for each id. A znode with more is that of an application. */
const recordChildrenMax = 512;

/** Has the last permit for a restart. */
export const permitPath = '/zookeeper/restart-permit';

/** The permission of one member to stop. */
export interface Permit {
  /** Null if the znode has no valid permit. */
  readonly member: number | null;
  /** The last start of that member then; null if it reports none. */
  readonly startTimeMs: number | null;
  /** By the clock of the leader. */
  readonly grantedMs: number;
  /** That of the znode. */
  readonly version: number;
}

/** The operations that are in progress. */
export interface Operations {
  /** Null if none was ever granted. It may have ended. */
  readonly permit: Permit | null;
  /** The ids of the members that `meerkat member` has not finished adding. */
  readonly joining: readonly number[];
}

/** Reads the operations from the tree of this member. */
export function operationsIn(tree: Tree): Operations {
  const { members } = fieldsOf(tree, tree.znodes.findString(recordPath));
  return {
    permit: permitIn(tree),
    joining: (Array.isArray(members) ? members : []).flatMap(
      (member: { id?: unknown; stage?: unknown } | null) =>
        (member?.stage === 'joining' ? numberOf(member.id) : null) ?? [],
    ),
  };
}

/** Returns the step that the users or members of `meerkat init` need; undefined for none. */
export function accessProblemIn({ tree, rules }: ReplicaState): ClusterHealth['access'] {
  const { isolation } = rules.inForce;
  if (isolation !== 'subtrees') return isolation === 'everything' ? 'noUsers' : undefined;
  const { former } = fieldsOf(tree, tree.znodes.findString(recordPath));
  const left = (Array.isArray(former) ? former : []).map(
    (member: { id?: number; keysTag?: string } | null) =>
      memberClient([member?.id, ...(member?.keysTag ? [member.keysTag] : [])].join('-')),
  );
  const blocked = removedClients(rules.stored.rules).filter((client) =>
    client.startsWith(memberClient('')),
  );
  if (left.length + blocked.length === 0) return undefined;
  const isClosed = [...left, memberClient(unnamedKeys)].every((client) => blocked.includes(client));
  return isClosed ? undefined : 'removedMember';
}

/** Returns the last permit; null if none was ever granted. */
export function permitIn(tree: Tree): Permit | null {
  const node = tree.znodes.findString(permitPath);
  if (node === noNode) return null;
  const { member, startTimeMs } = fieldsOf(tree, node);
  return {
    member: numberOf(member),
    startTimeMs: numberOf(startTimeMs),
    grantedMs: tree.znodes.mtime(node),
    version: tree.znodes.version(node),
  };
}

function fieldsOf(
  { znodes }: Tree,
  node: ReturnType<Tree['znodes']['findString']>,
): Record<string, unknown> {
  const data = node === noNode ? null : znodes.copyData(node);
  return (data && parseFields(decodeUtf8(data, 0, data.length))) ?? {};
}

function numberOf(value: unknown): number | null {
  return typeof value === 'number' ? value : null;
}
