/**
 * The part of a recording that the lanes show. It changes in jumps, so that the lanes do not creep
 * while the recording grows.
 *
 * @param zoomMs the length of the window around `timeMs`; 0 for the whole recording
 */
export function windowOf(timeMs: number, endMs: number, zoomMs: number): TimeWindow {
  if (zoomMs > 0)
    return { fromMs: timeMs - (timeMs % zoomMs), lengthMs: zoomMs, tickMs: zoomMs / 5 };
  const shownMs = Math.max(endMs + 1, 200);
  const power = 10 ** Math.floor(Math.log10(shownMs / 6));
  const tickMs = power * ([1, 2, 5].find((factor) => 6 * factor * power >= shownMs) ?? 10);
  return { fromMs: 0, lengthMs: Math.ceil(shownMs / tickMs) * tickMs, tickMs };
}

/** A range of time, and the distance between the marks of its axis. */
export interface TimeWindow {
  readonly fromMs: number;
  readonly lengthMs: number;
  readonly tickMs: number;
}

/** The place of a time in a window, from 0 to 100. */
export function percentOf(timeMs: number, { fromMs, lengthMs }: TimeWindow): number {
  return Math.max(0, Math.min(100, (100 * (timeMs - fromMs)) / lengthMs));
}
