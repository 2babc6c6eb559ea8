import { CreateFlag, OpCode } from '@meerkat/protocol';
import { encodeRequest } from '../requests.ts';
import { ConnectionClosedError, RawConnection } from '../wire.ts';
import { type CanonicalFrame, canonicalFrame } from './canonical-reply.ts';
import { encodeRecord } from './odd-records.ts';
import { child, folder, type OddRequest } from './odd-requests.ts';

/** The result of a request. */
export interface OddOutcome {
  /** Frames received before the reply to the next request. */
  readonly answers: readonly unknown[];
  /** Whether the connection was closed or timed out. */
  readonly ending: 'open' | 'closed' | 'silent';
  /** Number of zxids used by the request. */
  readonly zxids: number;
  /** The tree below the folder afterwards. */
  readonly effects: readonly unknown[];
}

/** Sends malformed requests to one server, each with the same tree, and returns the results. */
export class OddProbe {
  readonly #port: number;
  #control: RawConnection | undefined;
  #subject: RawConnection | undefined;
  #xid = 10;

  constructor(port: number) {
    this.#port = port;
  }

  async run(request: OddRequest): Promise<OddOutcome> {
    if (this.#control === undefined) {
      this.#control = await RawConnection.connect(this.#port, { timeoutMs: 600_000 });
      await this.#ask(this.#control, OpCode.auth, 'AuthPacket', {
        type: 0,
        scheme: 'digest',
        auth: 'super:test',
      });
    }
    const control = this.#control;
    if (this.#subject === undefined) {
      this.#subject = await RawConnection.connect(this.#port, { timeoutMs: 600_000 });
      await this.#ask(this.#subject, OpCode.auth, 'AuthPacket', {
        type: 0,
        scheme: 'digest',
        auth: 'me:secret',
      });
    }
    const subject = this.#subject;
    for (const name of ['a', 'z', 'new', 'child', '']) {
      await this.#ask(control, OpCode.delete, 'DeleteRequest', {
        path: name === '' ? folder : `${folder}/${name}`,
        version: -1,
      });
    }
    const acl = [{ perms: 31, id: { scheme: 'world', id: 'anyone' } }];
    for (const path of [folder, child]) {
      await this.#ask(control, OpCode.create, 'CreateRequest', {
        path,
        data: 'first',
        acl,
        flags: CreateFlag.persistent,
      });
    }
    const base = (
      await this.#ask(control, OpCode.exists, 'ExistsRequest', { path: '/', watch: false })
    ).zxid;
    const answers: unknown[] = [];
    const payload = encodeRequest(this.#xid++, request.type, (writer) =>
      writer.writeBytes(request.body, 0, request.body.length),
    );
    // A check closes the connection, but Java sometimes answers the next request before that.
    if (request.type === OpCode.check) subject.send(payload);
    else subject.send(payload, marker);
    const ending = await this.#collect(subject, request.type, base, answers);
    const effects: unknown[] = [];
    for (const [type, record] of [
      [OpCode.getData, 'GetDataRequest'],
      [OpCode.getChildren2, 'GetChildren2Request'],
      [OpCode.getACL, 'GetACLRequest'],
    ] as const) {
      effects.push(
        relative(await this.#ask(control, type, record, { path: folder, watch: false }), base),
      );
    }
    effects.push(
      relative(
        await this.#ask(control, OpCode.getACL, 'GetACLRequest', { path: `${folder}/new` }),
        base,
      ),
    );
    const next = await this.#ask(control, OpCode.setData, 'SetDataRequest', {
      path: folder,
      data: 'second',
      version: -1,
    });
    const zxids = next.zxid - base - 1;
    if (ending === 'open') {
      // Fires the watches that the request has set.
      await this.#ask(control, OpCode.delete, 'DeleteRequest', { path: child, version: -1 });
      await this.#ask(control, OpCode.create, 'CreateRequest', {
        path: `${folder}/new`,
        data: '',
        acl,
        flags: 0,
      });
      subject.send(marker);
      await this.#collect(subject, request.type, base, effects);
    }
    if (ending !== 'open' || !isWrite(request.type as OpCode)) {
      subject.destroy();
      this.#subject = undefined;
    }
    return { answers, ending, zxids, effects };
  }

  close(): void {
    this.#control?.destroy();
    this.#subject?.destroy();
  }

  async #collect(
    connection: RawConnection,
    type: number,
    base: number,
    answers: unknown[],
  ): Promise<OddOutcome['ending']> {
    let timer: NodeJS.Timeout | undefined;
    const silence = new Promise<'silent'>((resolve) => {
      timer = setTimeout(resolve, patienceMs, 'silent');
    });
    try {
      for (;;) {
        const frame = await Promise.race([connection.next(), silence]);
        if (frame === 'silent') return 'silent';
        if (frame.kind === 'reply' && frame.xid === markerXid) return 'open';
        const canonical = canonicalFrame(frame, type, nameless);
        answers.push(relative(withoutNoise(canonical), base));
      }
    } catch (error) {
      if (!(error instanceof ConnectionClosedError)) throw error;
      return 'closed';
    } finally {
      clearTimeout(timer);
    }
  }

  async #ask(
    connection: RawConnection,
    type: number,
    record: string,
    value: Parameters<typeof encodeRecord>[1],
  ): Promise<CanonicalFrame> {
    const body = encodeRecord(record, value);
    connection.send(
      encodeRequest(this.#xid++, type, (writer) => writer.writeBytes(body, 0, body.length)),
    );
    for (;;) {
      const frame = await connection.next();
      if (frame.kind === 'reply') return canonicalFrame(frame, type, nameless);
    }
  }
}

/** Timeout for a server that neither replies nor closes the connection. */
const patienceMs = 30_000;
/** The xid of the request sent after each malformed one. */
const markerXid = 2 ** 30;
const marker = encodeRequest(markerXid, OpCode.exists, (writer) => {
  writer.writeString('/');
  writer.writeBoolean(false);
});

/** Clients ignore the data after an error code. */
function withoutNoise(frame: CanonicalFrame): CanonicalFrame {
  return frame.err === 0 ? frame : { ...frame, body: null };
}

/** Requests that do not change the watches or ids of a connection. */
function isWrite(type: OpCode): boolean {
  return (
    type === OpCode.multi ||
    type === OpCode.multiRead ||
    type === OpCode.setData ||
    type === OpCode.delete ||
    type === OpCode.setACL ||
    type === OpCode.create
  );
}

const nameless = (): string => 'anyone';

/** The frame with zxids relative to `base` and without xids. */
function relative(frame: unknown, base: number): unknown {
  return JSON.parse(
    JSON.stringify(frame, (key, value: unknown) => {
      if (key === 'xid') return undefined;
      return key.endsWith('xid') && typeof value === 'number' && value > 0
        ? Math.max(-3, value - base)
        : value;
    }),
  );
}
