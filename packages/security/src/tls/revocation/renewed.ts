import { tlsLimits } from '../base/limits.ts';
import { isCurrent, type Period } from './status.ts';

/**
 * A revocation list or OCSP response that is downloaded again and again, whatever its period: an
 * authority may revoke a certificate at any time. If a download fails, the old one stays.
 */
export class Renewed<Value extends Period> {
  /** The newest value, which may have expired. */
  value: Value | null = null;
  /** The reason for which the last download has failed; null after a success. */
  failure: string | null = null;
  readonly #download: () => Promise<Value>;
  readonly #wallMs: () => number;
  /** The time at which the last finished download began. */
  #askedMs = Number.NEGATIVE_INFINITY;
  #renewal: Promise<void> | null = null;

  constructor(download: () => Promise<Value>, wallMs: () => number) {
    this.#download = download;
    this.#wallMs = wallMs;
  }

  /** The value if it is current. */
  get current(): Value | null {
    return this.value !== null && isCurrent(this.value, this.#wallMs()) ? this.value : null;
  }

  /** Starts a download if one is due, and waits for it unless the value is current and recent. */
  async prepare(): Promise<void> {
    const renewal = this.renewIfDue();
    if (this.current === null || this.#ageMs >= tlsLimits.answerAgeMsMax) await renewal;
  }

  /** Starts a download if one is due, and waits for it. Never rejects. */
  async renewIfDue(): Promise<void> {
    const isUsable = this.failure === null && this.current !== null;
    const pauseMs = isUsable ? tlsLimits.renewalMs : tlsLimits.downloadPauseMs;
    if (this.#ageMs >= pauseMs) this.#renewal ??= this.#renew();
    await this.#renewal;
  }

  /** The age is unknown if the clock has been set back. */
  get #ageMs(): number {
    const ageMs = this.#wallMs() - this.#askedMs;
    return ageMs < 0 ? Number.POSITIVE_INFINITY : ageMs;
  }

  async #renew(): Promise<void> {
    const askedMs = this.#wallMs();
    try {
      const value = await this.#download();
      // A replayed old value must not undo a revocation.
      if (value.thisUpdateMs >= (this.value?.thisUpdateMs ?? 0)) this.value = value;
      this.failure = null;
    } catch (error) {
      this.failure = (error as Error).message;
    }
    this.#askedMs = askedMs;
    this.#renewal = null;
  }
}
