import { isConnected } from '../../base/states.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { isUnanswered, pauseAfter } from '../../requests/retry.ts';

/** A request that a cache needs. */
export interface Read {
  /** `addWatch` sets the recursive watch, and `watchList` a persistent one for the children. */
  readonly op: 'addWatch' | 'watchList' | 'exists' | 'getData' | 'getChildren';
  readonly path: string;
  /** Whether everything below the znode is read afterwards, even if it is cached. */
  isDeep: boolean;
}

/** The cache that the reads belong to. */
export interface Reader {
  /** Sends reads, each of which must end with `onAnswer` or `onFailure`. */
  send(reads: readonly Read[]): void;
  onRoundEnd(): void;
}

/**
 * The pending reads of a cache, and their rounds.
 *
 * A round begins with an answer. It consists of the reads that are pending then, and of those that
 * follow from their answers. Later events do not extend it, so it ends at any rate of writes; their
 * reads are still sent at once. No answer comes between two events of one transaction, so at its
 * end the cache has all transactions up to its beginning.
 */
export class ReadRounds {
  readonly #zk: ZooKeeper;
  readonly #reader: Reader;
  readonly #stopped: AbortSignal;
  readonly #pending = new Map<string, Read>();
  readonly #unsent = new Set<Read>();
  /** The unanswered reads of the round; null between rounds. */
  #round: Set<Read> | null = null;
  /** The number of pauses since the last round has ended. */
  #pauses = 0;
  #isPaused = false;
  #problem: Error | null = null;

  constructor(zk: ZooKeeper, reader: Reader, stopped: AbortSignal) {
    this.#zk = zk;
    this.#reader = reader;
    this.#stopped = stopped;
  }

  get isEmpty(): boolean {
    return this.#pending.size === 0;
  }

  get pending(): Iterable<Read> {
    return this.#pending.values();
  }

  /** The last error that the server has answered since the last round has ended. */
  get problem(): Error | null {
    return this.#problem;
  }

  /**
   * Adds a read unless it is pending. One that is in flight will do: an answer that arrives after
   * an event shows its change.
   */
  add(read: Read): void {
    this.#enqueue(read);
    this.#send();
  }

  /** Drops the round, so that the next one includes all pending reads. */
  restart(): void {
    this.#round = null;
  }

  /** @param next the reads that follow from the answer */
  onAnswer(read: Read, next: readonly Read[]): void {
    this.#round ??= new Set(this.#pending.values());
    const isInRound = this.#round.delete(read);
    this.#pending.delete(keyOf(read));
    for (const one of next) {
      const pending = this.#enqueue(one);
      if (isInRound) this.#round.add(pending);
    }
    this.#send();
    if (this.#round.size > 0) return;
    this.#round = null;
    this.#pauses = 0;
    this.#problem = null;
    this.#reader.onRoundEnd();
  }

  /** Repeats the read after a pause, in which no other is sent either. */
  onFailure(read: Read, error: Error): void {
    this.restart();
    this.#unsent.add(read);
    if (!isUnanswered(error)) this.#problem = error;
    if (this.#isPaused) return;
    this.#isPaused = true;
    const resume = (): void => {
      this.#isPaused = false;
      this.#send();
    };
    // Fails only when the cache stops.
    pauseAfter(this.#zk, error, ++this.#pauses, this.#stopped).then(resume, () => {});
  }

  #enqueue(read: Read): Read {
    const key = keyOf(read);
    const pending = this.#pending.get(key);
    if (pending !== undefined) {
      pending.isDeep ||= read.isDeep;
      return pending;
    }
    this.#pending.set(key, read);
    this.#unsent.add(read);
    return read;
  }

  #send(): void {
    if (this.#isPaused || this.#stopped.aborted || !isConnected(this.#zk.state)) return;
    const room = readsMax - (this.#pending.size - this.#unsent.size);
    // Waits for room for many reads, which can share requests.
    if (this.#unsent.size === 0 || room < readsMax / 4) return;
    const reads: Read[] = [];
    for (const read of this.#unsent) {
      this.#unsent.delete(read);
      if (reads.push(read) === room) break;
    }
    this.#reader.send(reads);
  }
}

function keyOf({ op, path }: Read): string {
  return op + path;
}

/** Concurrent reads: enough to keep the connection busy, few enough to let other calls through. */
export const readsMax = 2000;
