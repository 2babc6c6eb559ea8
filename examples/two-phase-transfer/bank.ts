import type { Transaction, TransactionHandlers } from 'meerkat/client/recipes';

/** The payload of a transaction. */
export interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly cents: number;
}

/** The accounts of a bank. In this example the object survives a crash, like a database. */
export class Bank implements TransactionHandlers {
  readonly name: string;
  cents: number;
  /** Reserved changes by transaction id. */
  readonly #reserved = new Map<string, number>();
  readonly #finished = new Set<string>();
  #notify: () => void = () => {};

  constructor(name: string, cents: number) {
    this.name = name;
    this.cents = cents;
  }

  /** Reserves the change if the balance covers all reserved changes. */
  prepare({ id, payload }: Transaction): boolean {
    const { from, cents } = payload as Transfer;
    const change = from === this.name ? -cents : cents;
    const promised = [...this.#reserved.values()].filter((one) => one < 0);
    const free = promised.reduce((sum, one) => sum + one, this.cents);
    if (free + change < 0) return false;
    this.#reserved.set(id, change);
    return true;
  }

  commit({ id }: Transaction): void {
    this.#finish(id, this.#reserved.get(id) ?? 0);
  }

  abort({ id }: Transaction): void {
    this.#finish(id, 0);
  }

  /** Waits until this number of transactions has finished. */
  async waitForFinished(count: number): Promise<void> {
    while (this.#finished.size < count) {
      await new Promise<void>((resolve) => {
        this.#notify = resolve;
      });
    }
  }

  /** The decision may arrive twice: the second time has no effect. */
  #finish(id: string, change: number): void {
    if (this.#finished.has(id)) return;
    this.#finished.add(id);
    this.#reserved.delete(id);
    this.cents += change;
    this.#notify();
  }
}
