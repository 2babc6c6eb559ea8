import type { BenchOptions } from './bench-options.ts';
import { MixSource, type Names, type RequestSource, SequenceSource } from './request-source.ts';
import { createTemplate, deleteTemplate, payloadOf } from './request-template.ts';

/** The znodes of a run below its root, and the requests of its connections. */
export interface Workload {
  /** Number of connections to open. */
  readonly connections: number;
  /** Size of the largest value. */
  readonly payloadBytes: number;
  readonly keys: number;
  /** The requests before the load. */
  creations(): RequestSource[];
  /**
   * The requests of one connection.
   *
   * @param resume makes the connection ask again after the source has had no request
   */
  sourceOf(index: number, resume: () => void): RequestSource;
  /** Ends the sources. */
  stop(): void;
  /** The requests after the load. */
  deletions(): RequestSource[];
}

/** A mix of operations on keys of one size. */
export class KeysWorkload implements Workload {
  readonly connections: number;
  readonly payloadBytes: number;
  readonly keys: number;
  readonly #names: Names;
  readonly #source: MixSource;
  readonly #keysUsed: number;

  constructor(options: BenchOptions, names: Names) {
    this.connections = options.connections;
    this.payloadBytes = options.payloadBytes;
    this.keys = options.keys;
    this.#names = names;
    this.#source = new MixSource(options, names, Math.random() * 2 ** 31);
    this.#keysUsed = options.mix.every(({ operation }) => operation === 'create') ? 0 : this.keys;
  }

  creations(): RequestSource[] {
    const template = createTemplate(this.#names.keyPrefix, payloadOf(this.payloadBytes));
    return [new SequenceSource(template, this.#keysUsed)];
  }

  sourceOf(): RequestSource {
    return this.#source;
  }

  stop(): void {
    this.#source.stop();
  }

  deletions(): RequestSource[] {
    return [
      new SequenceSource(deleteTemplate(this.#names.createdPrefix), this.#source.created),
      new SequenceSource(deleteTemplate(this.#names.keyPrefix), this.#keysUsed),
    ];
  }
}
