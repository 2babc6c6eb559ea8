import { Budget } from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import type { RotationOptions } from './rotating-file.ts';

/**
 * Limits how fast the audit log is written, so that no flood rotates an event away within a minute.
 * A third of the rotated files may be filled at once, and half of them per minute. Files that are
 * smaller than the default have the pace of the default, which busy clients need.
 */
export class RotationPace {
  readonly #budget = new Budget(burstMs);
  readonly #bytesPerMs: number;

  constructor({ fileBytesMax, filesMax }: Omit<RotationOptions, 'path'>) {
    const keptBytes = Math.max(fileBytesMax * (filesMax - 1), serverLimits.auditPacedBytesMin);
    this.#bytesPerMs = keptBytes / fillMs;
  }

  /** Counts written bytes. Returns the time to wait before the next write, ms. */
  spend(bytes: number, nowMs: number): number {
    return Math.max(0, this.#budget.spend(bytes / this.#bytesPerMs, nowMs, Infinity));
  }
}

/** The time in which all rotated files are filled at the steady pace. */
const fillMs = 120_000;
const burstMs = fillMs / 3;
