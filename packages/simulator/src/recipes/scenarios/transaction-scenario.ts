import {
  type Transaction,
  TransactionCoordinator,
  type TransactionOutcome,
  TransactionParticipant,
  WaitTimeoutError,
} from '@meerkat/client/recipes';
import { isInterruption, type RecipeProcess } from '../world/recipe-process.ts';
import { TurnScenario } from './turn-scenario.ts';

const path = '/transactions';

/** The durable record of a participant about one transaction. */
interface ParticipantRecord {
  isPrepared: boolean;
  outcome: TransactionOutcome | null;
}

/**
 * Processes are participants of transactions, and begin some. All participants must carry out the
 * same decision, which is to commit only if all of them voted yes. No znodes may remain.
 */
export class TransactionScenario extends TurnScenario {
  /** By transaction, then by participant. */
  readonly #records = new Map<string, Map<string, ParticipantRecord>>();

  protected async begin(process: RecipeProcess): Promise<() => Promise<void>> {
    const { random, name, zk } = process;
    await this.ensure(process, path);
    const handlers = {
      prepare: (transaction: Transaction) => this.#prepare(process, transaction),
      commit: (transaction: Transaction) => this.#carryOut(process, transaction, 'committed'),
      abort: (transaction: Transaction) => this.#carryOut(process, transaction, 'aborted'),
    };
    const participant = await TransactionParticipant.start(zk, path, name, handlers, {
      retryAfterMs: 50,
    });
    const coordinator = new TransactionCoordinator(zk, path);
    return async () => {
      this.checkRunning(participant.failed);
      const names = this.host.clients.map((client) => client.name);
      const participants = names.filter(() => random.percent(60));
      if (participants.length === 0) return;
      const voteWithinMs = 100 + random.below(1500);
      try {
        const outcome = await this.within(process, this.drawTimeoutMs(process), (limits) =>
          coordinator.run({ participants, voteWithinMs }, limits),
        );
        this.count(`runs ${outcome}`);
        if (outcome === 'committed') this.serve(process);
      } catch (error) {
        if (!(error instanceof WaitTimeoutError) && !isInterruption(error)) throw error;
        this.count('timed out');
      }
    };
  }

  /** No transaction is active, and the znodes of all of them are deleted. */
  override get isFinished(): boolean {
    return super.isFinished && this.host.truth.children(path).length === 0;
  }

  override get waiting(): string {
    return `${super.waiting}; left: ${[...this.host.truth.below(path).keys()].join()}`;
  }

  async #prepare(process: RecipeProcess, { id }: Transaction): Promise<boolean> {
    const page = this.#recordOf(id, process.name);
    const { alias, random } = process;
    if (random.percent(70)) await process.sleep(random.below(100));
    this.demand(
      page.outcome === null,
      'no participant votes after the decision',
      () => `${alias} on ${id}`,
    );
    const agrees = page.isPrepared || random.percent(85);
    this.logEvent(`${alias} ${agrees ? 'votes yes on' : 'votes no on'} ${id}`);
    page.isPrepared = agrees;
    return agrees;
  }

  async #carryOut(
    process: RecipeProcess,
    { id, participants }: Transaction,
    outcome: TransactionOutcome,
  ): Promise<void> {
    const { alias, random } = process;
    if (random.percent(50)) await process.sleep(random.below(50));
    if (random.percent(5)) throw new RangeError('busy');
    this.logEvent(`${alias} carries out ${id}: ${outcome}`);
    this.count(outcome);
    const page = this.#recordOf(id, process.name);
    page.outcome ??= outcome;
    const pages = participants.map((name) => this.#recordOf(id, name));
    const others = pages.map((one) => one.outcome ?? outcome);
    this.demand(
      others.every((one) => one === outcome),
      'all or none',
      () => {
        return `${id}: ${participants.join()} are ${others.join()}`;
      },
    );
    const areAllPrepared = pages.every(({ isPrepared }) => isPrepared);
    this.demand(outcome === 'aborted' || areAllPrepared, 'a commit needs all votes', () => id);
  }

  #recordOf(id: string, name: string): ParticipantRecord {
    const book = this.#records.get(id) ?? new Map<string, ParticipantRecord>();
    this.#records.set(id, book);
    const page = book.get(name) ?? { isPrepared: false, outcome: null };
    book.set(name, page);
    return page;
  }

  checkEnd(): void {
    const left = [...this.host.truth.below(path).keys()].filter((one) => one !== path);
    this.demand(left.length === 0, 'no znodes are left', () => left.join());
    for (const [id, book] of this.#records) {
      const pages = [...book];
      const isCommitted = pages.some(([, { outcome }]) => outcome === 'committed');
      const missing = pages.filter(([, { isPrepared, outcome }]) => {
        return outcome === null && (isPrepared || isCommitted);
      });
      this.demand(
        missing.length === 0,
        'every participant that voted yes gets the decision',
        () => {
          return `${missing.map(([name]) => name).join()} of ${id}`;
        },
      );
    }
  }
}
