/** The clocks of a machine, in ms. */
export interface MachineClocks {
  /** On Linux, it stands still while the machine is suspended. */
  readonly monotonicMs: () => number;
  /** Counts a suspension, but also jumps when the date is set. */
  readonly dateMs: () => number;
  /** Counts a suspension, and never jumps. It is too slow to read for each request. */
  readonly uptimeMs: () => number;
}

/**
 * Returns a monotonic clock that also counts the time in which the machine was suspended. The
 * servers end a session meanwhile, so its locks must not count as held afterwards.
 */
export function bootClock({ monotonicMs, dateMs, uptimeMs }: MachineClocks): () => number {
  let dateLeadMs = dateMs() - monotonicMs();
  let uptimeLeadMs = uptimeMs() - monotonicMs();
  let suspendedMs = 0;
  return () => {
    const nowMs = monotonicMs();
    const leadMs = dateMs() - nowMs;
    if (Math.abs(leadMs - dateLeadMs) > uptimeStepMs) {
      // The uptime tells a suspension from a jump of the date.
      const gainedMs = uptimeMs() - monotonicMs() - uptimeLeadMs;
      dateLeadMs = leadMs;
      if (gainedMs > uptimeStepMs) {
        uptimeLeadMs += gainedMs;
        suspendedMs += gainedMs;
      }
    }
    return nowMs + suspendedMs;
  };
}

/** Some systems report their uptime in whole seconds. */
const uptimeStepMs = 1000;
