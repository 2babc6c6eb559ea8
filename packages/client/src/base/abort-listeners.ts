/** The listeners of the waiting calls. An entry is removed with its last listener. */
const listenersBySignal = new WeakMap<AbortSignal, Set<() => void>>();

/**
 * Calls `listener`, which must not throw, when the signal aborts. Does nothing if it has aborted.
 *
 * All listeners of a signal share one event listener, because the time to add one grows with their
 * number.
 */
export function addAbortListener(signal: AbortSignal | undefined, listener: () => void): void {
  if (signal === undefined || signal.aborted) return;
  const listeners = listenersBySignal.get(signal);
  if (listeners !== undefined) {
    listeners.add(listener);
    return;
  }
  listenersBySignal.set(signal, new Set([listener]));
  signal.addEventListener('abort', callListeners);
}

/** Removes a listener of `addAbortListener`. */
export function removeAbortListener(signal: AbortSignal | undefined, listener: () => void): void {
  if (signal === undefined) return;
  const listeners = listenersBySignal.get(signal);
  listeners?.delete(listener);
  if (listeners?.size !== 0) return;
  listenersBySignal.delete(signal);
  signal.removeEventListener('abort', callListeners);
}

function callListeners(this: AbortSignal): void {
  for (const listener of listenersBySignal.get(this) ?? []) listener();
}
