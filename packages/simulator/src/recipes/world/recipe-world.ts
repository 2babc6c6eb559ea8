/**
 * The members, processes, network and clock of a simulation of recipes. Recipes use promises: after
 * each event of a process all its promises settle before the next event. This makes a seed
 * repeatable.
 */

import type { ClientOptions } from '@meerkat/client/browser';
import { type ProcessClock, SeededRandom, settlePromises, Violation } from '@meerkat/world';
import type { FaultHost } from '../../faults/fault.ts';
import { clientPort, type EnsembleMember } from '../../members/ensemble-member.ts';
import type { EnsembleSettings } from '../../members/ensemble-settings.ts';
import { MemberWorld } from '../../members/member-world.ts';
import { type Life, RecipeProcess, type RecipeProcessHost } from './recipe-process.ts';
import { ServerTruth } from './server-truth.ts';

export class RecipeWorld extends MemberWorld implements FaultHost, RecipeProcessHost {
  readonly members: readonly EnsembleMember[];
  readonly clients: readonly RecipeProcess[];
  readonly truth: ServerTruth;
  /** True when no more faults are injected. Members that are down restart at once. */
  isCalm = false;
  /** Receives each transaction that a member applies. The bytes are valid during the call. */
  protected onApplied: ((bytes: Uint8Array) => void) | null = null;
  readonly #random: SeededRandom;
  #failure: { readonly error: unknown } | null = null;
  #processCount = 0;
  #isTouched = false;
  #endOfTurnCallbacks: { readonly process: ProcessClock; readonly callback: () => void }[] = [];

  /** @param life the work of each process */
  constructor(settings: EnsembleSettings, random: SeededRandom, life: Life) {
    super(settings, random);
    this.#random = random;
    const { voters, clients } = settings;
    this.onDown = (member) => {
      if (this.isCalm || this.#random.percent(85)) this.startLater(member, 4000);
    };
    this.members = Array.from({ length: voters }, (_, i) => this.#newMember(i + 1));
    this.truth = new ServerTruth(this.members);
    this.clients = Array.from({ length: clients }, () => this.addProcess(life));
  }

  /** Fails the run before the next event. */
  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  clientOptions(): ClientOptions {
    return {};
  }

  losesReply(_process: RecipeProcess): boolean {
    return false;
  }

  touch(): void {
    this.#isTouched = true;
  }

  atEndOfTurn(process: ProcessClock, callback: () => void): void {
    this.#endOfTurnCallbacks.push({ process, callback });
  }

  /** Starts a member after a random delay of at most `withinMs`. */
  startLater(member: EnsembleMember, withinMs: number): void {
    this.after(this.#random.below(withinMs), () => {
      if (member.isUp) return;
      this.logEvent(`${member.id} starts, life ${member.lives + 1}`);
      this.catchCrash(() => member.start());
    });
  }

  /** Disks do not lose durable data in this simulation. */
  loseDisk(): boolean {
    return false;
  }

  stop(member: EnsembleMember): void {
    this.logEvent(`${member.id} gets SIGTERM`);
    member.stop(() => this.onDown(member));
  }

  /** Advances the clock. @throws the first error of the run */
  async runFor(ms: number): Promise<void> {
    let isOver = false;
    this.clock.after(ms, () => {
      isOver = true;
    });
    while (!isOver) {
      this.step();
      // Members do not use promises: most events need no waiting.
      if (this.#isTouched) await this.#settle();
      if (this.#failure !== null) throw this.#failure.error;
    }
  }

  /** Advances the clock until a condition is true. @throws Violation of `rule` after `withinMs` */
  async runUntil(
    isSo: () => boolean,
    withinMs: number,
    rule: string,
    detail: () => string,
  ): Promise<number> {
    const beganMs = this.nowMs();
    while (!isSo()) {
      await this.runFor(50);
      const afterMs = this.nowMs() - beganMs;
      if (afterMs >= withinMs) throw new Violation(rule, `after ${afterMs} ms ${detail()}`);
    }
    return this.nowMs() - beganMs;
  }

  /** Waits until all promises of an event have settled. */
  async #settle(): Promise<void> {
    do {
      this.#isTouched = false;
      await settlePromises();
      const ends = this.#endOfTurnCallbacks;
      this.#endOfTurnCallbacks = [];
      for (const { process, callback } of ends) if (!process.isStopped) callback();
    } while (this.#endOfTurnCallbacks.length > 0 || this.#isTouched);
  }

  #newMember(id: number): EnsembleMember {
    return this.createMember(id, this.#random.below(2 ** 32), {
      onApplied: (member, bytes, start, end) => {
        const transaction = bytes.subarray(start, end);
        this.onApplied?.(transaction);
        this.truth.onTransaction(transaction);
        this.truth.onApplied(member);
      },
      onRole: (member, role, { epoch }) => {
        this.logEvent(`${member.id} is ${role} in epoch ${epoch}`);
        this.truth.onApplied(member);
      },
      onSessionExpired: (member, session) => this.logEvent(`${member.id} expires ${session}`),
      onNotice: () => {},
      onEnded: (member, why, isDataLost) => {
        this.logEvent(`${member.id} stops itself: ${why}`);
        if (isDataLost) throw new Violation('a disk that lost nothing is trusted', why);
        this.crash(member, 'power');
      },
    });
  }

  /** Creates a process, which is down. Faults aim only at those in `clients`. */
  addProcess(life: Life): RecipeProcess {
    const { tickTimeMs, voters } = this.settings;
    const names = Array.from({ length: voters }, (_, i) => `host${i + 1}:${clientPort}`);
    const random = new SeededRandom(this.#random.below(2 ** 32));
    const sessionTimeoutMs = (): number => tickTimeMs * (2 + random.below(6));
    return new RecipeProcess(++this.#processCount, this, random, {
      servers: names.join(),
      sessionTimeoutMs,
      life,
    });
  }
}
