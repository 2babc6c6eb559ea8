import { passwordLimits } from '../base/limits.ts';
import type { SessionPasswords } from '../sessions/session-passwords.ts';
import type { OpeningHost } from './session-opening.ts';

/**
 * Closes the connections whose clients have an old password, so that they return for a new one
 * (`session-passwords.ts`). It closes few at a time, because each costs a handshake.
 */
export class PasswordChange {
  readonly #passwords: SessionPasswords;
  readonly #host: Pick<OpeningHost, 'connections' | 'close'>;
  /** The `secretInUse` of all connections; undefined while some may have another. */
  #common: string | null | undefined = undefined;

  constructor(passwords: SessionPasswords, host: Pick<OpeningHost, 'connections' | 'close'>) {
    this.#passwords = passwords;
    this.#host = host;
  }

  /** Closes as many connections as `elapsedMs` allows. */
  advance(elapsedMs: number): void {
    const { secretInUse } = this.#passwords;
    if (this.#common === secretInUse) return;
    const outdated = [...this.#host.connections.all()].filter(
      ({ passwordSecret }) => passwordSecret !== undefined && passwordSecret !== secretInUse,
    );
    const count = Math.ceil((passwordLimits.closedPerSecond * elapsedMs) / 1000);
    for (const connection of outdated.slice(0, count))
      this.#host.close(connection, 'its session gets a new password');
    this.#common = outdated.length <= count ? secretInUse : undefined;
  }
}
