import type { Acl } from '@meerkat/protocol';
import { memoryLimits } from '../../base/memory-limits.ts';
import { isSuperuser } from '../../rules/rule-set.ts';
import type { QuotaKind } from '../../transactions/data-quota.ts';
import type { WriteContext } from '../../transactions/replica-state.ts';
import { znodeBytes } from '../../tree/tree.ts';
import { aclHeapBytes, openAcl } from '../../tree/znodes/acl-table.ts';

/** The kind of a new znode, or the change of an existing one. */
export type GrowthKind = 'persistent' | 'ephemeral' | 'container' | 'change';

/**
 * Counts a write against the quotas of the data. It will be applied unless this refuses it.
 *
 * @param bytes growth of the block with the name and data
 * @param acl the ACL that a znode gets; null for none
 * @param count of the ephemerals of the session, for an ephemeral znode; else of its siblings
 * @returns the reason of a refusal, or null
 */
export function admitGrowth(
  context: WriteContext,
  kind: GrowthKind,
  bytes: number,
  acl: readonly Acl[] | null,
  count: number,
): string | null {
  const { tree, quotas, lastProcessedZxid } = context.state;
  quotas.data.update(tree.dataBytes, lastProcessedZxid);
  quotas.acl.update(tree.acls.heapBytes, lastProcessedZxid);
  const ownBytes = kind === 'change' ? bytes : bytes + znodeBytes;
  let aclBytes = acl === null || acl === openAcl ? 0 : aclHeapBytes(acl);
  // The search for a known ACL costs more than the rest, so it is left out while there is room.
  if (ownBytes + aclBytes > quotas.data.freeBytes || aclBytes > quotas.acl.freeBytes) {
    if (aclBytes > 0 && tree.acls.contains(acl)) aclBytes = 0;
    const isSmall = bytes + aclBytes <= smallWriteBytes;
    const isOperator = isSuperuser(context.authIds);
    const part = partOfReserve(kind, isSmall, isOperator);
    const weight = isOperator && !isSmall ? 0 : kind === 'ephemeral' ? ephemeralWeight : 1;
    const others = weight * count;
    if (!quotas.acl.hasRoom(aclBytes, others, part)) return refuse(context, 'acl');
    if (!quotas.data.hasRoom(ownBytes + aclBytes, others, part)) return refuse(context, 'data');
  }
  quotas.acl.add(context.zxid, aclBytes);
  quotas.data.add(context.zxid, ownBytes + aclBytes);
  return null;
}

/**
 * A leak that spreads over many parents or sessions fills its part of the reserve. It has to leave
 * room for locks, and for the rule that stops it.
 */
function partOfReserve(kind: GrowthKind, isSmall: boolean, isOperator: boolean): number {
  if (isOperator && isSmall) return 1;
  if (kind === 'ephemeral') return 3 / 4;
  if (kind === 'container' || isOperator) return 1 / 2;
  return isSmall ? 1 / 4 : 0;
}

const { smallWriteBytes, ephemeralWeight } = memoryLimits;

function refuse({ state }: WriteContext, kind: QuotaKind): string {
  const quota = state.quotas[kind];
  quota.refusedCount++;
  const server = state.config.ensemble === null ? 'this server' : `server ${quota.serverId}`;
  const size = `its memory quota is ${Math.round(quota.bytesMax / 1e6)} MB`;
  return kind === 'acl'
    ? `the heap of ${server} has no room for another distinct ACL: ${size}. Delete znodes, or raise --max-old-space-size in NODE_OPTIONS`
    : `the memory of ${server} has no room for more data: ${size}. Delete znodes, or give it more memory`;
}
