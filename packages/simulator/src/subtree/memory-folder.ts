import {
  type EditPlan,
  type Journal,
  type JournalFolder,
  type Progress,
  startOfJournal,
} from '@meerkat/subtree';

/** A journal that outlives the processes of a command. Like a file, it holds copies. */
export class MemoryFolder implements JournalFolder {
  /** Called before and after each change. It throws if the process is killed there. */
  onStep: () => void = () => {};
  #saved: Pick<Journal, 'plan' | 'progress'> | null = null;

  /** The journal of an interrupted run; null when there is none. */
  readJournal(): Journal | null {
    return this.#saved && this.#journal(structuredClone(this.#saved));
  }

  beginJournal(plan: EditPlan): Journal {
    const start = startOfJournal(plan);
    this.#replace(start);
    return this.#journal(start);
  }

  removeJournal(): void {
    this.#replace(null);
  }

  remove(): void {
    this.#replace(null);
  }

  #journal({ plan, progress }: Pick<Journal, 'plan' | 'progress'>): Journal {
    const save = (next: Progress): void => {
      this.#replace({ plan, progress: next });
      journal.progress = next;
    };
    const journal = { plan, progress, save };
    return journal;
  }

  #replace(content: Pick<Journal, 'plan' | 'progress'> | null): void {
    this.onStep();
    this.#saved = structuredClone(content);
    if (content !== null) this.onStep();
  }
}
