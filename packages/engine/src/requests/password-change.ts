import { passwordLimits } from '../base/limits.ts';
import type { SessionPasswords } from '../sessions/session-passwords.ts';
import type { OpeningHost } from './session-opening.ts';

/**
 * Closes the connections whose clients have the other kind of password than this server gives, so
 * that they return for a new one (`session-passwords.ts`). It closes few at a time, because each
 * costs a handshake.
 */
export class PasswordChange {
  readonly #passwords: SessionPasswords;
  readonly #host: Pick<OpeningHost, 'connections' | 'close'>;
  /** The kind that all connections have; null while some may have the other. */
  #arePublic: boolean | null = null;

  constructor(passwords: SessionPasswords, host: Pick<OpeningHost, 'connections' | 'close'>) {
    this.#passwords = passwords;
    this.#host = host;
  }

  /** Closes as many connections as `elapsedMs` allows. */
  advance(elapsedMs: number): void {
    const { isPublic } = this.#passwords.state;
    if (this.#arePublic === isPublic) return;
    const outdated = [...this.#host.connections.all()].filter(
      ({ hasPublicPassword }) => hasPublicPassword === !isPublic,
    );
    const count = Math.ceil((passwordLimits.closedPerSecond * elapsedMs) / 1000);
    for (const connection of outdated.slice(0, count))
      this.#host.close(connection, 'its session gets a new password');
    this.#arePublic = outdated.length <= count ? isPublic : null;
  }
}
