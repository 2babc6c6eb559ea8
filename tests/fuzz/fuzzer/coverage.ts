/** Counts the branches that instrumented code takes for one input. */

const slotCount = 2 ** 22;
const counts = new Uint32Array(slotCount);
/** The slots whose count is not zero. */
const taken: number[] = [];

/** Limit for the branches of one input: a measure of work that does not depend on the machine. */
const stepsMax = 20_000_000;

/** Called by instrumented code. A condition has two slots, one for each result. */
export function onBranch<T>(branch: number, condition: T): T {
  const slot = (condition ? branch : branch + 1) & (slotCount - 1);
  const count = counts[slot] as number;
  if (count === 0) taken.push(slot);
  // Ends an endless loop. If the parser catches the error, `Coverage.add` still notices.
  if (count > stepsMax) throw tooMuchWork();
  counts[slot] = count + 1;
  return condition;
}

/** The branches that the inputs of one target have reached so far. */
export class Coverage {
  /** For each slot, a bit for each magnitude of its count: 1, 2 to 3, 4 to 7, up to 128 or more. */
  readonly #seen = new Uint8Array(slotCount);
  /** Number of branches that an input has taken. */
  branches = 0;
  /** The work of the last input. */
  steps = 0;

  constructor() {
    for (const slot of taken.splice(0)) counts[slot] = 0;
  }

  /**
   * Adds the counts of the last input. Returns whether it has taken a new branch, or a known one
   * much more or less often.
   *
   * @throws Error when it has taken too many
   */
  add(): boolean {
    let isNew = false;
    this.steps = 0;
    for (let slot = taken.pop(); slot !== undefined; slot = taken.pop()) {
      const count = counts[slot] as number;
      const seen = this.#seen[slot] as number;
      const bit = 1 << Math.min(7, 31 - Math.clz32(count));
      if (seen === 0) this.branches++;
      if ((seen & bit) === 0) isNew = true;
      this.#seen[slot] = seen | bit;
      this.steps += count;
      counts[slot] = 0;
    }
    if (this.steps > stepsMax) throw tooMuchWork();
    return isNew;
  }
}

function tooMuchWork(): Error {
  return new Error(`The input has taken more than ${stepsMax} branches`);
}
