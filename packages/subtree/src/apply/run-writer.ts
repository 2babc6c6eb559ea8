import type { SessionTicket } from '@meerkat/client/browser';
import { asZxid, formatSession, type Zxid } from '@meerkat/protocol';
import type { CheckedRepair } from '../check/check-repair.ts';
import type { LiveTree } from '../tree/live-tree.ts';
import { type Journal, type Progress, type RepairJournal, rollBackJournal } from './journal.ts';
import { openProgressZnode, removeProgressZnode } from './progress-znode.ts';
import { PartRecorder } from './record-parts.ts';
import { writeRepair } from './write-repair.ts';
import { Written } from './written.ts';

/** The journal of a run, and its first progress as the run begins. */
export interface RunRecord {
  readonly journal: RepairJournal;
  readonly progress: Progress & { readonly session: SessionTicket };
}

/**
 * Writes one run of a repair. All runs with one journal are one change. It begins with the create
 * of the progress znode and ends with its delete, so its tags enclose the parts that have none.
 */
export class RunWriter {
  readonly written: Written;
  readonly #tree: LiveTree;
  readonly #journal: RepairJournal | undefined;
  /** The transactions that create or delete the progress znode. */
  readonly #framing = new Set<Zxid>();
  /** Whether the journal has only a lower bound for the first zxid of the change. */
  #isStartOpen = false;

  /** Saves the progress. Only a repair of one part needs no record. */
  constructor(tree: LiveTree, message: string | undefined, record?: RunRecord) {
    const earlier = record?.progress.change;
    const label = earlier?.message || message || '';
    this.written = new Written('undo', label, earlier);
    this.#tree = tree;
    this.#journal = record?.journal;
    if (record === undefined) return;
    const { journal, progress } = record;
    const firstZxid = earlier?.firstZxid ?? asZxid((tree.lastZxid?.() ?? 0) + 1);
    const sessions = [...(earlier?.sessions ?? []), formatSession(progress.session.id)];
    this.#isStartOpen = earlier === undefined;
    journal.save({ ...progress, change: { firstZxid, sessions, message: label } });
  }

  /** The parts that are written. */
  get zxids(): Zxid[] {
    return this.written.zxids.filter((zxid) => !this.#framing.has(zxid));
  }

  /**
   * @param isWhole whether the plans are those of the journal, and not their rests
   * @throws the errors of `writeParts`
   */
  async write(repair: CheckedRepair, isWhole: boolean): Promise<void> {
    const journal = this.#journal;
    if (journal === undefined) return writeRepair(this.#tree, repair, this.written);
    const { place } = journal.progress;
    const isNeeded = place !== undefined && repair.report.parts > 0;
    const counter = isNeeded ? await openProgressZnode(this.#framingTree(), place) : undefined;
    const recorder = new PartRecorder(this.#tree, counter);
    await writeRepair(this.#tree, repair, this.written, (position, plan) => {
      const own = isWhole ? journal.at(position, plan) : journalAt(journal, position);
      return (writes, part) => {
        this.#saveStart(journal);
        return recorder.send(own, writes, part);
      };
    });
    await this.removeProgressZnode();
  }

  async removeProgressZnode(): Promise<void> {
    const place = this.#journal?.progress.place;
    if (place !== undefined) await removeProgressZnode(this.#framingTree(), place);
  }

  #saveStart(journal: Journal): void {
    const [{ change }, [firstZxid]] = [journal.progress, this.written.zxids];
    if (!this.#isStartOpen || change === undefined || firstZxid === undefined) return;
    this.#isStartOpen = false;
    journal.save({ ...journal.progress, change: { ...change, firstZxid } });
  }

  /** Returns a tree whose writes belong to the change, and are no parts. */
  #framingTree(): LiveTree {
    const write: LiveTree['write'] = async (writes) => {
      const outcome = await this.written.send(this.#tree, writes);
      if ('zxid' in outcome) this.#framing.add(outcome.zxid);
      return outcome;
    };
    return { ...this.#tree, write };
  }
}

/** Returns the journal for the plan that a run writes at a position. */
function journalAt({ progress, planCount, at }: RepairJournal, position: number): Journal {
  return progress.isRollingBack ? rollBackJournal(at(planCount - 1 - position)) : at(position);
}
