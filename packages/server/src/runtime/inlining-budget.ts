/**
 * V8's inlining budget, which only `meerkat server` changes (`v8-flags.ts`). A request runs through
 * about fifty short functions; the usual budget covers only half of them, and calling the others
 * costs more than their bodies. A larger one triples the work of compiling. A fault makes V8
 * compile again, and a crowd of clients that reconnect then needs the processor more than V8 does.
 *
 * The start cannot choose one budget for good, because a crowd may come at any time.
 */
import { setFlagsFromString } from 'node:v8';
import { serverLimits } from '../base/limits.ts';

/**
 * Raises the budget until the server has many sessions, unless it has TLS, whose handshakes make
 * fewer clients a crowd. Call it before the first request.
 *
 * @param setFlag replaced by tests
 * @returns a function that restores the usual budget, for the code that is compiled afterwards
 */
export function inlineUntilCrowded(
  sessions: { readonly count: number },
  {
    secure,
    portUnification,
  }: { readonly secure: object | null; readonly portUnification: boolean },
  setFlag: (flag: string) => void = setFlagsFromString,
): () => void {
  const { sessionsMin, checkMs } = serverLimits.crowd;
  if (secure !== null || portUnification || sessions.count >= sessionsMin) return () => {};
  for (const { name, raised } of flags) setFlag(`${name}=${raised}`);
  const restore = (): void => {
    clearInterval(timer);
    for (const { name, usual } of flags) setFlag(`${name}=${usual}`);
  };
  const timer = setInterval(() => sessions.count >= sessionsMin && restore(), checkMs).unref();
  return restore;
}

/**
 * In bytes of bytecode. `usual` is the default of the shipped Node.js. A running V8 does not tell
 * its own, so a test checks that it is about the same.
 */
const flags = [
  // Total inlined into one function.
  { name: '--max-inlined-bytecode-size-cumulative', usual: 920, raised: 5000 },
  // Functions up to this size are always inlined.
  { name: '--max-inlined-bytecode-size-small', usual: 30, raised: 60 },
] as const;
