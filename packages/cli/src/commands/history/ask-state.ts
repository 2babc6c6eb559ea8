import { apiLimits, FormerChildrenPage, FormerZnode, PastPoint } from '@meerkat/api';
import { decodeData } from '@meerkat/api/transfer';
import type { PastZnode, Point, Stamp } from '@meerkat/archive';
import { parsePerms } from '@meerkat/client';
import { joinPaths, type Zxid } from '@meerkat/protocol';
import { type AdminClient, AdminError } from '../../admin/admin-client.ts';
import { cliLimits } from '../../base/limits.ts';
import { bound, noteUnverified } from '../../past/history/ask-history.ts';
import { zxidOf } from '../../past/past-client.ts';

/** A znode, or a subtree, at a point. */
export interface PastState {
  readonly zxid: Zxid;
  /** Null if the time of that transaction is unknown. */
  readonly lastIn: Stamp | null;
  /** Parents come first. Empty if the root did not exist. */
  readonly znodes: readonly PastZnode[];
}

/** Asks the admin servers for a past state. @throws AdminError */
export async function askState(
  client: AdminClient,
  path: string,
  point: Point,
  isRecursive: boolean,
): Promise<PastState> {
  // Not the present time: the clock of this machine may be behind.
  const found = await client.get('/past/point', PastPoint, { at: bound(point) ?? endOfTime });
  const query = { at: found.zxid };
  const znodes: PastZnode[] = [];
  const visit = async (each: string): Promise<void> => {
    const route = `/past/znodes${each.split('/').map(encodeURIComponent).join('/')}`;
    const znode = await client.get(route, FormerZnode, query);
    if (znodes.push(pastZnodeOf(znode)) === 1) noteUnverified({ ...found, ...znode });
    if (!isRecursive || znode.stat.numChildren === 0) return;
    if (znodes.length + znode.stat.numChildren > cliLimits.askedZnodesMax) throw tooLarge(path);
    const all = { ...query, children: true, limit: apiLimits.childrenPageMax };
    const { children } = await client.get(route, FormerChildrenPage, all);
    for (const name of children) await visit(joinPaths(each, `/${name}`));
  };
  await visit(path).catch((error: unknown) => {
    if (!(error instanceof AdminError && error.code === 'NONODE')) throw error;
  });
  const zxid = zxidOf(found.zxid);
  return { zxid, lastIn: found.time === null ? null : { zxid, timeMs: found.time }, znodes };
}

const endOfTime = '9999-01-01T00:00Z';

function pastZnodeOf(znode: FormerZnode): PastZnode {
  const { path, kind, stat } = znode;
  const { ctime, mtime, version, aversion } = stat;
  return {
    path,
    data: decodeData(znode) ?? null,
    acl: znode.acl.map(({ permissions, ...id }) => ({ id, perms: parsePerms(permissions) })),
    kind,
    owner: stat.ephemeralOwner,
    ttlMs: znode.ttlMs ?? null,
    czxid: zxidOf(stat.czxid),
    mzxid: zxidOf(stat.mzxid),
    pzxid: zxidOf(stat.pzxid),
    ctime,
    mtime,
    version,
    aversion,
    createCounter: ((stat.cversion >>> 0) + stat.numChildren) >>> 1,
  };
}

function tooLarge(path: string): AdminError {
  return new AdminError({
    code: 'TOOLARGE',
    message: `${path} had more than ${cliLimits.askedZnodesMax} znodes, which is too many for an admin server.`,
    hint: "Pass --source with a member's zoo.cfg or a store.",
  });
}
