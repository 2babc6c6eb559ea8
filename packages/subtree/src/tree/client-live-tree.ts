import {
  type Acl as ClientAcl,
  type MultiOperation,
  type ZooKeeper,
  ZooKeeperError,
} from '@meerkat/client/browser';
import { asUnread, clientSource, type ReadZnode, type WalkAccess } from '@meerkat/client/walk';
import { type Acl, asZxid, containerTtl, ErrorCode } from '@meerkat/protocol';
import type { PhaseObserver } from '../base/phases.ts';
import {
  type Lifetime,
  type LiveTree,
  type LiveZnode,
  persistent,
  type Write,
} from './live-tree.ts';

/** The part of a client that plans use. */
export type TreeClient = WalkAccess &
  Pick<ZooKeeper, 'chroot' | 'getAclAndKind' | 'getReaderZones' | 'lastZxid' | 'state' | 'sync'> &
  Pick<ZooKeeper, 'create' | 'delete' | 'multi' | 'setAcl' | 'setData'>;

/** Returns the tree behind a client. */
export function clientLiveTree(
  client: TreeClient,
  requestBytesMax: number,
  observer?: PhaseObserver,
): LiveTree {
  const access: WalkAccess = {
    exists: (path) => client.exists(path),
    getAcl: (path) => client.getAclAndKind(path),
    getData: (path) => client.getData(path),
    getChildrenPage: (path, after) => client.getChildrenPage(path, after),
  };
  const heads = clientSource(access, { withAcl: true });
  const values = clientSource(access, { withAcl: true, withData: true });
  const aclOf = aclConverter();
  return {
    chroot: client.chroot === '/' ? '' : client.chroot,
    requestBytesMax,
    observer,
    async sync() {
      if (client.state.status !== 'connectedReadOnly') await client.sync();
      return asZxid(Number(client.lastZxid));
    },
    async readerZones(root) {
      const zones = await client.getReaderZones(root).catch(asUnread);
      return typeof zones === 'string' ? [] : zones;
    },
    async read(paths, withData) {
      const znodes = await (withData ? values : heads).read(paths);
      return znodes.map((znode) =>
        typeof znode === 'string' ? znode : liveZnodeOf(znode, aclOf(znode.acl as ClientAcl)),
      );
    },
    children: (path, after) => heads.children(path, after),
    lastZxid: () => asZxid(Number(client.lastZxid)),
    async write(writes) {
      try {
        await send(client, writes);
        return { zxid: asZxid(Number(client.lastZxid)) };
      } catch (error) {
        if (!(error instanceof ZooKeeperError)) throw error;
        // All other errors are failures of the session, not the leader's answer.
        if (error.multi === null && !refusalCodes.has(error.code)) throw error;
        const index = error.multi?.index ?? (isSentAlone(writes) ? 0 : null);
        return { code: error.code as ErrorCode, index };
      }
    },
  };
}

function liveZnodeOf({ stat, data, ttlMs }: ReadZnode, acl: readonly Acl[]): LiveZnode {
  return {
    data,
    dataBytes: stat.dataLength,
    acl,
    version: stat.version,
    aversion: stat.aversion,
    createCounter: (stat.cversion + stat.numChildren) >>> 1,
    childCount: stat.numChildren,
    isEphemeral: stat.ephemeralOwner !== 0n,
    lifetime: ttlMs === undefined ? undefined : lifetimeOf(ttlMs),
    czxid: asZxid(Number(stat.czxid)),
    mzxid: asZxid(Number(stat.mzxid)),
    pzxid: asZxid(Number(stat.pzxid)),
  };
}

function lifetimeOf(ttlMs: number): Lifetime {
  if (ttlMs === 0) return persistent;
  return ttlMs === containerTtl ? { kind: 'container', ttlMs: null } : { kind: 'ttl', ttlMs };
}

/** Returns a conversion that gives equal ACLs in a row one object. */
function aclConverter(): (acl: ClientAcl) => readonly Acl[] {
  let last: readonly Acl[] = [];
  return (acl) => {
    const isSame =
      acl.length === last.length &&
      last.every(({ perms, id }, at) => {
        const entry = acl[at];
        return perms === entry?.perms && id.scheme === entry.scheme && id.id === entry.id;
      });
    if (!isSame) last = acl.map(({ perms, scheme, id }) => ({ perms, id: { scheme, id } }));
    return last;
  };
}

function send(client: TreeClient, writes: readonly Write[]): Promise<unknown> {
  const operations: MultiOperation[] = [];
  for (const write of writes) {
    if (write.op === 'setAcl') {
      const { path, acl, version, expect } = write;
      return client.setAcl(path, clientAcl(acl), { version, expect });
    }
    if (write.isPlain) return sendPlain(client, write);
    operations.push(write.op === 'create' ? createOf(write) : write);
  }
  return client.multi(operations);
}

function sendPlain(client: TreeClient, write: Exclude<Write, { op: 'setAcl' }>): Promise<unknown> {
  const { path } = write;
  if (write.op === 'setData') return client.setData(path, write.data, { version: write.version });
  if (write.op !== 'create') return client.delete(path, { version: write.version });
  const { data, kind, ttlMs } = write;
  const acl = clientAcl(write.acl);
  return kind === 'ttl'
    ? client.create(path, data, { acl, mode: 'persistentWithTtl', ttlMs: ttlMs as number })
    : client.create(path, data, { acl, mode: kind });
}

function isSentAlone([write]: readonly Write[]): boolean {
  return write?.op === 'setAcl' || write?.isPlain === true;
}

function createOf(write: Extract<Write, { op: 'create' }>): MultiOperation {
  const { path, data, kind, ttlMs, raiseTo, expect, tag } = write;
  const mode = kind === 'ttl' ? 'persistentWithTtl' : kind;
  const create = {
    op: 'create',
    path,
    data,
    mode,
    acl: clientAcl(write.acl),
    expect,
    tag,
  } as const;
  if (ttlMs === null && raiseTo === undefined) return create;
  return { ...create, ...(ttlMs !== null && { ttlMs }), ...(raiseTo !== undefined && { raiseTo }) };
}

function clientAcl(acl: readonly Acl[]): ClientAcl {
  return acl.map(({ perms, id }) => ({ perms, scheme: id.scheme, id: id.id }));
}

/** The errors of a write that is sent alone, and those of a multi that a leader cannot take. */
const refusalCodes: ReadonlySet<number> = new Set([
  ErrorCode.noNode,
  ErrorCode.nodeExists,
  ErrorCode.notEmpty,
  ErrorCode.noChildrenForEphemerals,
  ErrorCode.quotaExceeded,
  ErrorCode.unimplemented,
  ErrorCode.noAuth,
  ErrorCode.badVersion,
  ErrorCode.invalidAcl,
  ErrorCode.badArguments,
  ErrorCode.marshallingError,
]);
