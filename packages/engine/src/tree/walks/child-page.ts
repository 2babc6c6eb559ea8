import type { JuteWriter, PageRange } from '@meerkat/protocol';
import { type NodeId, noNode } from '../memory/node-table.ts';
import type { ZnodeEncoder } from '../znodes/znode-encoder.ts';
import type { ZnodeReader } from '../znodes/znode-reader.ts';

/** The part of a list of children that a page has. */
export interface PageBounds extends PageRange {
  /** Probably a child with `afterCzxid`; `noNode` if none is known. */
  readonly hint: NodeId;
  /** The page ends with the transaction whose children take it beyond this size. */
  readonly bytesMax: number;
}

/**
 * Writes a page of names as a vector; see `protocol/child-pages.ts`.
 *
 * @returns the range of the next page; null if the list has ended
 */
export function writeChildPage(
  { znodes, encoder }: { readonly znodes: ZnodeReader; readonly encoder: ZnodeEncoder },
  writer: JuteWriter,
  parent: NodeId,
  bounds: PageBounds,
): PageRange | null {
  const newest = znodes.firstChild(parent);
  const countAt = writer.reserve(4);
  let count = 0;
  let czxid = bounds.afterCzxid;
  let child = firstAfter(znodes, parent, bounds);
  for (; child !== noNode; child = child === newest ? noNode : znodes.youngerSibling(child)) {
    if (znodes.czxid(child) > bounds.endCzxid) child = noNode;
    if (child === noNode) break;
    const isFull = count > 0 && writer.length - countAt >= bounds.bytesMax;
    if (isFull && znodes.czxid(child) !== czxid) break;
    czxid = znodes.czxid(child);
    encoder.writeName(writer, child);
    count++;
  }
  writer.view.setInt32(countAt, count);
  if (child === noNode) return null;
  return { afterCzxid: czxid, endCzxid: Math.min(bounds.endCzxid, znodes.czxid(newest)) };
}

/**
 * Searches from both ends: most deletions are at the old one, and most creations at the new one.
 */
function firstAfter(znodes: ZnodeReader, parent: NodeId, { afterCzxid, hint }: PageBounds): NodeId {
  let young = znodes.firstChild(parent);
  if (young === noNode || znodes.czxid(young) <= afterCzxid) return noNode;
  const isHintUseful =
    hint !== noNode && znodes.parentOf(hint) === parent && znodes.czxid(hint) <= afterCzxid;
  let old = isHintUseful ? hint : znodes.oldestChild(parent);
  for (; znodes.czxid(old) <= afterCzxid; old = znodes.youngerSibling(old)) {
    const older = znodes.nextSibling(young);
    if (znodes.czxid(older) <= afterCzxid) return young;
    young = older;
  }
  return old;
}
