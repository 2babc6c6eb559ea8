/**
 * An open-addressing hash table of small numbers whose keys are stored elsewhere.
 *
 * The owner of the numbers computes hashes and compares keys. The table has sixteen parts that grow
 * one at a time, so that no single call is slow.
 */
import { assert } from '@meerkat/protocol';

/** A set of numbers, starting at 1, that are found by the hashes of their keys. */
export class NumberHash {
  readonly #hashOf: (number: number) => number;
  readonly #parts: Int32Array[] = new Array<Int32Array>(partCount).fill(noSlots);
  readonly #counts = new Int32Array(partCount);

  /** @param hashOf returns the well-mixed hash of the key that belongs to a number */
  constructor(hashOf: (number: number) => number) {
    this.#hashOf = hashOf;
  }

  /**
   * Returns the slots to search for a hash. Start at `hash & (length - 1)`, wrap around, and stop
   * at 0. All numbers with that hash come before it.
   */
  slotsFor(hash: number): Int32Array {
    return this.#parts[hash >>> partShift] as Int32Array;
  }

  /** Adds a number that is not in the set. */
  add(number: number, hash: number): void {
    const part = hash >>> partShift;
    const count = (this.#counts[part] as number) + 1;
    // The parts fill evenly. Their limits differ, so that the memory does not double at once.
    if (count * 64 > (this.#parts[part] as Int32Array).length * (48 - part)) this.#grow(part);
    this.#counts[part] = count;
    place(this.#parts[part] as Int32Array, number, hash);
  }

  /** Removes a number from the set. */
  remove(number: number, hash: number): void {
    const part = hash >>> partShift;
    const slots = this.#parts[part] as Int32Array;
    const mask = slots.length - 1;
    let hole = hash & mask;
    while (slots[hole] !== number) {
      assert(slots[hole] !== 0, 'a removed number is in the hash table', number, hash);
      hole = (hole + 1) & mask;
    }
    // Moves later numbers up that the hole would make unreachable.
    for (let slot = (hole + 1) & mask; slots[slot] !== 0; slot = (slot + 1) & mask) {
      const home = this.#hashOf(slots[slot] as number) & mask;
      if (((slot - home) & mask) >= ((slot - hole) & mask)) {
        slots[hole] = slots[slot] as number;
        hole = slot;
      }
    }
    slots[hole] = 0;
    this.#counts[part] = (this.#counts[part] as number) - 1;
  }

  #grow(part: number): void {
    const old = this.#parts[part] as Int32Array;
    const slots = new Int32Array(Math.max(slotsAtFirst, old.length * 2));
    for (const number of old) {
      if (number !== 0) place(slots, number, this.#hashOf(number));
    }
    this.#parts[part] = slots;
  }
}

const partCount = 16;
const partShift = 32 - Math.log2(partCount);
const slotsAtFirst = 16;
/** Every part until its first number. It is never written. */
const noSlots = new Int32Array(1);

function place(slots: Int32Array, number: number, hash: number): void {
  const mask = slots.length - 1;
  let slot = hash & mask;
  while (slots[slot] !== 0) slot = (slot + 1) & mask;
  slots[slot] = number;
}
