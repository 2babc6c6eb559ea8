import type { SourceZnode, TreeSource, TreeTarget, TreeWrite, Unread } from '@meerkat/api/transfer';
import {
  formatPerms,
  type MultiOperation,
  NoAuthError,
  NoNodeError,
  parsePerms,
} from '@meerkat/client';
import type { CommandContext } from '@meerkat/shell';

/** The tree behind a session, for exports and imports. Ctrl-C takes effect between requests. */
export function clientTree({ client, signal }: CommandContext): TreeSource & TreeTarget {
  const readOne = async (path: string): Promise<SourceZnode> => {
    const [{ data, stat }, { acl }] = await Promise.all([
      client.getData(path),
      client.getAcl(path),
    ]);
    return {
      // A copy does not keep the whole buffer of the reply in memory.
      data: data && new Uint8Array(data),
      acl: acl.map(({ scheme, id, perms }) => ({ scheme, id, permissions: formatPerms(perms) })),
      version: stat.version,
      numChildren: stat.numChildren,
      isEphemeral: stat.ephemeralOwner !== 0n,
    };
  };
  return {
    read(paths) {
      signal.throwIfAborted();
      return Promise.all(paths.map((path) => readOne(path).catch(asUnread)));
    },
    children: (path) => client.getChildren(path).catch(asUnread),
    async write(writes) {
      signal.throwIfAborted();
      await client.multi(writes.map(operationOf));
    },
  };
}

/** Converts a write of an import to an operation of the client. */
export function operationOf(write: TreeWrite): MultiOperation {
  if (write.op === 'set') return { ...write, op: 'setData' };
  const acl = write.acl.map(({ scheme, id, permissions }) => ({
    scheme,
    id,
    perms: parsePerms(permissions),
  }));
  return { ...write, acl };
}

/** Converts NONODE and NOAUTH to results, and throws other errors. */
export function asUnread(error: unknown): Unread {
  if (error instanceof NoNodeError) return 'missing';
  if (error instanceof NoAuthError) return 'unreadable';
  throw error;
}
