import { ErrorCode } from '@meerkat/protocol';
import { NoWatcherError, ZooKeeperError } from '../base/errors.ts';
import type { Watcher } from '../base/watch-events.ts';
import type { Operation } from '../operations/operation.ts';
import * as watching from '../operations/watching.ts';
import type { WatchManager } from './watch-manager.ts';

/** The watches to remove, and how to reach the server. */
export interface WatchRemoval {
  /** The path without the chroot. */
  readonly path: string;
  readonly serverPath: string;
  readonly type: watching.WatchSelection;
  /** The watcher to remove; null for all. */
  readonly watcher: Watcher | null;
  /**
   * Whether the request to the server is skipped, since no server has watches of a client without a
   * connection.
   */
  readonly isLocal: boolean;
  /** Whether a connection loss counts as success, since the server's watches are lost with it. */
  readonly toleratesLoss: boolean;
  /** Sends a removeWatches or checkWatches request. */
  readonly request: (
    operation: Operation<watching.WatchSelection, void>,
    selection: watching.WatchSelection,
  ) => Promise<void>;
}

/**
 * Removes watches from the server, then from the client.
 *
 * @throws NoWatcherError when there are none; ZooKeeperError with the server's answer
 */
export async function removeWatches(watches: WatchManager, removal: WatchRemoval): Promise<void> {
  const { path, serverPath, type, watcher } = removal;
  const kinds = watching.watchKindsByType[type];
  if (!watches.registry.has(kinds, serverPath, watcher))
    throw new NoWatcherError({ action: 'remove watches from', path });
  const isPersistent = type === 'persistent' || type === 'persistentRecursive';
  // The server has one watch for all watchers of the session: remove it with the last of them.
  // Servers before 3.9 also remove a persistent watch with a one-shot watch on its path.
  const affected = isPersistent ? kinds : [...kinds, ...persistentKinds];
  const hasOthers = watcher !== null && watches.registry.hasOther(affected, serverPath, watcher);
  const removeLocally = (): void => watches.remove(kinds, serverPath, watcher);
  // At once, or two watchers that leave together would each keep the server's watch for the other.
  if (removal.isLocal || hasOthers) removeLocally();
  if (removal.isLocal || (hasOthers && (isPersistent || removal.toleratesLoss))) return;
  const operation = hasOthers ? watching.checkWatches : watching.removeWatches;
  const selection = isPersistent ? typeForServer(watches, removal) : type;
  try {
    // A reply is decoded before the next one adds a watcher, and also after a timeout.
    await removal.request({ ...operation, decode: removeLocally }, selection);
  } catch (error) {
    if (!(error instanceof ZooKeeperError)) throw error;
    const isLost = error.code === ErrorCode.connectionLoss && removal.toleratesLoss;
    // An old server rejects the type. Its watch stays, and the client ignores the events.
    const isUnknownType = error.code === ErrorCode.marshallingError && isPersistent;
    if (!isLost && !isUnknownType) throw error;
    removeLocally();
  }
}

const persistentKinds = ['persistent', 'persistentRecursive'] as const;

/**
 * Servers before 3.9 remove persistent watches only by the type `any`, which is equivalent if there
 * are no other watches.
 */
function typeForServer(watches: WatchManager, removal: WatchRemoval): watching.WatchSelection {
  const { serverPath, type } = removal;
  const kinds = watching.watchKindsByType[type];
  const rest = watching.watchKindsByType.any.filter((kind) => !kinds.includes(kind));
  return watches.registry.hasOther(rest, serverPath, noWatcher) ? type : 'any';
}

function noWatcher(): void {}
