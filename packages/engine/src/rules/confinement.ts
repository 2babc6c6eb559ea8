import { CreateFlag } from '@meerkat/protocol';
import { allowsName, type PathRule } from './path-rule.ts';
import type { ConfineRule } from './rule-format.ts';
import { Subtrees } from './subtrees.ts';

/**
 * Keeps a client in the subtrees of one rule.
 *
 * Clients look for the ancestors of their znodes and create them, so both are allowed. Some also
 * read the members of the ensemble.
 */
export class Confinement implements PathRule {
  readonly mayReconfigure = false;
  readonly #writable: Subtrees;
  readonly #readable: Subtrees;

  constructor({ write, read }: Pick<ConfineRule, 'write' | 'read'>) {
    this.#writable = new Subtrees(write);
    this.#readable = new Subtrees([...write, ...read, '/zookeeper/config']);
  }

  mayRead(bytes: Uint8Array, start: number, end: number): boolean {
    return this.#readable.rootLength(bytes, start, end) >= 0;
  }

  maySee(bytes: Uint8Array, start: number, end: number): boolean {
    return this.mayRead(bytes, start, end) || this.#readable.hasRootBelow(bytes, start, end);
  }

  mayChange(bytes: Uint8Array, start: number, end: number): boolean {
    return this.#writable.rootLength(bytes, start, end) >= 0;
  }

  mayChangeAll(bytes: Uint8Array, start: number, end: number): boolean {
    return this.mayChange(bytes, start, end);
  }

  mayCreate(
    bytes: Uint8Array,
    start: number,
    end: number,
    flags: number,
    dataBytes: number,
  ): boolean {
    if (allowsName(this, bytes, start, end, flags)) return true;
    const isPlain = flags === CreateFlag.persistent || flags === CreateFlag.container;
    return isPlain && dataBytes === 0 && this.#writable.hasRootBelow(bytes, start, end);
  }
}
