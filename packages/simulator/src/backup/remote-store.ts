import { type Chunks, collect, type ObjectStore, StoreError } from '@meerkat/archive';
import type { SeededRandom } from '@meerkat/world';
import type { MemoryStore } from './memory-store.ts';

/** A store behind a network, on which requests and answers are lost, late or repeated. */
export class RemoteStore implements ObjectStore {
  readonly address: string;
  readonly #store: MemoryStore;
  readonly #link: StoreLink;

  constructor(store: MemoryStore, link: StoreLink) {
    this.address = store.address;
    this.#store = store;
    this.#link = link;
  }

  async putIfAbsent(key: string, content: Chunks): Promise<boolean> {
    const link = this.#link;
    const bytes = await collect(content, Infinity);
    const put = () => this.#store.add(key, bytes);
    await this.#travel();
    const fault = link.hasFaults() ? putFaults[link.random.below(20)] : undefined;
    if (fault === 'late') link.after(link.random.below(lateMsMax), put);
    if (fault === 'repeated' || fault === 'unanswered') put();
    if (fault !== undefined && fault !== 'repeated') throw new StoreError('put', `it is ${fault}`);
    const isNew = put();
    await this.#travel();
    return isNew;
  }

  async get(key: string): Promise<Chunks | null> {
    await this.#travel();
    return this.#store.get(key);
  }

  async *list(prefix: string, afterKey?: string): AsyncGenerator<string> {
    await this.#travel();
    yield* this.#store.list(prefix, afterKey);
  }

  async remove(key: string): Promise<void> {
    await this.#travel();
    await this.#store.remove(key);
  }

  async #travel(): Promise<void> {
    await this.#link.wait();
    if (this.#link.isDown()) throw new StoreError('reach the store', 'it is down');
  }
}

/** The way from a process to a store. */
export interface StoreLink {
  readonly random: SeededRandom;
  /** Waits for one message. Never ends if the process dies. */
  wait(): Promise<void>;
  /** Runs an action later, even if the process dies. */
  after(ms: number, action: () => void): void;
  isDown(): boolean;
  hasFaults(): boolean;
}

const putFaults = ['lost', 'late', 'repeated', 'unanswered'] as const;
const lateMsMax = 15_000;
