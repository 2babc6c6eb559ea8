import { childPath } from '@meerkat/protocol';

/** The reads of a walk. Its paths begin with the root of the walk. */
export interface LevelReader<Znode> {
  /** Number of paths in one `read`. */
  readonly batchMax: number;
  /** Returns a result for each path. */
  read(paths: readonly string[]): Promise<readonly Znode[]>;
  /** Whether the walk continues below a znode. */
  isParent(znode: Znode): boolean;
  /** Returns the names of the children, in the order in which they are read. */
  children(path: string): Promise<readonly string[]>;
}

/**
 * Yields a subtree level by level. It reads a level in batches, since all their paths can take far
 * more memory than their names.
 */
export async function* walkLevels<Znode>(
  reader: LevelReader<Znode>,
  root: string,
): AsyncGenerator<[path: string, znode: Znode]> {
  let parents: string[] = [];
  async function* visit(paths: readonly string[]): AsyncGenerator<[string, Znode]> {
    for (const [index, znode] of (await reader.read(paths)).entries()) {
      const path = paths[index] as string;
      if (reader.isParent(znode)) parents.push(path);
      yield [path, znode];
    }
  }
  yield* visit([root]);
  while (parents.length > 0) {
    const level = parents;
    parents = [];
    const batch: string[] = [];
    for (const parent of level) {
      for (const name of await reader.children(parent)) {
        if (batch.push(childPath(parent, name)) === reader.batchMax) yield* visit(batch.splice(0));
      }
    }
    if (batch.length > 0) yield* visit(batch);
  }
}
