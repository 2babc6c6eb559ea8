import assert from 'node:assert/strict';
import type { ConnectionOptions } from 'node:tls';
import {
  clientPortService,
  DigestMd5Client,
  ErrorCode,
  JuteReader,
  OpCode,
  type WatcherEvent,
} from '@meerkat/protocol';
import { operations } from '@meerkat/simulator';
import { encodeRequest } from './requests.ts';
import { RawConnection } from './wire.ts';

/** The result of a request. */
export interface Answer {
  readonly err: number;
  readonly body: JuteReader;
}

/** A session that sends any request, and keeps every event, whether it has asked for it or not. */
export class WireClient {
  readonly connection: RawConnection;
  readonly events: WatcherEvent[] = [];
  #xid = 0;

  constructor(connection: RawConnection) {
    this.connection = connection;
  }

  /** Opens a session, and signs in with each of the digest credentials. */
  static async open(
    port: number,
    digests: readonly string[] = [],
    tls?: ConnectionOptions,
  ): Promise<WireClient> {
    const client = new WireClient(await RawConnection.open(port, tls));
    await client.connection.handshake();
    for (const credentials of digests) await client.succeed(operations.auth('digest', credentials));
    return client;
  }

  /** Signs in with DIGEST-MD5. */
  async sasl(user: string, password: string): Promise<this> {
    const exchange = new DigestMd5Client(clientPortService, { username: user, password }, 'cnonce');
    for (let step = exchange.step(new Uint8Array(0)); !step.isComplete;) {
      const { token } = step;
      const { body } = await this.call([OpCode.sasl, (writer) => writer.writeBuffer(token)]);
      step = exchange.step(body.readBuffer() ?? new Uint8Array(0));
    }
    return this;
  }

  /** Sends all requests at once, and returns their answers. */
  async pipeline(requests: readonly operations.Operation[]): Promise<Answer[]> {
    this.connection.send(...requests.map((request) => encodeRequest(++this.#xid, ...request)));
    const answers: Answer[] = [];
    while (answers.length < requests.length) {
      const frame = await this.connection.next();
      if (frame.kind === 'event') this.events.push(frame.event);
      else answers.push({ err: frame.err, body: new JuteReader(frame.body) });
    }
    return answers;
  }

  async call(request: operations.Operation): Promise<Answer> {
    return (await this.pipeline([request]))[0] as Answer;
  }

  /** Sends a request that must not fail, and returns the record of its answer. */
  async read(request: operations.Operation): Promise<JuteReader> {
    const { err, body } = await this.call(request);
    assert.equal(err, ErrorCode.ok, `request of type ${request[0]} failed`);
    return body;
  }

  /** Sends requests that must not fail. */
  async succeed(...requests: readonly operations.Operation[]): Promise<void> {
    for (const { err } of await this.pipeline(requests)) assert.equal(err, ErrorCode.ok);
  }

  /** Returns the answer to whoAmI, sorted, because Java's order is that of a hash table. */
  async whoAmI(): Promise<string[]> {
    const { body } = await this.call([OpCode.whoAmI, () => {}]);
    const length = body.readInt();
    return Array.from({ length }, () => `${body.readString()}:${body.readString()}`).sort();
  }

  /** Closes the session. */
  async close(): Promise<void> {
    await this.call([OpCode.closeSession, () => {}]);
    this.connection.destroy();
  }
}
