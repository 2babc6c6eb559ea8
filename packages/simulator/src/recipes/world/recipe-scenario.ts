import { demand, type SeededRandom } from '@meerkat/world';
import type { RecipeProcess } from './recipe-process.ts';
import type { ServerTruth } from './server-truth.ts';

/** The simulation as seen by a scenario. */
export interface ScenarioHost {
  readonly random: SeededRandom;
  readonly truth: ServerTruth;
  readonly clients: readonly RecipeProcess[];
  /** True when no more faults are injected. */
  readonly isCalm: boolean;
  nowMs(): number;
  after(ms: number, action: () => void): void;
  logEvent(text: string): void;
  fail(error: unknown): void;
}

/**
 * Processes that use one kind of recipe, and the checks of its guarantee. The checks use only the
 * results of the recipe's calls and the trees of the members.
 */
export abstract class RecipeScenario {
  readonly host: ScenarioHost;
  /** Counts events for the report. */
  readonly counts: Map<string, number> = new Map();
  /** Set at the end: processes finish their work and begin nothing new. */
  isEnding = false;
  /** Lives that have finished. */
  protected readonly idle: Set<string> = new Set();
  readonly #served = new Set<RecipeProcess>();

  constructor(host: ScenarioHost) {
    this.host = host;
  }

  /** The work of a process in one life: until `isEnding`, or until its session ends. */
  abstract live(process: RecipeProcess): Promise<void>;

  /** No more faults are injected: from now on every process must be served. */
  onCalm(): void {
    this.#served.clear();
  }

  /** True if every process was served since `onCalm`. */
  get isServed(): boolean {
    return this.host.clients.every((process) => this.#served.has(process));
  }

  /** The processes that were not served, for messages. */
  get waiting(): string {
    const waiting = this.host.clients.filter((process) => !this.#served.has(process));
    return `${waiting.map(({ alias }) => alias).join()} were not served`;
  }

  /** True if all processes have finished after `isEnding`. */
  get isFinished(): boolean {
    return this.host.clients.every((process) => this.idle.has(process.alias));
  }

  /** Compares the results with the final state of the server. */
  abstract checkEnd(): void;

  /** Records that a process has used its recipe successfully. */
  serve(process: RecipeProcess): void {
    this.#served.add(process);
  }

  count(what: string): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
  }

  logEvent(text: string): void {
    this.host.logEvent(text);
  }

  /**
   * @throws Violation of `rule` unless `holds`. The run fails even if the recipe ignores the error
   */
  demand(holds: boolean, rule: string, detail: () => string): void {
    try {
      demand(holds, rule, detail);
    } catch (error) {
      this.host.fail(error);
      throw error;
    }
  }
}
