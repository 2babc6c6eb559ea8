/** The order of the lock nodes of one kind of lock. */
export interface LockOrder {
  /** The names, without sequence numbers, of all lock nodes in the queue. */
  readonly names: readonly string[];
  /** The name of the lock nodes that a waiter has to wait for. Default: all. */
  readonly awaited?: string;
}

interface Place {
  readonly name: string;
  /** An awaited place before this one. Those in between are gone. */
  before: Place | null;
  isGone: boolean;
}

/**
 * The lock nodes of one list, without those that are known to have left since. No client can join
 * ahead of another, so it has all that its nodes may have to wait for.
 */
export class LockQueue {
  readonly #places = new Map<string, Place>();

  constructor(children: readonly string[], { names, awaited = '' }: LockOrder) {
    let before: Place | null = null;
    for (const name of sortBySequence(children, names)) {
      const place: Place = { name, before, isGone: false };
      this.#places.set(name, place);
      if (name.includes(awaited)) before = place;
    }
  }

  /** The number of lock nodes in the list. */
  get size(): number {
    return this.#places.size;
  }

  has(name: string): boolean {
    return this.#places.get(name)?.isGone === false;
  }

  remove(name: string): void {
    const place = this.#places.get(name);
    if (place !== undefined) place.isGone = true;
  }

  /** The lock node that `own` waits for; null if it waits for none. */
  predecessorOf(own: string): string | null {
    return this.ahead(own, 1)[0] ?? null;
  }

  /** The lock nodes that have to leave before the turn of `own`, the nearest first. */
  ahead(own: string, countMax: number): string[] {
    const names: string[] = [];
    for (let place = this.#places.get(own); place !== undefined && names.length < countMax;) {
      while (place.before?.isGone) place.before = place.before.before;
      place = place.before ?? undefined;
      if (place !== undefined) names.push(place.name);
    }
    return names;
  }
}

/**
 * The children that belong to a queue, in the order of their sequence numbers.
 *
 * @param names what precedes the number. The number follows the last occurrence, as in Curator's
 *   `standardFixForSorting`
 */
export function sortBySequence(children: readonly string[], names: readonly string[]): string[] {
  const numbered: { readonly child: string; readonly number: string }[] = [];
  for (const child of children) {
    const number = sequenceOf(child, names);
    if (number !== null) numbered.push({ child, number });
  }
  // As text, like Curator: all clients must see the same order.
  numbered.sort((a, b) => (a.number < b.number ? -1 : a.number > b.number ? 1 : 0));
  return numbered.map(({ child }) => child);
}

/** The sequence number of a lock node, as text; null if the child is not part of the queue. */
export function sequenceOf(child: string, names: readonly string[]): string | null {
  for (const name of names) {
    const at = child.lastIndexOf(name);
    if (at === -1) continue;
    const number = child.slice(at + name.length);
    if (sequenceNumber.test(number)) return number;
  }
  return null;
}

/** Ten digits; after an overflow of the counter a minus sign replaces the first. */
const sequenceNumber = /^(?:\d|-)\d{9,}$/;
