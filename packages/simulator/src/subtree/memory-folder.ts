import {
  type JournalFolder,
  openJournal,
  type Progress,
  type RepairJournal,
  type StoredPlan,
} from '@meerkat/subtree';

/** A journal that outlives the processes of a command. Like a file, it holds copies. */
export class MemoryFolder implements JournalFolder {
  /** Called before and after each change. It throws if the process is killed there. */
  onStep: () => void = () => {};
  readonly #plans = new Map<number, StoredPlan>();
  readonly #progresses = new Map<number, Progress>();

  /** The journal of an interrupted run; null when there is none. */
  readJournal(): RepairJournal | null {
    return openJournal(this);
  }

  readPlan(position: number): StoredPlan {
    return structuredClone(this.#plans.get(position) as StoredPlan);
  }

  /** A plan does not count without the first progress, so its file is no step. */
  writePlan(position: number, plan: StoredPlan): void {
    this.#plans.set(position, structuredClone(plan));
  }

  readProgress(position: number): Progress | null {
    return structuredClone(this.#progresses.get(position) ?? null);
  }

  writeProgress(position: number, progress: Progress): void {
    this.onStep();
    this.#progresses.set(position, structuredClone(progress));
    this.onStep();
  }

  removeJournal(): void {
    this.onStep();
    this.#progresses.clear();
    this.#plans.clear();
  }

  remove(): void {
    this.removeJournal();
  }
}
