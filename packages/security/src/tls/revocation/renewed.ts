import { tlsLimits } from '../base/limits.ts';
import { isCurrent, type Period } from './status.ts';

/** The state that the values of one server share. */
export interface Source {
  /** Its last finished download, if that has failed slowly. */
  silence: { readonly askedMs: number; readonly retry: () => Promise<void> } | null;
}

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
  readonly #source: Source;
  /** The time at which the last finished download began. */
  #askedMs = Number.NEGATIVE_INFINITY;
  #renewal: Promise<void> | null = null;

  constructor(
    download: () => Promise<Value>,
    wallMs: () => number,
    source: Source = { silence: null },
  ) {
    this.#source = source;
    this.#download = download;
    this.#wallMs = wallMs;
  }

  /** The value if it is current. */
  get current(): Value | null {
    return this.value !== null && isCurrent(this.value, this.#wallMs()) ? this.value : null;
  }

  /**
   * Starts a download if one is due, and waits for it unless the value is current and recent. With
   * a current value, it waits only briefly for a source that has just been silent. Any other source
   * gets the whole time, because a slow answer may be a revocation.
   */
  async prepare(): Promise<void> {
    const renewal = this.renewIfDue();
    if (this.current === null) return renewal;
    if (this.#msSince(this.#askedMs) < tlsLimits.answerAgeMsMax) return;
    const { silence } = this.#source;
    const isSilent = silence !== null && this.#msSince(silence.askedMs) < tlsLimits.answerAgeMsMax;
    return isSilent ? waitBriefly(renewal) : renewal;
  }

  /** Starts a download if one is due, and waits for it. Never rejects. */
  async renewIfDue(): Promise<void> {
    const isUsable = this.failure === null && this.current !== null;
    const pauseMs = isUsable ? tlsLimits.renewalMs : tlsLimits.downloadPauseMs;
    if (this.#msSince(this.#askedMs) >= pauseMs) this.#renewal ??= this.#renew();
    await this.#renewal;
  }

  /** The age is unknown if the clock has been set back. */
  #msSince(timeMs: number): number {
    const ageMs = this.#wallMs() - timeMs;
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
    // A quick failure delays no check, and may concern only this value.
    const isSilent = this.failure !== null && this.#wallMs() - askedMs > tlsLimits.silentWaitMs;
    this.#source.silence = isSilent ? { askedMs, retry: () => this.renewIfDue() } : null;
    this.#askedMs = askedMs;
    this.#renewal = null;
  }
}

function waitBriefly(renewal: Promise<void>): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, tlsLimits.silentWaitMs);
    void renewal.then(resolve).finally(() => clearTimeout(timer));
  });
}
