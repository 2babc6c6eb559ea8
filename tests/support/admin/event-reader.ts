import assert from 'node:assert/strict';
import { get, type IncomingMessage } from 'node:http';
import type { ChangeEvent } from '@meerkat/api';
import type { ApiUser } from './api-user.ts';

/** Reads `/events`. A wait fails when the stream ends. */
export class EventReader {
  readonly response: IncomingMessage;
  /** The id of the last event that was returned. */
  lastId = '';
  readonly #chunks: AsyncIterator<string, undefined>;
  #text = '';

  private constructor(response: IncomingMessage) {
    this.response = response.on('error', () => {});
    this.#chunks = response.setEncoding('utf8')[Symbol.asyncIterator]();
  }

  /** Sends the request, and reads `hello` if the status is 200. */
  static async open({ url, options }: ApiUser, query: string): Promise<EventReader> {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(`${url}/api/v1/events?${query}`, { agent: false, ...options }, resolve).on(
        'error',
        reject,
      );
    });
    const reader = new EventReader(response);
    if (response.statusCode === 200) await reader.next('hello');
    return reader;
  }

  /** Returns the data of the next event, which must have this name. */
  async next<Data>(name: string): Promise<Data> {
    for (;;) {
      const event = /^id: (.*)\nevent: (.*)\ndata: (.*)\n\n/m.exec(this.#text);
      if (event !== null) {
        const [whole, id = '', actual, data = ''] = event;
        assert.equal(actual, name, whole);
        this.#text = this.#text.slice(event.index + whole.length);
        this.lastId = id;
        return JSON.parse(data) as Data;
      }
      const { done, value } = await this.#chunks.next();
      assert.ok(!done, `the stream has ended before ${name}: ${this.#text}`);
      this.#text += value;
    }
  }

  /** Returns the next transactions, each like `create /a 0, delete /b`. */
  async take(count: number): Promise<string[]> {
    const texts: string[] = [];
    while (texts.length < count) {
      const { changes } = await this.next<ChangeEvent>('change');
      texts.push(changes.map((change) => Object.values(change).join(' ').trim()).join(', '));
    }
    return texts;
  }

  close(): void {
    this.response.destroy();
  }
}
