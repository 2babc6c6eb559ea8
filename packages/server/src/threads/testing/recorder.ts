import assert from 'node:assert/strict';
import type { ClientStream, StreamReceiver } from '../../base/client-stream.ts';

/** Starts a stream and records its events. */
export class Recorder implements StreamReceiver {
  readonly parts: Buffer[] = [];
  length = 0;
  isClosed = false;
  isStuck = false;
  afterBytes: () => void = () => {};
  #onEvent: () => void = () => {};

  constructor(stream: ClientStream) {
    stream.start(this);
  }

  /** Checks a condition after each event. Fails if the stream closes before it holds. */
  async until(holds: () => boolean): Promise<void> {
    while (!holds()) {
      assert.ok(!this.isClosed, 'the stream is open');
      await new Promise<void>((resolve) => {
        this.#onEvent = resolve;
      });
    }
  }

  untilClosed(): Promise<void> {
    return this.until(() => this.isClosed);
  }

  onBytes(bytes: Uint8Array, end: number): void {
    assert.ok(!this.isClosed, 'no bytes follow the close');
    this.parts.push(Buffer.from(bytes.subarray(0, end)));
    this.length += end;
    this.afterBytes();
    this.#onEvent();
  }

  onDrain(): void {
    this.#onEvent();
  }

  onStuck(isStuck: boolean): void {
    this.isStuck = isStuck;
  }

  onClose(): void {
    assert.ok(!this.isClosed, 'a stream is closed once');
    this.isClosed = true;
    this.#onEvent();
  }
}
