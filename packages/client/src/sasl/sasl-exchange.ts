import {
  ErrorCode,
  type JuteReader,
  JuteWriter,
  OpCode,
  type SaslClientStep,
  SaslError,
} from '@meerkat/protocol';
import { ProtocolError } from '../base/errors.ts';
import type { SaslMechanism, Stream } from '../base/ports.ts';
import { shareClass } from '../base/shared-classes.ts';

/**
 * SASL authentication on a new connection, before all other requests. Sends the tokens of a
 * mechanism as requests of type 102 (`ZooKeeperSaslClient.java`).
 */
export class SaslExchange {
  readonly #mechanism: SaslMechanism;
  readonly #stream: Stream;
  readonly #done: (error: Error | null) => void;
  #xid = 0;
  #waitsFor: 'mechanism' | 'token' | 'acceptance' | 'nothing' = 'mechanism';

  /**
   * @param done called once, and not after `close`; a `SaslError` means that retrying is useless
   */
  constructor(mechanism: SaslMechanism, stream: Stream, done: (error: Error | null) => void) {
    this.#mechanism = mechanism;
    this.#stream = stream;
    this.#done = done;
    this.#step(new Uint8Array(0));
  }

  /** @throws ProtocolError | JuteError when the reply is malformed */
  onReply(reader: JuteReader): void {
    const xid = reader.readInt();
    reader.readLongAsDouble();
    const code = reader.readInt();
    if (this.#waitsFor === 'mechanism')
      throw new ProtocolError('Received a SASL reply without a request');
    if (xid !== this.#xid) {
      throw new ProtocolError(`Received a SASL reply with xid ${xid}, expected xid ${this.#xid}`);
    }
    if (code === ErrorCode.authFailed || code === ErrorCode.sessionClosedRequireSaslAuth) {
      return this.#finish(
        new SaslError('the server rejected the credentials; its log has the reason'),
      );
    }
    if (code !== ErrorCode.ok)
      throw new ProtocolError(`Received a SASL reply with the unexpected code ${code}`);
    if (this.#waitsFor === 'acceptance') this.#finish(null);
    else this.#step(new Uint8Array(reader.readBuffer() ?? []));
  }

  close(): void {
    this.#waitsFor = 'nothing';
    this.#mechanism.close();
  }

  #step(token: Uint8Array): void {
    this.#waitsFor = 'mechanism';
    this.#mechanism.step(token).then(
      (step) => this.#onStep(step),
      (error: Error) => this.#finish(error),
    );
  }

  #onStep({ token, isComplete }: SaslClientStep): void {
    if (this.#waitsFor === 'nothing') return;
    if (token === null) return this.#finish(null);
    this.#waitsFor = isComplete ? 'acceptance' : 'token';
    this.#xid += 1;
    const writer = new JuteWriter(token.length + 16);
    const start = writer.beginFrame();
    writer.writeInt(this.#xid);
    writer.writeInt(OpCode.sasl);
    writer.writeBuffer(token);
    writer.endFrame(start);
    this.#stream.write(writer.toBytes());
  }

  #finish(error: Error | null): void {
    if (this.#waitsFor === 'nothing') return;
    this.close();
    this.#done(error);
  }
}

// The client exports it, and the mechanism of a port may come from another copy.
shareClass(SaslError, 'SaslError');
