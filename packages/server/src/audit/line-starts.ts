import { formatLong, type JuteReader, readId } from '@meerkat/protocol';
import { serverLimits } from '../base/limits.ts';
import type { LineBuffer } from './line-buffer.ts';
import type { LineFormat } from './line-format.ts';

/** Formats the start of lines. That takes as long as dozens of lines, so its parts are cached. */
export class LineStarts {
  readonly #format: LineFormat;
  readonly #serverUser: string;
  #timeMs = Number.NaN;
  #time: Uint8Array = empty;
  /** By the low half of the session id. Cleared when it is full. */
  readonly #clients = new Map<number, Client>();
  #client = newClient(empty, empty);

  constructor(format: LineFormat, serverUser: string) {
    this.#format = format;
    this.#serverUser = serverUser;
  }

  /** Reads the origin of the next lines. */
  read(origin: JuteReader): void {
    const timeMs = origin.readLongAsDouble();
    if (timeMs !== this.#timeMs) this.#time = Buffer.from(this.#format.begin(timeMs));
    this.#timeMs = timeMs;
    this.#client = this.#readClient(origin);
  }

  /** Appends time, client and `operation`. */
  appendTo(lines: LineBuffer, operation: Uint8Array): void {
    const client = this.#client;
    const time = this.#time;
    if (operation === client.operation && time.length === client.timeBytes) {
      client.start.set(time);
    } else {
      client.start = unpooled(Buffer.concat([time, client.text, operation]));
      client.operation = operation;
    }
    client.timeBytes = time.length;
    lines.append(client.start);
  }

  #readClient(origin: JuteReader): Client {
    const { bytes, position, remaining } = origin;
    const sessionHi = origin.readInt();
    const sessionLo = origin.readInt();
    const known = this.#clients.get(sessionLo);
    if (known?.record.length === remaining && isAt(known.record, bytes, position)) return known;
    const ids = Array.from({ length: origin.readInt() }, () => readId(origin));
    const user = ids.length === 0 ? this.#serverUser : ids;
    const text = this.#format.origin({ session: formatLong(sessionHi, sessionLo), user });
    const record = unpooled(bytes.subarray(position, position + remaining));
    const client = newClient(record, unpooled(Buffer.from(text)));
    if (this.#clients.size >= serverLimits.auditClientsMax) this.#clients.clear();
    this.#clients.set(sessionLo, client);
    return client;
  }
}

interface Client {
  /** Its session and identities, as recorded and as printed. */
  readonly record: Uint8Array;
  readonly text: Uint8Array;
  /** The start of its last line, the length of the time in it, and the part after `text`. */
  start: Uint8Array;
  timeBytes: number;
  operation: Uint8Array;
}

function newClient(record: Uint8Array, text: Uint8Array): Client {
  return { record, text, start: empty, timeBytes: 0, operation: empty };
}

/** Copies bytes that are kept for long. A short `Buffer` keeps its whole pool of 64 KiB alive. */
function unpooled(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}

/** Faster than `Buffer.compare` for a few dozen bytes. */
function isAt(part: Uint8Array, bytes: Uint8Array, position: number): boolean {
  for (let i = 0; i < part.length; i++) if (part[i] !== bytes[position + i]) return false;
  return true;
}

const empty = Buffer.alloc(0);
