import { noNode, type Replica, rootNode } from '@meerkat/engine';
import { demand, isDeepEqual } from '@meerkat/world';

/**
 * Checks the figures and lists that a replica keeps for its operators against a count: those of
 * `mntr`, `wchc` and `wchp`.
 *
 * @param at the replica's name in messages
 * @throws Violation when one has drifted
 */
export function checkFigures(at: string, { tree, watches, limits }: Replica['state']): void {
  const { znodes } = tree;
  const largeParents = new Map<number, number>();
  for (let node = rootNode; node !== noNode; node = znodes.nextInSubtree(node, rootNode)) {
    const count = znodes.childCount(node);
    if (count >= limits.largeParentChildrenMin) largeParents.set(node, count);
  }
  const largest = znodes.largestChildList();
  const isRight =
    largest === null
      ? largeParents.size === 0
      : largeParents.get(largest.node) === largest.children;
  demand(isRight, 'the longest list is that of a large parent', () => {
    return `${at}: ${JSON.stringify(largest)}, with ${largeParents.size} large parents`;
  });
  const byWatcher = [...watches.watchers()].flatMap((watcher) =>
    [...watches.pathsOf(watcher)].map((path) => `${watcher} ${path}`),
  );
  const byPath = [...watches.pathsWatched()].flatMap(({ path, watchers }) =>
    watchers.map((watcher) => `${watcher} ${path}`),
  );
  demand(isDeepEqual(byWatcher.sort(), byPath.sort()), 'the lists of watches agree', () => {
    return `${at}: by watcher ${byWatcher.join()}; by path ${byPath.join()}`;
  });
}
