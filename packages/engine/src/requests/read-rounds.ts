import type { ClientConnection } from '../connections/client-connection.ts';
import type { WriteRoute } from './writes/write-route.ts';

/**
 * The rounds of linearizable reads. A read waits for a round that begins after it has arrived. When
 * that is confirmed, this member has applied every write that any client can have seen before.
 *
 * One round is under way at a time, and all reads that arrive meanwhile share the next. A round
 * belongs to its route: after an election, its reads wait for a new one.
 */
export class ReadRounds {
  /** The last round that is confirmed. It stands for all earlier ones. */
  confirmed = 0;
  #begun = 0;
  #isUnderWay = false;
  /** The connections that wait for the round under way, and for the next one. */
  #present: ClientConnection[] = [];
  #next: ClientConnection[] = [];
  readonly #onConfirmed: (connections: readonly ClientConnection[]) => void;

  constructor(onConfirmed: (connections: readonly ClientConnection[]) => void) {
    this.#onConfirmed = onConfirmed;
  }

  /** Whether reads wait for a round that can begin now. */
  get isDue(): boolean {
    return this.#next.length > 0 && !this.#isUnderWay;
  }

  /** Returns the round for a read that has just arrived. */
  join(connection: ClientConnection): number {
    const round = this.#begun + 1;
    if (connection.readRound !== round) this.#next.push(connection);
    connection.readRound = round;
    return round;
  }

  /** Begins the round that is due. */
  begin(route: WriteRoute): void {
    const round = ++this.#begun;
    this.#isUnderWay = true;
    this.#present = this.#next;
    this.#next = [];
    route.confirmReads(() => {
      if (!this.#isUnderWay || round !== this.#begun) return;
      this.#isUnderWay = false;
      this.confirmed = round;
      this.#onConfirmed(this.#present.splice(0));
    });
  }

  /** Gives up the round under way, because its route has ended. */
  abandon(): void {
    this.#isUnderWay = false;
    this.#next = [...this.#present.splice(0), ...this.#next];
  }
}
