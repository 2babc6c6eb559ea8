import type { BenchOptions, MixPart } from './bench-options.ts';
import {
  childrenTemplate,
  createTemplate,
  existsTemplate,
  getTemplate,
  multiTemplate,
  payloadOf,
  type RequestTemplate,
  setTemplate,
} from './request-template.ts';

/** Supplies connections with encoded requests. */
export interface RequestSource {
  /** Length of the longest request. */
  readonly requestBytesMax: number;
  /** Whether some requests are transactions: their errors are in the body of the reply. */
  readonly hasTransactions: boolean;
  /** Whether there are no more requests. */
  readonly isExhausted: boolean;
  /**
   * Encodes the next request to `target[at…]`. Returns its end, or -1 when there is no request at
   * present.
   */
  encode(target: Uint8Array, at: number, xid: number): number;
  /** A reply with this code to the last encoded request is not an error. Default: none. */
  readonly expectedCode?: number;
  /** The start of the latency of the last encoded request. Default: the time of sending. */
  readonly causedAtMs?: number | undefined;
  /** Called for each reply, with its error code or 0. */
  onReply?(errorCode: number): void;
  /** Called for each watch event. */
  onEvent?(): void;
  /** Called when the connection is lost, and with it the session and its watches. */
  onLoss?(): void;
}

/** Path prefixes of the znodes of a run. */
export interface Names {
  /** Znodes created before the load. */
  readonly keyPrefix: string;
  /** Znodes created by the load. */
  readonly createdPrefix: string;
}

/** Chooses operations at random by their weights, until it is stopped. */
export class MixSource implements RequestSource {
  readonly requestBytesMax: number;
  readonly hasTransactions: boolean;
  isExhausted = false;
  /** Number of znodes created so far, which is the number of the next one. */
  created = 0;
  readonly #templates: readonly RequestTemplate[];
  readonly #isCreate: readonly boolean[];
  /** The upper bound of each template's part of the range 0 to 1. */
  readonly #shares: readonly number[];
  readonly #keys: number;
  #state: number;

  constructor(options: BenchOptions, names: Names, seed = 88172645) {
    this.#keys = options.keys;
    this.#state = seed | 0 || 1;
    this.#templates = options.mix.map(({ operation }) => templateOf(operation, options, names));
    this.#isCreate = options.mix.map(({ operation }) => operation === 'create');
    this.hasTransactions = options.mix.some(({ operation }) => operation === 'multi');
    const total = options.mix.reduce((sum, { weight }) => sum + weight, 0);
    let share = 0;
    this.#shares = options.mix.map(({ weight }) => {
      share += weight / total;
      return share;
    });
    this.requestBytesMax = Math.max(...this.#templates.map(({ bytes }) => bytes.length));
  }

  /** Makes the source exhausted. */
  stop(): void {
    this.isExhausted = true;
  }

  encode(target: Uint8Array, at: number, xid: number): number {
    if (this.isExhausted) return -1;
    let choice = 0;
    if (this.#templates.length > 1) {
      const drawn = this.#random();
      while (choice < this.#shares.length - 1 && drawn >= (this.#shares[choice] as number))
        choice++;
    }
    const template = this.#templates[choice] as RequestTemplate;
    const end = template.copyTo(target, at, xid);
    if (this.#isCreate[choice] === true) {
      template.setName(target, at, 0, this.created++);
      return end;
    }
    for (let name = 0; name < template.names; name++) {
      template.setName(target, at, name, Math.floor(this.#random() * this.#keys));
    }
    return end;
  }

  /** Returns a number from 0 to 1, excluding 1 (xorshift). Keys only need an even distribution. */
  #random(): number {
    let state = this.#state;
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    this.#state = state;
    return (state >>> 0) / 4294967296;
  }
}

/** Supplies one request for each number from 0 up to `count`. */
export class SequenceSource implements RequestSource {
  readonly requestBytesMax: number;
  readonly hasTransactions = false;
  readonly #template: RequestTemplate;
  readonly #count: number;
  #next = 0;

  constructor(template: RequestTemplate, count: number) {
    this.#template = template;
    this.#count = count;
    this.requestBytesMax = template.bytes.length;
  }

  get isExhausted(): boolean {
    return this.#next >= this.#count;
  }

  encode(target: Uint8Array, at: number, xid: number): number {
    if (this.isExhausted) return -1;
    return this.#template.copyNumbered(target, at, xid, this.#next++);
  }
}

function templateOf(
  operation: MixPart['operation'],
  options: BenchOptions,
  names: Names,
): RequestTemplate {
  const payload = payloadOf(options.payloadBytes);
  switch (operation) {
    case 'get':
      return getTemplate(names.keyPrefix);
    case 'exists':
      return existsTemplate(names.keyPrefix);
    case 'set':
      return setTemplate(names.keyPrefix, payload);
    case 'create':
      return createTemplate(names.createdPrefix, payload);
    case 'children':
      return childrenTemplate(options.root);
    case 'multi':
      return multiTemplate(names.keyPrefix, payload, options.multiOperations);
    default:
      throw new Error(`Cannot generate load: the mix has ${operation}, expected only operations`);
  }
}
