import { NoAuthError, type Stat, type WatchOptions } from '@meerkat/client/browser';
import { asUnread, readNames, type WalkSource, walkTree } from '@meerkat/client/walk';
import { childPath } from '@meerkat/protocol';
import { clientLiveTree, type LiveTree } from '@meerkat/subtree';
import type { CommandContext, ShellClient } from './command.ts';

/** Returns the tree of a command. Ctrl-C takes effect between its requests. */
export function liveTreeOf({ client, platform, signal }: CommandContext): LiveTree {
  const show = platform.progress?.();
  return clientLiveTree(client, client.requestBytesMax, (phase, done) => {
    signal.throwIfAborted();
    show?.(phase, done);
  });
}

/** Returns the sorted names of any number of children, and the Stat of their parent. */
export async function listChildren(
  client: ShellClient,
  path: string,
  options: WatchOptions,
): Promise<{ names: string[]; stat: Stat }> {
  const first = await firstPage(client, path, options);
  const children: WalkSource<never>['children'] = async (_, after) =>
    after === null ? first : client.getChildrenPage(path, after, options);
  const { children: names } = (await readNames({ children }, path)) as { children: string[] };
  return { names, stat: first.stat };
}

/**
 * Calls `visit` for `root` and its descendants: all children of a znode in sorted order, then the
 * subtree of each (`ZKUtil.visitSubTreeDFS`). Znodes deleted meanwhile are ignored.
 */
export async function visitSubtree(
  client: ShellClient,
  root: string,
  options: WatchOptions,
  visit: Visitor,
): Promise<void> {
  await client.getData(root, options);
  await visit([root]);
  await visitBelow(client, root, options, visit);
}

async function visitBelow(
  client: ShellClient,
  root: string,
  given: WatchOptions,
  visit: Visitor,
): Promise<void> {
  const { signal, ...options } = given;
  // Like zkCli, it lists every znode. That checks the permission, and sets the watch.
  const source: WalkSource<{ childCount: number }> = {
    async read(paths) {
      signal?.throwIfAborted();
      return paths.map(() => anyParent);
    },
    children: (path, after) =>
      (after
        ? client.getChildrenPage(path, after, options)
        : firstPage(client, path, options)
      ).catch(asUnread),
  };
  for await (const visits of walkTree(source, root)) {
    for (const { path, znode, names } of visits) {
      if (znode === 'unreadable' && path === root)
        throw new NoAuthError({ action: 'get the children of', path });
      // The walk reads ahead, and `visit` may have opened the znode since.
      if (znode === 'unreadable') await visitBelow(client, path, given, visit);
      for (let at = 0; at < names.length; at += linesMax)
        await visit(names.slice(at, at + linesMax).map((name) => childPath(path, name)));
    }
  }
}

/** A watch needs the list of one moment, so its first page has all names. */
async function firstPage(client: ShellClient, path: string, options: WatchOptions) {
  if (options.watch === undefined) return client.getChildrenPage(path, null, options);
  return { ...(await client.getChildrenWithStat(path, options)), next: null };
}

type Visitor = (paths: readonly string[]) => Promise<void> | void;

const anyParent = { childCount: 1 };
const linesMax = 1000;
