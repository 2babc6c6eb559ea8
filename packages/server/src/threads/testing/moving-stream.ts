import type { Socket } from 'node:net';
import type { ClientStream, StreamReceiver } from '../../base/client-stream.ts';
import type { Negotiation } from '../../listener/negotiating-stream.ts';
import type { IoThread } from '../io-thread.ts';
import { LentStream } from '../lent-stream.ts';
import { localStream, type TestProgram } from './transports.ts';

/** A plain connection that a test moves to a thread and back. */
export class MovingStream implements Negotiation {
  stream: ClientStream;
  /** Number of loans that have ended. */
  returnCount = 0;
  readonly #thread: IoThread<TestProgram>;
  #receiver: StreamReceiver | null = null;

  constructor(accepted: Socket, thread: IoThread<TestProgram>) {
    this.stream = localStream(accepted, 'plain');
    this.#thread = thread;
  }

  listen(receiver: StreamReceiver): void {
    this.#receiver = receiver;
    this.stream.start(receiver);
  }

  /** Lends or recalls the socket, if that is possible now. */
  move(origin: TestProgram['origin'] = 'plain'): void {
    const { stream } = this;
    if (stream instanceof LentStream) return stream.recall();
    if (!stream.idleSocket || this.#receiver === null) return;
    this.stream = this.#thread.lend(stream.idleSocket, origin, () => {
      this.stream = stream;
      this.returnCount += 1;
    });
    this.stream.start(this.#receiver);
  }

  /** Tries a move in every turn. Returns the function that stops it. */
  keepMoving(): () => void {
    const step = (): void => {
      this.move();
      next = setImmediate(step);
    };
    let next = setImmediate(step);
    return () => clearImmediate(next);
  }
}
