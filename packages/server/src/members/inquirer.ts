import type { Absence } from '@meerkat/api';
import {
  dialTimedOut,
  encodeInquiryMessage,
  type PeerNetwork,
  type Replica,
} from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import { Inquiry, type InquiryResult, noAnswer } from './inquiry.ts';

/** Asks other members. Keeps its inquiries open, because a handshake costs more than an answer. */
export class Inquirer {
  readonly #network: PeerNetwork;
  readonly #replica: Pick<Replica, 'member'>;
  /** The open inquiries to each member. */
  readonly #pools = new Map<number, Pool>();
  readonly #failedHandshakes: ReadonlyMap<number, string> | undefined;

  /** @param failedHandshakes see `MemberSecurity` */
  constructor(
    network: PeerNetwork,
    replica: Pick<Replica, 'member'>,
    failedHandshakes?: ReadonlyMap<number, string>,
  ) {
    this.#failedHandshakes = failedHandshakes;
    this.#network = network;
    this.#replica = replica;
  }

  /** The members whose last inquiry was refused, has timed out or failed in its handshake. */
  silences(): Map<number, Silence> {
    const pools = [...this.#pools];
    return new Map(pools.flatMap(([id, { silence }]) => (silence ? [[id, silence]] : [])));
  }

  /** Returns the answer of member `id`. Never rejects. */
  async ask(id: number, question: string): Promise<InquiryResult> {
    const takesInquiries = this.#replica.member?.takesInquiries(id);
    const pool = this.#pools.get(id) ?? { all: new Set(), idle: new Set(), pausedUntilMs: 0 };
    this.#pools.set(id, pool);
    // ZooKeeper logs an error for each inquiry. Two observers never hear each other's votes.
    const isUntried = takesInquiries === null && performance.now() >= pool.pausedUntilMs;
    if (takesInquiries !== true && !isUntried) {
      pool.silence = undefined;
      return 'unsupported';
    }
    const [idle] = pool.idle;
    const inquiry = idle ?? (await this.#dial(id, pool));
    const answer = inquiry === null ? null : await this.#exchange(inquiry, question, pool);
    if (answer !== null) return answer === noAnswer ? 'unsupported' : { answer };
    if (takesInquiries === true || inquiry === null || inquiry === idle) return 'unreachable';
    pool.pausedUntilMs = performance.now() + serverLimits.inquiryPauseMs;
    return 'unsupported';
  }

  /** Opens an inquiry at the first address of the member that accepts one. */
  async #dial(id: number, pool: Pool): Promise<Inquiry | null> {
    const { member } = this.#replica;
    if (member === null || pool.all.size >= serverLimits.inquiriesPerMemberMax) return null;
    const hello = encodeInquiryMessage(member.context.ensemble.myId);
    const silences = new Map<Silence['cause'], Silence | undefined>();
    for (const { host, electionPort: port } of member.view.addressesOf(id)) {
      const inquiry = new Inquiry(this.#network, serverLimits.answerBytesMax);
      const target = { host, port, hello, claim: member.view.expectedServer(id) };
      pool.all.add(inquiry);
      const isOpen = await new Promise<boolean>((resolve) => {
        inquiry.onOpened = () => resolve(true);
        inquiry.onClosed = (reason) => {
          const silence = this.#silenceOf(id, reason);
          silences.set(silence?.cause, silence);
          resolve(false);
        };
        inquiry.stream = this.#network.dial(target, serverLimits.inquiryDialMs, inquiry);
      });
      if (isOpen) return inquiry;
      pool.all.delete(inquiry);
    }
    pool.silence = silences.size === 1 ? [...silences.values()][0] : undefined;
    return null;
  }

  /** @param reason that of the end of a dial. Only a handshake ends it without an error code. */
  #silenceOf(id: number, reason: string): Silence | undefined {
    if (reason === 'ECONNREFUSED') return { cause: 'refused' };
    if (reason === dialTimedOut) return { cause: 'silent' };
    const failure = reason.startsWith('closed') ? this.#failedHandshakes?.get(id) : undefined;
    return failure === undefined ? undefined : { cause: 'handshake', reason: failure };
  }

  /** Returns null if the answer is late, or the inquiry ends. */
  #exchange(inquiry: Inquiry, question: string, pool: Pool): Promise<string | null> {
    pool.idle.delete(inquiry);
    return new Promise((resolve) => {
      // After a power failure or a partition, the other inquiries are dead as well.
      let isLate = false;
      const giveUp = (): void => {
        isLate = true;
        for (const each of [inquiry, ...pool.idle]) each.close();
        pool.idle.clear();
      };
      let timer = setTimeout(giveUp, serverLimits.inquiryReplyMs);
      inquiry.onClosed = () => {
        clearTimeout(timer);
        pool.all.delete(inquiry);
        pool.idle.delete(inquiry);
        pool.silence = isLate ? { cause: 'silent' } : undefined;
        resolve(null);
      };
      const onAnswer = (text: string): void => {
        clearTimeout(timer);
        inquiry.onText = () => inquiry.close();
        pool.idle.add(inquiry);
        pool.silence = undefined;
        resolve(text);
      };
      inquiry.onText = (text) => {
        if (text !== '') return onAnswer(text);
        clearTimeout(timer);
        timer = setTimeout(giveUp, serverLimits.inquiryWorkMs);
        inquiry.onText = onAnswer;
      };
      inquiry.send(question);
    });
  }
}

interface Pool {
  readonly all: Set<Inquiry>;
  /** Those of them without a question. */
  readonly idle: Set<Inquiry>;
  pausedUntilMs: number;
  silence?: Silence | undefined;
}

/** The way in which a member has failed to answer. */
export type Silence = Pick<Absence, 'cause' | 'reason'>;
