import { randomBytes } from 'node:crypto';
import type { Id } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Visitor } from '../base/visitor.ts';
import type { Credential } from './answers.ts';

/** The visitors that have signed in, by the random token of their cookie. In memory only. */
export class SignIns {
  readonly #nowMs: () => number;
  /** Oldest first. */
  readonly #byToken = new Map<string, SignIn & { peer: string; endMs: number }>();
  /** The times of the last minute's attempts, by address. The latest address comes last. */
  readonly #attempts = new Map<string, number[]>();

  /** @param nowMs returns a monotonic time */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** @throws ApiError THROTTLEDOP if the address has had too many attempts in the last minute */
  countAttempt(address: string): void {
    const nowMs = this.#nowMs();
    const recent = this.#attempts.get(address)?.filter((ms) => nowMs - ms < minuteMs) ?? [];
    if (recent.length >= adminLimits.signInsPerMinuteMax) {
      const message = `${address} has tried to sign in ${recent.length} times within a minute.`;
      throw new ApiError('THROTTLEDOP', message, 'Wait a minute.');
    }
    this.#attempts.delete(address);
    this.#attempts.set(address, [...recent, nowMs]);
    const [oldest = ''] = this.#attempts.keys();
    if (this.#attempts.size > adminLimits.signInsMax) this.#attempts.delete(oldest);
  }

  /**
   * Returns a new token. It is valid only with the address and the certificate of `peer`, since
   * providers can derive identities from both.
   */
  add(peer: Visitor, signIn: SignIn): string {
    const token = randomBytes(32).toString('base64url');
    const endMs = this.#nowMs() + adminLimits.signInMs;
    if (this.#byToken.size >= adminLimits.signInsMax) this.#makeRoom(keyOf(peer));
    this.#byToken.set(token, { ...signIn, peer: keyOf(peer), endMs });
    return token;
  }

  /** Returns undefined for a token that is unknown, expired or another peer's. */
  find(token: string, peer: Visitor): SignIn | undefined {
    for (const [each, { endMs }] of this.#byToken) {
      if (endMs > this.#nowMs()) break;
      this.remove(each);
    }
    const signIn = this.#byToken.get(token);
    return signIn?.peer === keyOf(peer) ? signIn : undefined;
  }

  /** Ends a sign-in. */
  remove(token: string): void {
    this.#byToken.delete(token);
  }

  /** Prefers a token of the same peer, so that one peer cannot sign out the others. */
  #makeRoom(peer: string): void {
    const entries = [...this.#byToken];
    const [token = ''] = entries.find(([, each]) => each.peer === peer) ?? entries[0] ?? [];
    this.remove(token);
  }
}

/** A credential and the identities that it has proved. */
export interface SignIn {
  readonly credential: Credential;
  readonly ids: readonly Id[];
}

function keyOf({ ids, secure }: Visitor): string {
  return JSON.stringify([ids, secure]);
}

const minuteMs = 60_000;
