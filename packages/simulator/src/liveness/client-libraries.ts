/** When client libraries ping, try the next member, and give their session up. */
import type { SeededRandom } from '@meerkat/world';

/** The timing of one session, ms. All drop a connection after two thirds of the timeout. */
export interface ClientTiming {
  readonly library: string;
  readonly timeoutMs: number;
  readonly pingMs: number;
  /** The limit for a connection and its handshake. */
  readonly connectMs: number;
  /** It gives the session up after this time without an answer or an accepted connection. */
  readonly unansweredMsMax: number;
  /** It also does after this time without a connection. */
  readonly disconnectedMsMax: number;
  /** Returns the pause before the next attempt to connect, after so many that have failed. */
  pauseMs(failures: number): number;
}

/**
 * Draws Meerkat's client or Curator. Both have the timeouts of Java's `ClientCnxn`, and Curator
 * adds that of its `ConnectionStateManager`.
 */
export function drawLibrary(
  random: SeededRandom,
  timeoutMs: number,
  servers: number,
  isCurator: boolean = random.percent(50),
): ClientTiming {
  const thirdMs = timeoutMs / 3;
  return {
    library: isCurator ? 'Curator' : "Meerkat's client",
    timeoutMs,
    pingMs: Math.min(thirdMs, Math.max(1000, thirdMs - 1000), 10_000),
    connectMs: timeoutMs / servers,
    unansweredMsMax: 4 * thirdMs,
    disconnectedMsMax: isCurator ? timeoutMs : Infinity,
    pauseMs: (failures) => {
      // Java's client counts the member that it has lost as the first of its list.
      const tried = isCurator ? failures + 1 : failures;
      return random.below(1000) + (tried > 0 && tried % servers === 0 ? 1000 : 0);
    },
  };
}

/** Draws Meerkat's client, which has the timeouts of Java's, or kazoo, which never gives up. */
export function drawPatientLibrary(
  random: SeededRandom,
  timeoutMs: number,
  servers: number,
): ClientTiming {
  const timing = drawLibrary(random, timeoutMs, servers, false);
  return random.percent(50) ? timing : { ...timing, library: 'kazoo', unansweredMsMax: Infinity };
}

/** A client that connects again at once and never gives up, so only a leader ends its session. */
export function persistentClient(timeoutMs: number, pingMs: number): ClientTiming {
  return {
    library: 'a persistent client',
    timeoutMs,
    pingMs,
    connectMs: timeoutMs / 3,
    unansweredMsMax: Infinity,
    disconnectedMsMax: Infinity,
    pauseMs: () => 0,
  };
}
