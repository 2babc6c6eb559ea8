import type { AuthClient, Authenticator, Clock, SaslExchange, SaslResult } from '@meerkat/engine';
import { assert, decodeUtf8 } from '@meerkat/protocol';

/** The time that `SimulatedAuthenticator` takes for a token, ms. */
export const saslStepMs = 500;

/**
 * A slow SASL mechanism that checks how the engine uses the port. It echoes an empty token, accepts
 * `user=<name>`, and refuses all others.
 */
export class SimulatedAuthenticator implements Authenticator {
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  start(_client: AuthClient, onResult: (result: SaslResult) => void): SaslExchange {
    let timer: number | null = null;
    let isClosed = false;
    return {
      step: (token) => {
        assert(timer === null && !isClosed, 'an open exchange checks one token at a time');
        const onTimer = (): void => {
          timer = null;
          onResult(check(token));
        };
        timer = this.#clock.startTimer(saslStepMs, { onTimer }, 0);
      },
      close: () => {
        assert(!isClosed, 'an exchange is closed once');
        isClosed = true;
        if (timer !== null) this.#clock.cancelTimer(timer);
      },
    };
  }
}

function check(token: Uint8Array): SaslResult {
  if (token.length === 0) return { token, user: null };
  const user = /^user=(.+)/.exec(decodeUtf8(token, 0, token.length))?.[1];
  return user === undefined ? { reason: 'the token names no user' } : { token: null, user };
}
