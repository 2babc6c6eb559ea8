import type { Unread } from '@meerkat/client/walk';
import { JuteWriter } from '@meerkat/protocol';
import type { AdminContext } from '../access/admin-context.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Sliced } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';
import { findReadable } from './find-readable.ts';

/** Collects the names of the children in steps. The result is the list at the last step. */
export function* childNames(
  context: AdminContext,
  visitor: Visitor,
  path: string,
  knownTag: string | null,
): Sliced<ChildNames | Unread> {
  const { commits } = context;
  const { znodes, walks } = context.replica.state.tree;
  const node = findReadable(context, visitor, path);
  if (typeof node === 'string') return node;
  const answerWith = (names: Uint8Array | null): ChildNames => {
    const pzxid = znodes.pzxid(node);
    const tag = [commits.generation, pzxid, znodes.childCount(node)].join();
    return { tag, names, pzxid, zxid: commits.zxid };
  };
  if (answerWith(null).tag === knownTag) return answerWith(null);
  if (znodes.childCount(node) > adminLimits.childrenMax) throw tooManyChildren(path);
  const { longListPartNames } = context.replica.state.limits;
  const list = walks.openLongList(node);
  try {
    while (!list.collectPart(longListPartNames) && list.length <= adminLimits.childrenBytesMax) {
      yield;
      const current = findReadable(context, visitor, path);
      if (current !== node || list.isClosed) return yield* childNames(context, visitor, path, null);
    }
    if (list.length > adminLimits.childrenBytesMax) throw tooManyChildren(path);
    const writer = new JuteWriter(list.length + 4);
    list.write(writer);
    return answerWith(writer.bytes.subarray(0, writer.length));
  } finally {
    walks.closeLongList(list);
  }
}

/** The children of a znode. */
export interface ChildNames {
  /** Differs for each state of the list. */
  readonly tag: string;
  /** A jute vector of strings, in any order; null if the tag is the known one. */
  readonly names: Uint8Array | null;
  readonly pzxid: number;
  readonly zxid: number;
}

function tooManyChildren(path: string): ApiError {
  const { childrenMax, childrenBytesMax } = adminLimits;
  return new ApiError(
    'TOOLARGE',
    `Cannot list ${path}: it has over ${childrenMax} children or ${childrenBytesMax} bytes of names.`,
    'Use meerkat shell.',
  );
}
