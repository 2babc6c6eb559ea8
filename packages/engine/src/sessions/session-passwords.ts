/**
 * The passwords of sessions. A *secret* password is the signature of the session's id with a secret
 * that the leader gives to its learners. A *public* one is ZooKeeper's, which anybody can compute
 * from the id. ZooKeeper accepts no other, so passwords are public while a member runs it.
 *
 * A client takes its password from each handshake. So the leader can change the kind, and also the
 * secret after a member that knows it was removed:
 *
 * 1. It announces the new state, with `isChanging`. Each member answers handshakes with the new
 *    passwords, and closes the connections that have an old one (`requests/password-change.ts`).
 * 2. The sessions of that moment are *outdated*. They can still be resumed with their old password.
 * 3. The change ends when each of them has returned or expired. Until then, a member that runs
 *    ZooKeeper waits for its history, because it would call their sessions expired.
 * 4. At the latest, it ends when leaders have served for the longest session timeout. Each leader
 *    announces the time that is left, and the next one goes on from there. Sessions cannot show
 *    that time, because each election gives them their whole timeout again.
 */
import { passwordLimits } from '../base/limits.ts';
import { passwordBytes, writePublicPassword } from './public-password.ts';
import type { Session } from './session.ts';
import type { SessionTable } from './session-table.ts';

/** The cryptography of secret passwords. The server provides it, because the engine has none. */
export interface PasswordSigner {
  /** Returns a text that nobody can guess. */
  drawSecret(): string;
  /** Returns a message authentication code of at least `passwordBytes`. */
  sign(secret: string, message: Uint8Array): Uint8Array;
}

/** What a leader decides and announces, and each member stores. */
export interface PasswordState {
  /** Null until this server has led, or has followed a leader with a secret. */
  readonly secret: string | null;
  /** Whether handshakes are answered with public passwords. */
  readonly isPublic: boolean;
  /** Whether clients may still have old passwords. */
  readonly isChanging: boolean;
  /** The secret of the old passwords, while they change; null if they are public. */
  readonly formerSecret: string | null;
  /** The number of removed members whose keys were blocked when `secret` was drawn. */
  readonly removedCount: number;
}

/** The state of a server without a secret, and of a leader that announces none. */
export const onlyPublic: PasswordState = {
  secret: null,
  isPublic: true,
  isChanging: false,
  formerSecret: null,
  removedCount: 0,
};

/** Returns the state in parsed JSON; null if it has none. */
export function passwordStateIn(value: unknown): PasswordState | null {
  const fields: Record<string, unknown> = { ...(value as object) };
  const { secret, formerSecret, removedCount } = fields;
  if (secret !== null && typeof secret !== 'string') return null;
  return {
    secret,
    isPublic: fields.isPublic === true,
    isChanging: fields.isChanging === true,
    formerSecret: typeof formerSecret === 'string' ? formerSecret : null,
    removedCount: typeof removedCount === 'number' ? removedCount : 0,
  };
}

export class SessionPasswords {
  /** Is called after each change of `state`. */
  onChanged: (before: PasswordState) => void = () => {};
  /**
   * The time of service that the clients still have to return, ms. Null without a change, and until
   * a leader has counted. A learner takes it from its leader, after `adopt`.
   */
  leftMs: number | null = null;
  readonly #sessions: SessionTable;
  readonly #signer: PasswordSigner;
  readonly #localTimeoutMs: number;
  readonly #id = new DataView(new ArrayBuffer(8));
  readonly #password = new Uint8Array(passwordBytes);
  #state: PasswordState = onlyPublic;
  #outdated = new WeakSet<Session>();
  /** The time that is left for answers after the last outdated session has returned, ms. */
  #answerLeftMs = Number.POSITIVE_INFINITY;

  /** @param localTimeoutMs the longest timeout of the local sessions of others; 0 without any */
  constructor(sessions: SessionTable, signer: PasswordSigner, localTimeoutMs: number) {
    this.#localTimeoutMs = localTimeoutMs;
    this.#sessions = sessions;
    this.#signer = signer;
  }

  /** Each change replaces the object. */
  get state(): PasswordState {
    return this.#state;
  }

  /** Whether each client has a password that ZooKeeper accepts. */
  get areAllPublic(): boolean {
    return this.#state.isPublic && !this.#state.isChanging;
  }

  /** The secret with which handshakes are answered; null for public passwords. */
  get secretInUse(): string | null {
    return this.#state.isPublic ? null : this.#state.secret;
  }

  /** Returns the password for the answer to a handshake. It is valid until the next call. */
  passwordOf({ idHi, idLo }: Pick<Session, 'idHi' | 'idLo'>): Uint8Array {
    return this.#compute(this.secretInUse, idHi, idLo);
  }

  /**
   * Checks the password for a session. `public` is one that follows from the id, and does not count
   * at present.
   */
  check(idHi: number, idLo: number, password: Uint8Array | null): 'valid' | 'public' | 'wrong' {
    if (password?.length !== passwordBytes) return 'wrong';
    const { secret, formerSecret, isPublic, isChanging } = this.#state;
    const isOf = (key: string | null): boolean => isEqual(password, this.#compute(key, idHi, idLo));
    if (secret !== null && isOf(secret)) return 'valid';
    const session = this.#sessions.get(idHi, idLo);
    const isOutdated = isChanging && session !== undefined && this.#outdated.has(session);
    if (isOutdated && isOf(formerSecret)) return 'valid';
    if (!isOf(null)) return 'wrong';
    return isPublic ? 'valid' : 'public';
  }

  /** Takes the state of the file, or of the leader. */
  adopt(state: PasswordState): void {
    const before = this.#state;
    const next = state.secret === null ? { ...state, secret: before.secret } : state;
    if (fieldNames.every((name) => next[name] === before[name])) return;
    this.#state = next;
    this.leftMs = null;
    this.markOutdated();
    this.onChanged(before);
  }

  /**
   * Decides the kind and the secret, as a leader or a standalone server.
   *
   * @param isPublic null keeps the kind. A new ensemble begins with secret passwords then
   * @param removedCount see `PasswordState`
   */
  choose(isPublic: boolean | null, removedCount = 0): void {
    const before = this.#state;
    const isNew = before.secret === null;
    const hasSessions = this.#sessions.count > 0 || (!isNew && this.#localTimeoutMs > 0);
    const chosen = isPublic ?? (before.isPublic && (hasSessions || !isNew));
    if (chosen !== before.isPublic || isNew) {
      return this.adopt({
        secret: before.secret ?? this.#signer.drawSecret(),
        isPublic: chosen,
        isChanging: hasSessions && chosen !== before.isPublic,
        // On the way to public passwords, a former secret still counts.
        formerSecret: chosen ? before.formerSecret : null,
        removedCount: isNew ? removedCount : before.removedCount,
      });
    }
    // Only one old password counts, so a new secret waits for the end of another change.
    if (chosen || (before.isChanging && hasSessions)) return;
    const isKnown = removedCount > before.removedCount;
    const isChanging = isKnown && hasSessions;
    this.adopt({
      secret: isKnown ? this.#signer.drawSecret() : before.secret,
      isPublic: false,
      isChanging,
      formerSecret: isChanging ? before.secret : null,
      removedCount,
    });
  }

  /** Takes all sessions for outdated. Call it when a role begins, which may have loaded others. */
  markOutdated(): void {
    if (!this.#state.isChanging) return;
    this.#outdated = new WeakSet(this.#sessions.all());
    // The end of a role can have cost a client the answer with its new password.
    this.#answerLeftMs = Number.POSITIVE_INFINITY;
  }

  /**
   * Notes that the client of a session has returned. Only public passwords end their change early,
   * because a member waits for it. A client that has missed the answer gets the whole time for a
   * secret one.
   */
  onReturned(session: Session): void {
    if (this.#state.isPublic) this.#outdated.delete(session);
  }

  /** Counts the time for which this leader or standalone server has served, and ends a change. */
  advance(elapsedMs: number): void {
    if (!this.#state.isChanging) return;
    this.leftMs = (this.leftMs ?? this.#wholeChangeMs()) - elapsedMs;
    this.#answerLeftMs -= elapsedMs;
    if (this.leftMs <= 0 || this.#answerLeftMs <= 0)
      return this.adopt({ ...this.#state, isChanging: false, formerSecret: null });
    // The local sessions of other members are unknown here.
    if (this.#localTimeoutMs > 0 && !this.#state.isPublic) return;
    for (const session of this.#sessions.all()) if (this.#outdated.has(session)) return;
    this.#answerLeftMs = Math.min(this.#answerLeftMs, passwordLimits.answerMs);
  }

  /** Returns the time in which each session returns or expires under one leader, ms. */
  #wholeChangeMs(): number {
    let timeoutMs = this.#localTimeoutMs;
    for (const each of this.#sessions.all())
      timeoutMs = Math.max(timeoutMs, each.timeoutMs, each.connectionTimeoutMs);
    const closingMs = (1000 * this.#sessions.count) / passwordLimits.closedPerSecond;
    return closingMs + timeoutMs + passwordLimits.answerMs;
  }

  #compute(secret: string | null, idHi: number, idLo: number): Uint8Array {
    if (secret === null) writePublicPassword(idHi, idLo, this.#password, 0);
    else {
      this.#id.setInt32(0, idHi);
      this.#id.setInt32(4, idLo);
      const code = this.#signer.sign(secret, new Uint8Array(this.#id.buffer));
      this.#password.set(code.subarray(0, passwordBytes));
    }
    return this.#password;
  }
}

const fieldNames = Object.keys(onlyPublic) as (keyof PasswordState)[];

/** Takes the same time wherever the two differ. */
function isEqual(a: Uint8Array, b: Uint8Array): boolean {
  return a.reduce((difference, byte, at) => difference | (byte ^ (b[at] as number)), 0) === 0;
}
