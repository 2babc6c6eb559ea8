import { assert } from '@meerkat/protocol';
import { Tally } from '../base/tally.ts';
import { ExpiryQueue } from './expiry-queue.ts';
import { ReturningCrowd } from './returning-crowd.ts';
import { Session } from './session.ts';
import type { SessionObserver } from './session-observer.ts';

/**
 * All sessions of the replica, by id, with their deadlines. Generates session ids
 * (`SessionTrackerImpl.java`).
 */
export class SessionTable {
  readonly expiry: ExpiryQueue;
  readonly crowd: ReturningCrowd = new ReturningCrowd();
  /** Receives the events of all sessions; null for none. */
  observer: SessionObserver | null = null;
  // The ids of one server share their upper half for minutes, so two levels avoid 64-bit keys.
  readonly #byHi = new Map<number, Map<number, Session>>();
  readonly #byCreator = new Tally();
  #count = 0;
  #localCount = 0;
  #nextHi = 0;
  #nextLo = 0;

  /** @param tickMs width of an expiry bucket, ms */
  constructor(tickMs: number) {
    this.expiry = new ExpiryQueue(tickMs);
  }

  /** Number of sessions, including closing ones. */
  get count(): number {
    return this.#count;
  }

  /** Number of local sessions. */
  get localCount(): number {
    return this.#localCount;
  }

  /**
   * Sets the next session id: server id in the top byte, low 40 bits of the clock in the next five,
   * 0 in the last two (`SessionTrackerImpl.initializeNextSessionId`).
   *
   * @param clockMs the wall clock. Java's monotonic one can repeat after a reboot.
   */
  startIds(serverId: number, clockMs: number): void {
    const ms = Math.floor(clockMs);
    // Servers like 1 and 257 share the top byte. Their clocks are shifted against each other, so
    // that they do not create the same ids when they start at the same time.
    const shift = Math.imul(Math.floor(serverId / 256), 0x9e3779b1) >>> 8;
    const low40Hi = (Math.floor(ms / 65536) + shift) % 0x1000000;
    this.#nextHi = (serverId << 24) | low40Hi;
    this.#nextLo = (ms % 65536) << 16;
    this.#skipContainerOwner();
  }

  /** Creates a session with the next id. */
  create(timeoutMs: number, nowMs: number): Session {
    while (this.get(this.#nextHi, this.#nextLo) !== undefined) this.#advance();
    const session = new Session(this.#nextHi, this.#nextLo, timeoutMs);
    this.#advance();
    this.#put(session);
    this.expiry.touch(session, nowMs, timeoutMs);
    session.heardMs = nowMs;
    return session;
  }

  /** Creates a session that only this replica knows. */
  createLocal(timeoutMs: number, nowMs: number): Session {
    const session = this.create(timeoutMs, nowMs);
    session.isLocal = true;
    this.#localCount++;
    return session;
  }

  /** Counts a new session for the address of its client, until the session ends. */
  setCreator(session: Session, address: string): void {
    session.creator = address;
    this.#byCreator.add(address, 1);
  }

  /** Returns the number of sessions that an address has created here. */
  countCreatedBy(address: string): number {
    return this.#byCreator.get(address);
  }

  /** Makes a local session global. */
  upgrade(session: Session): void {
    assert(session.isLocal, 'a local session is upgraded', session.idHi, session.idLo);
    session.isLocal = false;
    this.#localCount--;
  }

  /** Adds a session from a log or snapshot. A known session gets the timeout only. */
  restore(idHi: number, idLo: number, timeoutMs: number): Session {
    const known = this.get(idHi, idLo);
    if (known !== undefined) {
      known.timeoutMs = timeoutMs;
      known.committed = true;
      return known;
    }
    const session = new Session(idHi, idLo, timeoutMs);
    session.committed = true;
    this.#put(session);
    return session;
  }

  /**
   * Adds a session that another member has mentioned and that may not be committed yet. A known
   * session stays unchanged.
   */
  track(idHi: number, idLo: number, timeoutMs: number): Session {
    const known = this.get(idHi, idLo);
    if (known !== undefined) return known;
    const session = new Session(idHi, idLo, timeoutMs);
    this.#put(session);
    return session;
  }

  get(idHi: number, idLo: number): Session | undefined {
    return this.#byHi.get(idHi)?.get(idLo);
  }

  /** Removes a session. Ignores unknown ones. */
  remove(idHi: number, idLo: number): void {
    const half = this.#byHi.get(idHi);
    const session = half?.get(idLo);
    if (half === undefined || session === undefined) return;
    this.expiry.remove(session);
    half.delete(idLo);
    if (half.size === 0) this.#byHi.delete(idHi);
    this.#count--;
    if (session.creator !== null) this.#byCreator.add(session.creator, -1);
    if (session.isLocal) this.#localCount--;
  }

  /** Removes all sessions, before the database is loaded again. */
  clear(): void {
    for (const session of this.all()) this.remove(session.idHi, session.idLo);
    assert(this.#count === 0, 'every session was removed', this.#count);
  }

  /** Returns all sessions, in no particular order. */
  *all(): IterableIterator<Session> {
    for (const half of this.#byHi.values()) yield* half.values();
  }

  #put(session: Session): void {
    let half = this.#byHi.get(session.idHi);
    if (half === undefined) {
      half = new Map();
      this.#byHi.set(session.idHi, half);
    }
    assert(!half.has(session.idLo), 'a session id is used once', session.idHi, session.idLo);
    half.set(session.idLo, session);
    this.#count++;
  }

  #advance(): void {
    this.#nextLo = (this.#nextLo + 1) | 0;
    if (this.#nextLo === 0) this.#nextHi = (this.#nextHi + 1) | 0;
    this.#skipContainerOwner();
  }

  /** 0x8000000000000000 marks containers and is never a session id. */
  #skipContainerOwner(): void {
    if (this.#nextHi === -2147483648 && this.#nextLo === 0) this.#nextLo = 1;
  }
}
