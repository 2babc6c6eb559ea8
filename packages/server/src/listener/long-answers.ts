import { serverLimits } from '../base/limits.ts';
import type { ClientConnection } from './client-connection.ts';

/** Receives the progress of answers. */
export interface LongAnswersListener {
  /** A part was written to the socket. */
  onPiece(connection: ClientConnection): void;
  /** The whole answer was written to the socket, which may still buffer some of it. */
  onEnd(connection: ClientConnection): void;
}

/**
 * Sends answers that are too long to be created at once, such as a list of a million watches. Lines
 * are created and sent in parts, only as fast as the peer reads, and all answers together use a
 * limited time in each turn of the event loop. An answer ends with its connection.
 */
export class LongAnswers {
  readonly #listener: LongAnswersListener;
  /** Answers whose peer can receive more, in the order in which they continue. */
  #ready: Answer[] = [];
  /** Answers that wait for their peer to read. */
  readonly #blocked = new WeakMap<ClientConnection, Answer>();
  #isScheduled = false;
  readonly #run = (): void => this.#runSlice();

  constructor(listener: LongAnswersListener) {
    this.#listener = listener;
  }

  /** Sends lines and then reports the end. */
  send(connection: ClientConnection, lines: Iterable<string>): void {
    this.#ready.push({ connection, lines: lines[Symbol.iterator]() });
    if (!this.#isScheduled) this.#runSlice();
  }

  #runSlice(): void {
    this.#isScheduled = false;
    const endMs = performance.now() + serverLimits.wordSliceMs;
    do {
      const answer = this.#ready.shift();
      if (answer === undefined) return;
      this.#sendPiece(answer);
    } while (performance.now() < endMs);
    if (this.#ready.length === 0) return;
    this.#isScheduled = true;
    setImmediate(this.#run);
  }

  #sendPiece(answer: Answer): void {
    const { connection, lines } = answer;
    const { stream } = connection;
    if (stream.isFull) return void this.#blocked.set(connection, answer);
    let text = '';
    let isOver = false;
    for (let i = 0; i < linesPerPiece && text.length < serverLimits.wordPieceCharacters; i++) {
      const next = lines.next();
      isOver = next.done === true;
      if (isOver) break;
      text += next.value;
    }
    if (text !== '') stream.send(Buffer.from(text));
    this.#listener.onPiece(connection);
    if (isOver) this.#listener.onEnd(connection);
    else this.#ready.push(answer);
  }

  /** Continues the answer of a connection whose stream is no longer full, if it has one. */
  onDrain(connection: ClientConnection): void {
    const answer = this.#blocked.get(connection);
    if (answer === undefined) return;
    this.#blocked.delete(connection);
    this.#ready.push(answer);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(this.#run);
  }
}

interface Answer {
  readonly connection: ClientConnection;
  readonly lines: Iterator<string>;
}

/** Maximum number of lines created between two checks of the time. */
const linesPerPiece = 500;

/** The answer to a four-letter word: a text, or many lines that are created in parts. */
export type WordAnswer = string | Iterable<string>;
