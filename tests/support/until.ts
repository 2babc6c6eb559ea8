import { setTimeout as delay } from 'node:timers/promises';

/** Timeout of events in an ensemble, long enough for a busy machine, ms. */
export const patienceMs = 60_000;

/**
 * Polls `condition` until it returns a value other than false or undefined, and returns this value.
 *
 * @param what the condition, for the error message "never …"
 * @throws Error after `deadlineMs`, with the result of `detail`
 */
export async function until<T>(
  what: string,
  condition: () => Promise<T | false | undefined> | T | false | undefined,
  options: { readonly deadlineMs?: number; readonly detail?: () => string } = {},
): Promise<T> {
  const { deadlineMs = patienceMs, detail = () => '' } = options;
  const endMs = performance.now() + deadlineMs;
  for (;;) {
    const result = await condition();
    if (result !== false && result !== undefined) return result;
    if (performance.now() > endMs) {
      throw new Error(`never within ${deadlineMs} ms: ${what}\n${detail()}`);
    }
    // Polls, because external processes do not report their state.
    await delay(20);
  }
}

/**
 * Returns the result of `promise`. Unlike the timeout of a test, the error names the step.
 *
 * @throws Error after `patienceMs`
 */
export function inTime<T>(what: string, promise: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => reject(new Error(`never within ${patienceMs} ms: ${what}`)),
      patienceMs,
    );
    promise.finally(() => clearTimeout(timer)).then(resolve, reject);
  });
}
