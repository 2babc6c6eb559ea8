/**
 * Returns an action that loads its code when it runs, so that the other commands start without it.
 * The code gets the arguments and the options, but not the `Command` that commander appends.
 */
export function lazyAction<Args extends unknown[]>(
  load: () => Promise<(...args: Args) => Promise<void>>,
): (...args: unknown[]) => Promise<void> {
  return async (...args) => (await load())(...(args.slice(0, -1) as Args));
}
