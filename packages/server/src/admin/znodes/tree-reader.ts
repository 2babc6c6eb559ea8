import type { ServerResponse } from 'node:http';
import type { ZnodeStat } from '@meerkat/api';
import type { SourceZnode, TreeSource, Unread } from '@meerkat/api/transfer';
import { adminLimits } from '../base/limits.ts';
import { Slots } from '../base/slots.ts';
import type { Visitor } from '../base/visitor.ts';
import type { MainThread } from '../channel/main-thread.ts';
import { ChildLists } from './child-lists.ts';
import type { Deletions } from './first-deletions.ts';
import { firstNames } from './first-names.ts';
import { statOf } from './stats.ts';

/** Reads many znodes for visitors, with their rights. */
export class TreeReader {
  readonly lists: ChildLists;
  readonly #main: MainThread;
  readonly #walks = new Slots(adminLimits.walksMax, 'exports, imports or recursive deletes');

  constructor(main: MainThread) {
    this.#main = main;
    this.lists = new ChildLists(main);
  }

  /** Returns a result for each path. */
  async stats(visitor: Visitor, paths: readonly string[]): Promise<(ZnodeStat | Unread)[]> {
    const stats = await askInParts(paths, (part) => this.#main.ask('stats', visitor, part));
    return stats.map((stat) => (typeof stat === 'string' ? stat : statOf(stat)));
  }

  /**
   * Runs work on a whole subtree. Its reads fail once the connection is lost.
   *
   * @throws ApiError THROTTLEDOP if too many walks are running
   */
  walk<Result>(
    visitor: Visitor,
    response: ServerResponse,
    work: (tree: VisitorTree) => Promise<Result>,
  ): Promise<Result> {
    const present = (): Visitor => {
      if (response.req.socket.destroyed) throw new Error('The visitor has closed the connection');
      return visitor;
    };
    return this.#walks.run(() =>
      work({
        read: (paths) => this.#contents(present(), paths),
        stats: (paths) => this.stats(present(), paths),
        firstDeletions: (path) => this.#main.ask('firstDeletions', present(), path),
        children: async (path) => {
          const list = await this.lists.get(present(), path);
          return typeof list === 'string' ? list : list.names;
        },
      }),
    );
  }

  async #contents(visitor: Visitor, paths: readonly string[]): Promise<(SourceZnode | Unread)[]> {
    const contents = await askInParts(paths, (part) => this.#main.ask('contents', visitor, part));
    return contents.map((content) => {
      if (typeof content === 'string') return content;
      const { version, numChildren, ephemeralOwner } = statOf(content.stat);
      const { data, acl } = content;
      return { data, acl, version, numChildren, isEphemeral: ephemeralOwner !== null };
    });
  }
}

/** The tree as one visitor may read it. */
export interface VisitorTree extends TreeSource {
  stats(paths: readonly string[]): Promise<readonly (ZnodeStat | Unread)[]>;
  /** The first paths of a subtree, children before their parent. */
  firstDeletions(path: string): Promise<Deletions>;
}

/** Keeps messages short, since each is copied in one step. An answer can cover fewer paths. */
async function askInParts<Result>(
  paths: readonly string[],
  ask: (part: readonly string[]) => Promise<Result[]>,
): Promise<Result[]> {
  const results: Result[] = [];
  while (results.length < paths.length) {
    results.push(...(await ask(firstNames(paths.slice(results.length)))));
  }
  return results;
}
