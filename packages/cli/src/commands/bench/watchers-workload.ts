import type { BenchOptions } from './bench-options.ts';
import { type Names, type RequestSource, SequenceSource } from './request-source.ts';
import {
  createTemplate,
  deleteTemplate,
  getTemplate,
  payloadOf,
  type RequestTemplate,
  setTemplate,
} from './request-template.ts';
import type { Workload } from './workload.ts';

/** One change and the reads that it causes. */
interface Round {
  /** The time at which the change was sent; undefined before the first. */
  changedAtMs: number | undefined;
  /** Number of watchers whose read the next change waits for. */
  awaited: number;
  isStopped: boolean;
  readonly watchers: Watcher[];
  resumeWriter: () => void;
}

/**
 * All connections watch one znode, and an additional one changes it. Each watcher then reads the
 * znode and watches it again. The next change is sent when all have their replies.
 */
export class WatchersWorkload implements Workload {
  readonly connections: number;
  readonly payloadBytes: number;
  readonly keys = 1;
  readonly #prefix: string;
  readonly #read: RequestTemplate;
  readonly #round: Round;

  constructor({ connections, payloadBytes }: BenchOptions, { createdPrefix }: Names) {
    this.connections = connections + 1;
    this.payloadBytes = payloadBytes;
    this.#prefix = createdPrefix;
    this.#read = getTemplate(createdPrefix, true);
    this.#round = {
      changedAtMs: undefined,
      awaited: connections,
      isStopped: false,
      watchers: [],
      resumeWriter: () => {},
    };
  }

  creations(): RequestSource[] {
    return [new SequenceSource(createTemplate(this.#prefix, payloadOf(this.payloadBytes)), 1)];
  }

  sourceOf(index: number, resume: () => void): RequestSource {
    const round = this.#round;
    if (index === 0) {
      round.resumeWriter = resume;
      return new Writer(round, setTemplate(this.#prefix, payloadOf(this.payloadBytes)));
    }
    const watcher = new Watcher(round, this.#read);
    round.watchers.push(watcher);
    return watcher;
  }

  stop(): void {
    this.#round.isStopped = true;
  }

  deletions(): RequestSource[] {
    return [new SequenceSource(deleteTemplate(this.#prefix), 1)];
  }
}

/** Repeats one request, with at most one in flight. */
abstract class Participant implements RequestSource {
  readonly requestBytesMax: number;
  readonly hasTransactions = false;
  protected readonly round: Round;
  readonly #template: RequestTemplate;
  #isInFlight = false;

  constructor(round: Round, template: RequestTemplate) {
    this.round = round;
    this.#template = template;
    this.requestBytesMax = template.bytes.length;
  }

  get isExhausted(): boolean {
    return this.round.isStopped;
  }

  encode(target: Uint8Array, at: number, xid: number): number {
    if (this.isExhausted || this.#isInFlight || !this.begin()) return -1;
    this.#isInFlight = true;
    return this.#template.copyTo(target, at, xid);
  }

  onReply(errorCode: number): void {
    this.#isInFlight = false;
    this.end(errorCode === 0);
  }

  onLoss(): void {
    this.#isInFlight = false;
    this.end(false);
  }

  /** Returns whether to send the request now. */
  protected abstract begin(): boolean;
  protected abstract end(hasSucceeded: boolean): void;
}

class Writer extends Participant {
  /** A change that has failed may have woken no watcher, so it is repeated without waiting. */
  #hasFailed = false;

  protected begin(): boolean {
    const { round } = this;
    if (round.awaited > 0 && !this.#hasFailed) return false;
    for (const watcher of round.watchers) watcher.onChangeSent();
    round.changedAtMs = performance.now();
    return true;
  }

  protected end(hasSucceeded: boolean): void {
    this.#hasFailed = !hasSucceeded;
  }
}

class Watcher extends Participant {
  /** Only a watcher whose watch is set before a change is certain to be woken by it. */
  #state: 'mustRead' | 'reading' | 'watching' = 'mustRead';
  #isAwaited = true;

  get causedAtMs(): number | undefined {
    return this.#isAwaited ? this.round.changedAtMs : undefined;
  }

  onChangeSent(): void {
    if (this.#state !== 'watching' || this.#isAwaited) return;
    this.#isAwaited = true;
    this.round.awaited++;
  }

  onEvent(): void {
    this.#state = 'mustRead';
  }

  protected begin(): boolean {
    if (this.#state !== 'mustRead') return false;
    this.#state = 'reading';
    return true;
  }

  protected end(hasSucceeded: boolean): void {
    this.#state = hasSucceeded && this.#state === 'reading' ? 'watching' : 'mustRead';
    if (!this.#isAwaited) return;
    this.#isAwaited = false;
    if (--this.round.awaited === 0) this.round.resumeWriter();
  }
}
