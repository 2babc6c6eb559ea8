import { DiskError } from '@meerkat/engine';
import {
  ManualClock,
  PeerFabric,
  type PeerFabricOptions,
  SeededRandom,
  type SimulatedDiskOptions,
  Trace,
} from '@meerkat/world';
import { Allowances } from '../allowances/allowances.ts';
import type { ModelOracle } from '../model/electorate.ts';
import {
  type EndOfLife,
  EnsembleMember,
  type EnsembleMemberEvents,
  ProcessDied,
} from './ensemble-member.ts';
import { dataDirOf, type EnsembleSettings, memberConfig, oracleOf } from './ensemble-settings.ts';

/**
 * The clock, network and members of an ensemble. The simulations of ensembles and of recipes add
 * clients and checkers.
 */
export abstract class MemberWorld {
  readonly clock: ManualClock;
  readonly trace: Trace;
  readonly settings: EnsembleSettings;
  readonly fabric: PeerFabric;
  readonly oracle: ModelOracle | null;
  readonly allowances: Allowances = new Allowances();
  abstract readonly members: readonly EnsembleMember[];
  /** Called after each event of the clock and each injected fault. It must only observe. */
  onStep: (() => void) | null = null;
  /** Whether a fault is being injected. The lines of the trace describe it meanwhile. */
  isInjecting = false;
  /** Called when a member is down, for any reason. It stays down until it is started. */
  protected onDown: (member: EnsembleMember) => void = () => {};

  constructor(
    settings: EnsembleSettings,
    random: SeededRandom,
    options: Partial<PeerFabricOptions> = {},
  ) {
    this.settings = settings;
    this.oracle = oracleOf(settings);
    this.clock = new ManualClock(settings.firstWallMs);
    this.trace = new Trace(this.clock);
    const { latencyMs, systemBytesMax } = settings;
    const network = new SeededRandom(random.below(2 ** 32));
    this.fabric = new PeerFabric(this.clock, network, { latencyMs, systemBytesMax, ...options });
  }

  get tickTimeMs(): number {
    return this.settings.tickTimeMs;
  }

  nowMs(): number {
    return this.clock.monotonicMs();
  }

  after(ms: number, action: () => void): void {
    this.clock.after(ms, action);
  }

  logEvent(text: string): void {
    this.trace.logEvent(text);
  }

  /** Crashes a member. */
  crash(member: EnsembleMember, how: EndOfLife): void {
    if (!member.isUp) return;
    this.logEvent(`${member.id} crashes by ${how}`);
    member.crash(how);
    this.onDown(member);
  }

  /** Returns a member with an empty disk. It is down. */
  protected createMember(
    id: number,
    seed: number,
    events: EnsembleMemberEvents,
    diskOptions?: SimulatedDiskOptions,
  ): EnsembleMember {
    const { clock, fabric, settings } = this;
    const { diskLatencyMs: latencyMs, snapshotDelayMs, onlyLogsGetSlow } = settings;
    const disk = { latencyMs, snapshotDelayMs, onlyLogsGetSlow, ...diskOptions };
    return new EnsembleMember(
      id,
      memberConfig(settings, id, this.oracle),
      { clock, fabric, seed, disk },
      events,
    );
  }

  /** Runs the next event of the clock. */
  protected step(): void {
    // Some injections let time pass. Its events are not part of the fault.
    const { isInjecting } = this;
    this.isInjecting = false;
    try {
      if (!this.clock.step()) throw new Error('virtual time does not advance');
    } catch (error) {
      this.#crashBy(error);
    }
    this.isInjecting = isInjecting;
    this.onStep?.();
  }

  /** Runs an action that injects a fault. */
  protected inject(action: () => void): void {
    this.isInjecting = true;
    this.catchCrash(action);
    this.isInjecting = false;
    this.onStep?.();
  }

  /** Runs an action during which a member may crash. Only that member is affected. */
  catchCrash(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#crashBy(error);
    }
  }

  /** Crashes the member that an error belongs to. Throws any other error again. */
  #crashBy(error: unknown): void {
    if (error instanceof ProcessDied) return this.crash(error.member, error.how);
    // An unhandled disk error ends the process, as in production.
    const path = error instanceof DiskError ? error.path : '';
    const owner = this.members.find(({ id }) => path.startsWith(`${dataDirOf(id)}/`));
    if (owner === undefined) throw error;
    this.logEvent(`${owner.id} ends with ${String(error)}`);
    this.crash(owner, 'kill');
  }
}
