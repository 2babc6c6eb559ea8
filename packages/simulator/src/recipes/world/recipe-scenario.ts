import { type WaitOptions, WaitTimeoutError } from '@meerkat/client/recipes';
import { demand, type SeededRandom, Violation } from '@meerkat/world';
import type { Allowances } from '../../allowances/allowances.ts';
import type { Conditions } from './conditions.ts';
import type { Outstanding } from './progress-checker.ts';
import { isForbidden, isRefusal, isSessionEnd, type RecipeProcess } from './recipe-process.ts';
import type { ServerTruth } from './server-truth.ts';

/** The reason of a signal. Unlike a timeout, it does not tell whether a write may have happened. */
export class CancelledError extends WaitTimeoutError {}

/** Creates a scenario of a run. */
export type ScenarioFactory = (host: ScenarioHost) => RecipeScenario;

/** The simulation as seen by a scenario. */
export interface ScenarioHost {
  readonly random: SeededRandom;
  readonly truth: ServerTruth;
  readonly clients: readonly RecipeProcess[];
  /** True when no more faults are injected. */
  readonly isCalm: boolean;
  /** Counts events for the report. */
  readonly counts: Map<string, number>;
  readonly conditions: Conditions;
  readonly allowances: Allowances;
  /** The last time at which a member was down or paused, or packets were held up. */
  readonly impairedMs: number;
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
  /** Set at the end: processes finish their work and begin nothing new. */
  isEnding = false;
  /** The znode whose children the recipe follows, if others may add to them. */
  readonly followedPath: string | null = null;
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

  /** The processes that were not served or have not finished, for messages. */
  get waiting(): string {
    const waiting = this.host.clients.filter((process) =>
      this.isEnding ? !this.idle.has(process.alias) : !this.#served.has(process),
    );
    return `waiting: ${waiting.map(({ alias }) => alias).join() || 'no process'}`;
  }

  /** True if all processes have finished after `isEnding`. */
  get isFinished(): boolean {
    return this.host.clients.every((process) => this.idle.has(process.alias));
  }

  /** Lists what the recipe owes its callers now, according to the trees of the members. */
  outstanding(): Outstanding[] {
    return [];
  }

  /** Lists the processes whose last report, by alias, differs from the state of the server. */
  protected outdated(
    reports: ReadonlyMap<string, string>,
    state: string | undefined,
  ): Outstanding[] {
    const behind = this.host.clients.filter(({ alias }) => reports.get(alias) !== state);
    return behind.map(({ alias }) => ({
      rule: 'a change is reported within a few round trips',
      detail: `${alias} sees ${reports.get(alias) ?? 'nothing'}`,
    }));
  }

  /** Runs work once for each concurrent caller of a process. */
  protected async asCallers(work: () => Promise<void>): Promise<void> {
    await Promise.all(Array.from({ length: this.host.conditions.callers }, work));
  }

  /**
   * Repeats work that fails with a refusal. The session stays, and with it anything left behind.
   */
  protected async untilAccepted<T>(
    process: RecipeProcess,
    work: () => Promise<T>,
    isExpected: (error: unknown) => boolean = isForbidden,
  ): Promise<T> {
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (!this.host.conditions.hasRefusals || !isExpected(error)) throw error;
        this.logEvent(`${process.alias} is refused: ${String(error)}`);
        this.count('refused');
      }
      await process.sleep(200);
    }
  }

  /** Creates a znode with plain requests, which fail at any refusal. */
  protected ensure(process: RecipeProcess, path: string): Promise<void> {
    return this.untilAccepted(process, () => process.ensure(path), isRefusal);
  }

  /**
   * Makes a call, and cancels it after `timeoutMs` by that option or by a signal; never for null.
   *
   * @param graceMs how much longer the manual allows the call to take
   * @throws WaitTimeoutError if it was cancelled
   */
  protected async within<T>(
    { zk, random, alias }: RecipeProcess,
    timeoutMs: number | null,
    call: (limits: WaitOptions) => Promise<T>,
    graceMs = 0,
  ): Promise<T> {
    if (timeoutMs === null) return call({});
    const { clock } = zk.ports;
    const controller = new AbortController();
    const limits = random.percent(50) ? { timeoutMs } : { signal: controller.signal };
    let timer = clock.startTimer(timeoutMs, () => {
      controller.abort(new CancelledError('cancelled by the caller'));
      timer = clock.startTimer(graceMs + 1, () => {
        const detail = `${alias} still waits after ${timeoutMs} ms, by ${Object.keys(limits).join()}`;
        this.host.fail(new Violation('a cancelled call ends on time', detail));
      });
    });
    try {
      return await call(limits);
    } finally {
      clock.cancelTimer(timer);
    }
  }

  /** Draws a timeout for a quarter of the calls during faults. Many end while a request is out. */
  protected drawTimeoutMs({ random }: RecipeProcess): number | null {
    if (!this.host.conditions.cancelsCalls || this.host.isCalm || random.percent(75)) return null;
    return 1 + random.below(random.percent(50) ? 1500 : 50 + 8 * this.host.conditions.distanceMs);
  }

  /** Checks that a recipe which works in the background has ended only with its session. */
  protected checkRunning({ aborted, reason }: Pick<AbortSignal, 'aborted' | 'reason'>): void {
    if (isSessionEnd(reason)) throw reason;
    this.demand(!aborted, 'a recipe runs as long as its session', () => String(reason));
  }

  /** Compares the results with the final state of the server. */
  abstract checkEnd(): void;

  /** Records that a process has used its recipe successfully. */
  serve(process: RecipeProcess): void {
    this.#served.add(process);
  }

  count(what: string): void {
    this.host.counts.set(what, (this.host.counts.get(what) ?? 0) + 1);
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
