import { joinPaths } from '@meerkat/protocol';
import { type Content, persistent, type ReadableTree } from '../tree/live-tree.ts';
import type { EditPlan } from './edit-plan.ts';
import { Placement, type PlacementOptions } from './placement.ts';

/** A znode of an export. Its path is relative: `/` is the root of the export. */
export interface ExportedZnode extends Pick<Content, 'data' | 'acl'> {
  readonly path: string;
}

/** Yields the plans that write the znodes of an export below `root`. */
export async function* planImport(
  tree: ReadableTree,
  root: string,
  znodes: Iterable<ExportedZnode>,
  options: Pick<PlacementOptions, 'overwrite' | 'ignoreAcls'> = {},
): AsyncGenerator<EditPlan> {
  await tree.sync();
  const placement = new Placement(tree, options);
  for (const { path, data, acl } of znodes) {
    if (placement.isFull) yield await placement.take();
    placement.add({ path: joinPaths(root, path), data, acl, kind: persistent.kind, ttlMs: null });
  }
  yield await placement.take();
}
