import { copyBytes } from '@meerkat/protocol';
import { type NodeId, noNode } from '../memory/node-table.ts';
import { startsWith } from './path-bytes.ts';

/**
 * Remembers the parent of the last creation. Znodes are often created in series, and comparing a
 * path costs much less than finding it in the index.
 */
export class LastParent {
  /** `noNode` if the parent was missing, or has been removed. */
  node: NodeId = noNode;
  /** The hash of the parent's path. */
  hash = 0;
  readonly #path = new DataView(new ArrayBuffer(pathBytesMax));
  /** -1 if the path was too long. */
  #pathBytes = -1;

  /** Whether the parent exists and has the path `view[start, end)`. */
  isAt(view: DataView, start: number, end: number): boolean {
    if (this.node === noNode || end - start !== this.#pathBytes) return false;
    return startsWith(this.#path, view, start, end);
  }

  set(node: NodeId, hash: number, view: DataView, start: number, end: number): void {
    this.node = node;
    this.hash = hash;
    this.#pathBytes = end - start <= pathBytesMax ? end - start : -1;
    if (this.#pathBytes !== -1) copyBytes(view, start, end, this.#path, 0);
  }
}

const pathBytesMax = 256;
