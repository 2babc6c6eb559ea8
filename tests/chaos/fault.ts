import type { Draws } from '../support/draws.ts';
import type { ChaosEnsemble } from './chaos-ensemble.ts';
import type { LockHolders } from './lock-holders.ts';
import type { Recorder } from './recorder.ts';

/** A kind of fault: causes it, and has repaired it when it returns. */
export interface Fault {
  readonly name: string;
  /** Relative frequency. */
  readonly weight: number;
  /** Whether the machine supports the fault. Default: yes. */
  isPossible?(ensemble: ChaosEnsemble): boolean;
  /** @returns a short description with the affected members */
  run(ensemble: ChaosEnsemble, random: Draws, context: FaultContext): Promise<string>;
}

/** The parts of a run that faults use. */
export interface FaultContext {
  readonly recorder: Recorder;
  readonly holders: LockHolders | null;
  /** Must be called before data on a disk is lost, so that it can be read first. */
  readonly beforeLoss: () => void;
}

/** Chooses different members at random. */
export function some(ensemble: ChaosEnsemble, random: Draws, count: number): number[] {
  const left = [...ensemble.ids];
  return Array.from({ length: count }, () => {
    const [id = 1] = left.splice(random.below(left.length), 1);
    return id;
  });
}
