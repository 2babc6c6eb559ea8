import { type Acl, asZxid, ErrorCode } from '@meerkat/protocol';
import { type LiveTree, type LiveZnode, unreadable, type Write } from './live-tree.ts';
import { type ClientAcl, type ClientWrite, failureOf, type TreeClient } from './tree-client.ts';

/** Returns the tree behind a client. */
export function clientLiveTree(client: TreeClient, requestBytesMax: number): LiveTree {
  return {
    requestBytesMax,
    sync: () => client.sync(),
    read: (path) => read(client, path).catch((error) => ifMissing(error, path, null)),
    children: (path) => client.getChildren(path).catch((error) => ifMissing(error, path, [])),
    async write(writes) {
      try {
        await send(client, writes);
        return { zxid: asZxid(Number(client.lastZxid)) };
      } catch (error) {
        const failure = failureOf(error);
        // All other errors are failures of the session, not the leader's answer.
        if (failure === null || (failure.multi === null && !refusalCodes.has(failure.code)))
          throw error;
        return { code: failure.code, write: writes[failure.multi?.index ?? 0] as Write };
      }
    },
  };
}

/** Each version comes from the reply with its content, so a change in between fails the write. */
async function read(client: TreeClient, path: string): Promise<LiveZnode> {
  const [access, value] = await Promise.all([
    client.getAcl(path),
    client.getData(path).catch((error: unknown) => {
      if (failureOf(error)?.code !== ErrorCode.noAuth) throw error;
      return undefined;
    }),
  ]);
  const { stat } = value ?? access;
  return {
    // A copy does not keep the whole buffer of the reply in memory.
    data: value?.data && new Uint8Array(value.data),
    acl: access.acl.map(({ perms, scheme, id }) => ({ perms, id: { scheme, id } })),
    version: stat.version,
    aversion: access.stat.aversion,
    createCounter: (stat.cversion + stat.numChildren) >>> 1,
    childCount: stat.numChildren,
    isEphemeral: stat.ephemeralOwner !== 0n,
    czxid: asZxid(Number(stat.czxid)),
    mzxid: asZxid(Number(stat.mzxid)),
  };
}

function ifMissing<T>(error: unknown, path: string, result: T): T {
  const code = failureOf(error)?.code;
  if (code === ErrorCode.noNode) return result;
  throw code === ErrorCode.noAuth ? unreadable(path) : error;
}

function send(client: TreeClient, writes: readonly Write[]): Promise<unknown> {
  const operations: ClientWrite[] = [];
  for (const write of writes) {
    if (write.op === 'setAcl')
      return client.setAcl(write.path, clientAcl(write.acl), { version: write.version });
    operations.push(write.op === 'create' ? createOf(write) : write);
  }
  return client.multi(operations);
}

function createOf({ kind, ttlMs, acl, ...rest }: Extract<Write, { op: 'create' }>): ClientWrite {
  const mode = kind === 'ttl' ? 'persistentWithTtl' : kind;
  return { ...rest, mode, acl: clientAcl(acl), ...(ttlMs === null ? {} : { ttlMs }) };
}

function clientAcl(acl: readonly Acl[]): ClientAcl {
  return acl.map(({ perms, id }) => ({ perms, ...id }));
}

/** The errors of a setACL, and Java's answer to a multi with a `raise`. */
const refusalCodes: ReadonlySet<number> = new Set([
  ErrorCode.noNode,
  ErrorCode.noAuth,
  ErrorCode.badVersion,
  ErrorCode.invalidAcl,
  ErrorCode.marshallingError,
]);
