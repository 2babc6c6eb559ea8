import { storeOfFolder } from '../../folder/folder-store.ts';
import { findTarget } from '../../lookup/find-target.ts';
import type { TargetOptions } from '../../lookup/target-options.ts';
import { findOwnSource } from '../../past/own-files.ts';

/**
 * Returns the source that follows from the ensemble: the files of its member on this machine, or
 * else the store of its folder.
 */
export async function defaultSource(
  options: TargetOptions,
): Promise<{ source?: string; keyFile?: string }> {
  const source = await findOwnSource(options);
  if (source !== undefined) return { source };
  const { folder } = await findTarget(options);
  const { store, ...key } = (folder && (await storeOfFolder(folder))) || {};
  return store === undefined ? {} : { source: store, ...key };
}
