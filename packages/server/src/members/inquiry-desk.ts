import type { PeerNetwork, PeerStreamId } from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import { conf } from '../four-letter-words/machine-words.ts';
import { lossSetting, mntr, notes, overdueSync } from '../four-letter-words/monitor-word.ts';
import { srvr } from '../four-letter-words/status-words.ts';
import { answerText, type WordContext } from '../four-letter-words/word-context.ts';
import { Inquiry, noAnswer } from './inquiry.ts';
import { type StepDownAnswer, type StepDownOrder, stepDownOrderOf } from './step-down.ts';

/**
 * Answers the questions of other members. The main thread answers those about its state by itself:
 * the answer then shows that it runs, and needs no admin server.
 */
export class InquiryDesk {
  /** Answers the questions that are no words. Resolves with null for an unknown one. */
  answerLater: (question: string) => Promise<string | null> = () => Promise.resolve(null);
  /** Answers the questions of `inquiry.ts`, by their text. */
  readonly answers: Map<string, () => string> = new Map();
  readonly #network: PeerNetwork;
  readonly #words: WordContext;
  readonly #stepDown: (order: StepDownOrder) => StepDownAnswer;
  /** Oldest first. */
  readonly #inquiries = new Set<Inquiry>();

  constructor(
    network: PeerNetwork,
    words: WordContext,
    stepDown: (order: StepDownOrder) => StepDownAnswer,
  ) {
    this.#network = network;
    this.#words = words;
    this.#stepDown = stepDown;
  }

  /** Takes the stream of a member that the engine has admitted. */
  accept(stream: PeerStreamId): Inquiry {
    const inquiry = new Inquiry(this.#network, serverLimits.questionBytesMax);
    const [oldest] = this.#inquiries;
    if (this.#inquiries.add(inquiry).size > serverLimits.acceptedInquiriesMax) {
      this.#inquiries.delete(oldest as Inquiry);
      oldest?.close();
    }
    let isWorking = false;
    inquiry.stream = stream;
    inquiry.onClosed = () => this.#inquiries.delete(inquiry);
    inquiry.onText = (question) => {
      // A peer that asks without reading the answers must not fill the memory.
      if (isWorking || this.#network.unsentBytes(stream) > 0) return inquiry.close();
      const words = wordsByQuestion.get(question);
      if (words !== undefined)
        return inquiry.send(words.map((word) => answerText(word, this.#words)).join(''));
      const known = this.answers.get(question);
      if (known !== undefined) return inquiry.send(known());
      const order = stepDownOrderOf(question);
      if (order !== null) return inquiry.send(this.#stepDown(order));
      isWorking = true;
      inquiry.send('');
      void this.answerLater(question).then((answer) => {
        isWorking = false;
        inquiry.send(answer ?? noAnswer);
      });
    };
    return inquiry;
  }
}

/** The whitelist of four-letter words does not apply: it is for clients. */
const wordsByQuestion = new Map([
  ['report', [srvr, mntr, overdueSync, lossSetting, notes]],
  ['conf', [conf]],
]);
