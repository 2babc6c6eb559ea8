/** The most frames of the client between a public method and `captureStack`. */
const ownFramesMax = 12;

/**
 * Records the current stack, for an error that a socket or a timer may cause later. Rethrowing in
 * an async function would be cheaper, but would change the order in which results and events
 * arrive.
 */
export function captureStack(): Error {
  const limit = Number(Reflect.get(Error, 'stackTraceLimit'));
  // An assignment would throw if the built-in objects are frozen.
  Reflect.set(Error, 'stackTraceLimit', limit + ownFramesMax);
  const captured = new Error();
  Reflect.set(Error, 'stackTraceLimit', limit);
  return captured;
}

/**
 * Replaces the frames in the stack of a call's error.
 *
 * @param signal of the call; its reason belongs to the application and is not changed
 */
export function replaceStack(error: unknown, captured: Error, signal?: AbortSignal): void {
  if (!(error instanceof Error) || error === signal?.reason) return;
  const frames = String(captured.stack).replace(/^Error.*\n?/, '');
  error.stack = `${error.name}: ${error.message}\n${frames}`;
}
