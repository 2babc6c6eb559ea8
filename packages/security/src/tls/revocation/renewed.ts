import { tlsLimits } from '../base/limits.ts';
import { isCurrent, type Period } from './status.ts';

/**
 * A revocation list or OCSP response that is downloaded again at half of its lifetime. If that
 * fails, the old one stays.
 */
export class Renewed<Value extends Period> {
  /** The newest value, which may have expired. */
  value: Value | null = null;
  /** The reason for which the last download has failed; null after a success. */
  failure: string | null = null;
  readonly #download: () => Promise<Value>;
  readonly #wallMs: () => number;
  #dueMs = 0;
  #renewal: Promise<void> | null = null;

  constructor(download: () => Promise<Value>, wallMs: () => number) {
    this.#download = download;
    this.#wallMs = wallMs;
  }

  /** The value if it is current. */
  get current(): Value | null {
    return this.value !== null && isCurrent(this.value, this.#wallMs()) ? this.value : null;
  }

  /** Starts a download if one is due, and waits for it only if there is no current value. */
  async prepare(): Promise<void> {
    const renewal = this.renewIfDue();
    if (this.current === null) await renewal;
  }

  /** Starts a download if one is due, and waits for it. Never rejects. */
  async renewIfDue(): Promise<void> {
    if (this.#wallMs() >= this.#dueMs) this.#renewal ??= this.#renew();
    await this.#renewal;
  }

  async #renew(): Promise<void> {
    try {
      const value = await this.#download();
      // A replayed old value must not undo a revocation.
      if (value.thisUpdateMs >= (this.value?.thisUpdateMs ?? 0)) this.value = value;
      this.failure = null;
    } catch (error) {
      this.failure = (error as Error).message;
    }
    const nowMs = this.#wallMs();
    const { thisUpdateMs = 0, nextUpdateMs = 0 } = this.current ?? {};
    const halfLifeMs = (thisUpdateMs + nextUpdateMs) / 2;
    // Many authorities publish late, so attempts become more frequent towards the end.
    const dueMs = nowMs < halfLifeMs ? halfLifeMs : nowMs + (nextUpdateMs - nowMs) / 10;
    this.#dueMs = Math.max(dueMs, nowMs + tlsLimits.downloadPauseMs);
    this.#renewal = null;
  }
}
