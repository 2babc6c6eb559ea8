import { formatLong, type JuteReader, readId } from '@meerkat/protocol';
import { serverLimits } from '../base/limits.ts';
import { LineBuffer } from './line-buffer.ts';
import type { LineFormat } from './line-format.ts';

/** Formats origin records. That takes as long as dozens of lines, so their parts are cached. */
export class LineStarts {
  readonly #format: LineFormat;
  readonly #serverUser: string;
  readonly #start = new LineBuffer();
  #timeMs = Number.NaN;
  #time = Buffer.alloc(0);
  /** By the bytes of session and identities. Cleared when it is full. */
  readonly #clients = new Map<string, Uint8Array>();

  constructor(format: LineFormat, serverUser: string) {
    this.#format = format;
    this.#serverUser = serverUser;
  }

  /** Reads an origin. Returns its lines up to the operation, valid until the next call. */
  read(origin: JuteReader): Uint8Array {
    const timeMs = origin.readLongAsDouble();
    if (timeMs !== this.#timeMs) this.#time = Buffer.from(this.#format.begin(timeMs));
    this.#timeMs = timeMs;
    this.#start.clear().append(this.#time);
    this.#start.append(this.#readClient(origin));
    return this.#start.written();
  }

  #readClient(origin: JuteReader): Uint8Array {
    const { bytes, position, remaining } = origin;
    const key = Buffer.from(bytes.buffer, bytes.byteOffset + position, remaining).toString(
      'latin1',
    );
    const known = this.#clients.get(key);
    if (known !== undefined) return known;
    const session = formatLong(origin.readInt(), origin.readInt());
    const ids = Array.from({ length: origin.readInt() }, () => readId(origin));
    const user = ids.length === 0 ? this.#serverUser : ids;
    const text = Buffer.from(this.#format.origin({ session, user }));
    if (this.#clients.size >= serverLimits.auditClientsMax) this.#clients.clear();
    this.#clients.set(key, text);
    return text;
  }
}
