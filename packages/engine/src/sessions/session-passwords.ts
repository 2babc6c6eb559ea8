/**
 * The passwords of sessions. A *secret* password is the signature of the session's id with a secret
 * that the leader gives to its learners. A *public* one is ZooKeeper's, which anybody can compute
 * from the id. ZooKeeper accepts no other, so passwords are public while a member runs it.
 *
 * A client takes its password from each handshake. So the leader can change the kind:
 *
 * 1. It announces the new kind, with `isChanging`. Each member answers handshakes with that kind,
 *    and closes the connections that have got the other (`requests/password-change.ts`).
 * 2. The sessions of that moment are *outdated*. They can still be resumed with a public password.
 * 3. The change ends when each of them has returned or expired. Until then, a member that runs
 *    ZooKeeper waits for its history, because it would call their sessions expired.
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
  /** Whether clients may still have the other kind. */
  readonly isChanging: boolean;
}

/** The state of a server without a secret, and of a leader that announces none. */
export const onlyPublic: PasswordState = { secret: null, isPublic: true, isChanging: false };

/** Returns the state in parsed JSON; null if it has none. */
export function passwordStateIn(value: unknown): PasswordState | null {
  const { secret, isPublic, isChanging }: Record<string, unknown> = { ...(value as object) };
  if (secret !== null && typeof secret !== 'string') return null;
  return { secret, isPublic: isPublic === true, isChanging: isChanging === true };
}

export class SessionPasswords {
  /** Is called after each change of `state`. */
  onChanged: (before: PasswordState) => void = () => {};
  readonly #sessions: SessionTable;
  readonly #signer: PasswordSigner;
  readonly #id = new DataView(new ArrayBuffer(8));
  readonly #password = new Uint8Array(passwordBytes);
  #state: PasswordState = onlyPublic;
  #outdated = new WeakSet<Session>();
  /** The time in which each outdated session returns or expires, ms. */
  #leftMs = 0;

  constructor(sessions: SessionTable, signer: PasswordSigner) {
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

  /** Returns the password for the answer to a handshake. It is valid until the next call. */
  passwordOf({ idHi, idLo }: Pick<Session, 'idHi' | 'idLo'>): Uint8Array {
    return this.#compute(this.#state.isPublic ? null : this.#state.secret, idHi, idLo);
  }

  /** Tells which of its session's passwords a client has sent; null for neither. */
  kindOf(idHi: number, idLo: number, password: Uint8Array | null): 'secret' | 'public' | null {
    const { secret } = this.#state;
    if (password?.length !== passwordBytes) return null;
    if (secret !== null && isEqual(password, this.#compute(secret, idHi, idLo))) return 'secret';
    return isEqual(password, this.#compute(null, idHi, idLo)) ? 'public' : null;
  }

  /** Whether a public password resumes a session. Undefined is one that this server lacks. */
  acceptsPublic(session: Session | undefined): boolean {
    const { isPublic, isChanging } = this.#state;
    return isPublic || (isChanging && session !== undefined && this.#outdated.has(session));
  }

  /** Takes the state of the file, or of the leader. */
  adopt(state: PasswordState): void {
    const before = this.#state;
    const { isPublic, isChanging } = state;
    const secret = state.secret ?? before.secret;
    const isSameStep = isPublic === before.isPublic && isChanging === before.isChanging;
    if (isSameStep && secret === before.secret) return;
    this.#state = { secret, isPublic, isChanging };
    this.restartChange();
    this.onChanged(before);
  }

  /**
   * Decides the kind, as a leader or a standalone server.
   *
   * @param isPublic null keeps the kind. A new ensemble begins with secret passwords then
   */
  choose(isPublic: boolean | null): void {
    const before = this.#state;
    const hasSessions = this.#sessions.count > 0;
    const chosen = isPublic ?? (before.secret === null ? hasSessions : before.isPublic);
    this.adopt({
      secret: before.secret ?? this.#signer.drawSecret(),
      isPublic: chosen,
      isChanging: hasSessions && (before.isChanging || chosen !== before.isPublic),
    });
  }

  /** Takes all sessions for outdated. Call it when a role begins, which may have loaded others. */
  restartChange(): void {
    if (!this.#state.isChanging) return;
    const sessions = [...this.#sessions.all()];
    this.#outdated = new WeakSet(sessions);
    const timeoutMs = sessions.reduce(
      (longest, each) => Math.max(longest, each.timeoutMs, each.connectionTimeoutMs),
      0,
    );
    const closingMs = (1000 * sessions.length) / passwordLimits.closedPerSecond;
    this.#leftMs = closingMs + timeoutMs + passwordLimits.answerMs;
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
    this.#leftMs -= elapsedMs;
    if (this.#leftMs <= 0) return this.adopt({ ...this.#state, isChanging: false });
    for (const session of this.#sessions.all()) if (this.#outdated.has(session)) return;
    this.#leftMs = Math.min(this.#leftMs, passwordLimits.answerMs);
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

/** Takes the same time wherever the two differ. */
function isEqual(a: Uint8Array, b: Uint8Array): boolean {
  return a.reduce((difference, byte, at) => difference | (byte ^ (b[at] as number)), 0) === 0;
}
