import type { NetworkAddress } from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';

/**
 * Pauses the dials of a member that the others turn away, as after its removal. The engine redials
 * every second, because it cannot tell a refusal from a proxy before a member that is down. A
 * handshake of TLS or SASL can. A member that needs this one for an election dials it, which ends
 * all pauses.
 */
export class DialBackoff {
  /** Whether this member has served, and gets no answer now. */
  isTurnedAway: () => boolean = () => false;
  /** Names the certificates in use. New ones may be the repair, so they end all pauses too. */
  credentials: () => string = () => '';
  #refusedCredentials = '';
  readonly #targets = new Map<string, { pauseMs: number; dueMs: number }>();
  /** A member that pauses too dials again before this time. */
  #knownUntilMs = 0;

  isPaused({ host, port }: NetworkAddress, nowMs: number): boolean {
    const dueMs = this.#targets.get(`${host} ${port}`)?.dueMs ?? 0;
    return nowMs < dueMs && this.credentials() === this.#refusedCredentials;
  }

  /** Records that a dialled member has proved its identity. */
  onHandshake({ host, port }: NetworkAddress, nowMs: number): void {
    if (nowMs < this.#knownUntilMs || !this.isTurnedAway()) return this.#targets.clear();
    this.#refusedCredentials = this.credentials();
    const lastMs = this.#targets.get(`${host} ${port}`)?.pauseMs ?? 0;
    const { refusedPauseMsMin: min, refusedPauseMsMax: max } = serverLimits;
    const pauseMs = Math.min(max, Math.max(min, 2 * lastMs));
    this.#targets.set(`${host} ${port}`, { pauseMs, dueMs: nowMs + pauseMs });
  }

  /** Records that another member has dialled this one, and so knows it. */
  onDialled(nowMs: number): void {
    this.#knownUntilMs = nowMs + 2 * serverLimits.refusedPauseMsMax;
    this.#targets.clear();
  }
}
