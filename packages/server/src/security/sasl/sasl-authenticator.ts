import type { AuthClient, Authenticator, Clock, SaslExchange, SaslResult } from '@meerkat/engine';
import type { SaslServerStep } from '@meerkat/protocol';
import type { SaslMechanism } from '@meerkat/security/sasl';
import { serverLimits } from '../../base/limits.ts';
import { RecentFailures } from './recent-failures.ts';

/** Creates the mechanism for one exchange. Its `user` is the id for the scheme `sasl`. */
export type MechanismFactory = (client: AuthClient) => SaslMechanism<SaslServerStep>;

/**
 * Runs SASL mechanisms for the engine, and slows down the guessing of passwords. Successes are
 * delayed like failures; otherwise a client would learn the result without waiting for it.
 */
export class SaslAuthenticator implements Authenticator {
  readonly #clock: Clock;
  readonly #createMechanism: MechanismFactory;
  readonly #failures = new RecentFailures();

  constructor(clock: Clock, createMechanism: MechanismFactory) {
    this.#clock = clock;
    this.#createMechanism = createMechanism;
  }

  start(client: AuthClient, onResult: (result: SaslResult) => void): SaslExchange {
    const clock = this.#clock;
    const mechanism = this.#createMechanism(client);
    let isClosed = false;
    let timer: number | null = null;
    const answer = (result: SaslResult): void => {
      if (isClosed) return;
      const nowMs = clock.monotonicMs();
      const isDelayed = this.#failures.isOverLimit(client.address, nowMs);
      if ('reason' in result) this.#failures.add(client.address, nowMs);
      if (!isDelayed) return onResult(result);
      // Clients without a ticket must not occupy the slots for Kerberos during their delay.
      if ('reason' in result) mechanism.close();
      timer = clock.startTimer(serverLimits.saslDelayMs, { onTimer: () => onResult(result) }, 0);
    };
    return {
      step(token) {
        mechanism.step(token).then(answer, (error: Error) => answer({ reason: error.message }));
      },
      close() {
        isClosed = true;
        if (timer !== null) clock.cancelTimer(timer);
        mechanism.close();
      },
    };
  }
}
