import { AtomicLong, AtomicValue, SharedValue } from '@meerkat/client/recipes';
import type { Outstanding } from '../world/progress-checker.ts';
import type { RecipeProcess } from '../world/recipe-process.ts';
import { type Outcome, outcomeOf, TurnScenario } from './turn-scenario.ts';

const decoder = new TextDecoder();

/** Processes append words to a common text. */
abstract class TextScenario extends TurnScenario {
  protected abstract readonly path: string;
  protected override readonly isConcurrent: boolean = true;
  readonly #outcomes = new Map<string, Outcome>();

  protected async begin(process: RecipeProcess): Promise<() => Promise<void>> {
    const append = await this.createAppend(process);
    let number = 0;
    return async () => {
      const word = `${process.alias}-${number++}`;
      // Remains if the session ends.
      this.#outcomes.set(word, 'unknown');
      const outcome = await outcomeOf(() => append(` ${word}`));
      this.#outcomes.set(word, outcome);
      this.logEvent(`${word} is ${outcome}`);
      this.count(outcome);
      if (outcome === 'done') this.serve(process);
    };
  }

  /** Returns a function that appends a word, or returns false if another process was faster. */
  protected abstract createAppend(
    process: RecipeProcess,
  ): Promise<(word: string) => Promise<boolean>>;

  protected get text(): string {
    return this.host.truth.get(this.path)?.data ?? '';
  }

  checkEnd(): void {
    const times = new Map<string, number>();
    for (const word of this.text.split(' ').slice(1)) times.set(word, (times.get(word) ?? 0) + 1);
    for (const [word, outcome] of this.#outcomes) {
      const count = times.get(word) ?? 0;
      const isRight = outcome === 'unknown' ? count <= 1 : count === (outcome === 'done' ? 1 : 0);
      this.demand(isRight, 'an acknowledged word occurs once', () => {
        return `${word} is ${outcome}, and occurs ${count} times`;
      });
    }
  }
}

/** Appends by `update` and `compareAndSet`. */
export class AtomicValueScenario extends TextScenario {
  protected readonly path: string = '/values/atomic';

  protected createAppend(process: RecipeProcess): Promise<(word: string) => Promise<boolean>> {
    const value = new AtomicValue(process.zk, this.path);
    const append = async (word: string): Promise<boolean> => {
      if (process.random.percent(40)) {
        const before = await value.get();
        const after = decoder.decode(before ?? undefined) + word;
        return await value.compareAndSet(before, after);
      }
      const next = (bytes: Uint8Array | null): string => decoder.decode(bytes ?? undefined) + word;
      const { before, after } = await this.within(process, this.drawTimeoutMs(process), (limits) =>
        value.update(next, limits),
      );
      const isNext = decoder.decode(after ?? undefined) === next(before);
      this.demand(isNext, 'an update returns its result', () => word);
      return true;
    };
    return Promise.resolve(append);
  }
}

/** Appends by `trySet`, based on the followed value. */
export class SharedValueScenario extends TextScenario {
  readonly #shared = new Map<string, { value: SharedValue; last: string }>();
  protected readonly path: string = '/values/shared';

  override outstanding(): Outstanding[] {
    const reports = [...this.#shared].map(
      ([alias, { value }]) => [alias, `version ${value.current.version}`] as const,
    );
    return this.outdated(new Map(reports), `version ${this.host.truth.get(this.path)?.version}`);
  }

  protected async createAppend(
    process: RecipeProcess,
  ): Promise<(word: string) => Promise<boolean>> {
    const value = await SharedValue.start(process.zk, this.path, '');
    const known = { value, last: '' };
    this.#shared.set(process.alias, known);
    process.inBackground(this.#follow(process, value));
    const see = (): SharedValue['current'] => {
      const { current } = value;
      const text = decoder.decode(current.value);
      this.#checkOrder(process, known.last, text);
      known.last = text;
      return current;
    };
    return async (word) => {
      const current = see();
      const after = decoder.decode(current.value) + word;
      const isSet = await value.trySet(current, after);
      if (isSet) this.#checkOrder(process, after, decoder.decode(see().value));
      return isSet;
    };
  }

  async #follow(process: RecipeProcess, value: SharedValue): Promise<void> {
    let last = '';
    for await (const { value: bytes } of value.changes()) {
      const text = decoder.decode(bytes);
      this.#checkOrder(process, last, text);
      last = text;
    }
  }

  #checkOrder(process: RecipeProcess, last: string, text: string): void {
    this.demand(text.startsWith(last), 'a value never goes back', () => {
      return `${process.alias} sees ${text.slice(-20)} after ${last.slice(-20)}`;
    });
  }

  override checkEnd(): void {
    super.checkEnd();
    for (const { alias } of this.host.clients) {
      const current = this.#shared.get(alias)?.value.current.value;
      this.demand(decoder.decode(current) === this.text, 'values converge', () => alias);
    }
  }
}

/** Processes add to a common counter. */
export class CounterScenario extends TurnScenario {
  readonly #path = '/values/count';
  protected override readonly isConcurrent: boolean = true;
  /** The sum of the acknowledged additions. */
  #acknowledged = 0n;
  /** The sum of the additions with an unknown outcome. */
  #unknown = 0n;
  /** The greatest returned result. */
  #greatest = 0n;
  /** The process that got each result. */
  readonly #results = new Map<bigint, string>();

  protected begin(process: RecipeProcess): Promise<() => Promise<void>> {
    const counter = new AtomicLong(process.zk, this.#path);
    return Promise.resolve(async () => {
      const delta = BigInt(1 + process.random.below(5));
      const least = this.#greatest;
      // Remains if the session ends.
      this.#unknown += delta;
      const outcome = await outcomeOf(async () => {
        const { before, after } = await this.within(
          process,
          this.drawTimeoutMs(process),
          (limits) => counter.add(delta, limits),
        );
        this.#onResult(process.alias, { least, before, after, delta });
        return true;
      });
      this.count(outcome);
      if (outcome !== 'unknown') this.#unknown -= delta;
      if (outcome !== 'done') return;
      this.#acknowledged += delta;
      this.serve(process);
    });
  }

  #onResult(
    alias: string,
    added: { least: bigint; before: bigint; after: bigint; delta: bigint },
  ): void {
    const { least, before, after, delta } = added;
    this.logEvent(`${alias} adds ${delta}: ${after}`);
    this.demand(after === before + delta, 'an addition returns its result', () => {
      return `${alias}: ${before} + ${delta} = ${after}`;
    });
    const other = this.#results.get(after);
    this.demand(other === undefined, 'results are unique', () => `${after}: ${other} and ${alias}`);
    this.demand(before >= least, 'an addition includes all earlier ones', () => {
      return `${alias} began at ${before}, after another process got ${least}`;
    });
    this.#results.set(after, alias);
    if (after > this.#greatest) this.#greatest = after;
  }

  checkEnd(): void {
    const data = this.host.truth.get(this.#path)?.bytes ?? new Uint8Array(8);
    const count = new DataView(data.buffer, data.byteOffset, data.length).getBigInt64(0);
    const most = this.#acknowledged + this.#unknown;
    const isRight = count >= this.#acknowledged && count <= most;
    this.demand(isRight, 'an acknowledged addition counts once', () => {
      return `${count}, expected ${this.#acknowledged} to ${most}`;
    });
  }
}
