import { demand } from '@meerkat/world';
import type { ModelVersion } from './model-history.ts';

/** A connection of a client. */
export interface ServedConnection {
  readonly name: string;
  readonly session: {
    readonly name: string;
    readonly timeoutMs: number;
    readonly isClosing: boolean;
  };
}

/**
 * Checks that a client is disconnected before its session expires (`guarantees.md`). It knows only
 * the packets of clients, the answers, and the ends of sessions. A *live* client has sent something
 * in each half of its timeout, during the last timeout before the expiry. It gets no answer to a
 * packet that it sends after the expiry is committed. A session that its client closes does not
 * expire, so the promise ends when the client sends closeSession.
 */
export class ExpiryChecker {
  /** By session and epoch: when a leader has decided the expiry. */
  readonly #decidedMs = new Map<string, number>();
  /** By session: that time, and when the end was committed, so that others could take its locks. */
  readonly #ends = new Map<string, { readonly decidedMs: number; readonly committedMs: number }>();
  /** By connection: its last packet, and the times of more than half a timeout without one. */
  readonly #heard = new WeakMap<ServedConnection, { lastMs: number; silences: Silence[] }>();

  /** Records that a packet of a client has reached its member. */
  onHeard(connection: ServedConnection, nowMs: number): void {
    const { lastMs = nowMs, silences = [] } = this.#heard.get(connection) ?? {};
    if (nowMs - lastMs > liveShare * connection.session.timeoutMs)
      silences.push({ fromMs: lastMs, untilMs: nowMs });
    this.#heard.set(connection, { lastMs: nowMs, silences });
  }

  /** Records that a leader expires a session. This has no effect unless it is committed. */
  onExpired(session: string, epoch: number, nowMs: number): void {
    this.#decidedMs.set(`${session} ${epoch}`, nowMs);
  }

  onCommitted(
    { write, session, zxid }: Pick<ModelVersion, 'write' | 'session' | 'zxid'>,
    nowMs: number,
  ): void {
    if (write?.kind !== 'closeSession') return;
    const decidedMs = this.#decidedMs.get(`${session} ${Math.floor(zxid / 2 ** 32)}`) ?? nowMs;
    this.#ends.set(session, { decidedMs, committedMs: nowMs });
  }

  /**
   * @param isAllowed asked only if the promise is broken
   * @throws Violation when the session had ended before the answered packet was sent
   */
  onAnswered(connection: ServedConnection, sentMs: number, isAllowed = (): boolean => false): void {
    const { name, session } = connection;
    const end = this.#ends.get(session.name);
    if (session.isClosing || end === undefined || sentMs <= end.committedMs) return;
    const wasSilent = this.#heard.get(connection)?.silences.some(({ fromMs, untilMs }) => {
      return fromMs < end.decidedMs && untilMs > end.decidedMs - session.timeoutMs;
    });
    demand(
      wasSilent === true || isAllowed(),
      'a client is disconnected before its session expires',
      () => {
        return `${name} is answered ${sentMs - end.committedMs} ms after the end of ${session.name}`;
      },
    );
  }
}

interface Silence {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Half of a timeout, by clocks that differ by a few percent. */
export const liveShare = 0.47;
/** A third of a timeout, less the steps in which members and checkers look at their clocks. */
export const shareToMove = 0.27;
