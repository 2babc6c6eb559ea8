import assert from 'node:assert/strict';
import {
  accessNoticesPath,
  ErrorCode,
  JuteReader,
  type JuteWriter,
  OpCode,
  writeDeleteRequest,
  writeSetDataRequest,
} from '@meerkat/protocol';
import { ScriptedClient, SeededRandom, type SimulatedConnection } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import type { ClientPorts, HostPort, StreamHandler, Transport } from '../base/ports.ts';
import type { ClientOptions } from '../client/options.ts';
import { ZooKeeper } from '../client/zookeeper.ts';
import { FakeClock, FakeStream, turn } from './fake-ports.ts';

/** The message that is lost: the request or its reply. */
export type Loss = 'request' | 'reply';

/** Starts a server and a connected client. */
export async function serverAndClient(options?: ClientOptions): Promise<[MemoryServer, ZooKeeper]> {
  const server = new MemoryServer();
  return [server, await server.client(options)];
}

/** Starts a server and two connected clients. The options are those of the first. */
export async function serverAndTwoClients(
  options?: ClientOptions,
): Promise<[MemoryServer, ZooKeeper, ZooKeeper]> {
  const [server, first] = await serverAndClient(options);
  return [server, first, await server.client()];
}

/**
 * The real engine in memory, behind connections that can lose requests and replies.
 *
 * Replies always come in a later turn. `clock` is the time of the clients and of the network. The
 * engine's time does not follow it, so sessions live until `expire`, and empty containers stay.
 */
export class MemoryServer implements Transport {
  readonly clock: FakeClock = new FakeClock();
  /** Opcodes that fail with UNIMPLEMENTED, as on an older server. */
  readonly unknown: Set<number> = new Set();
  /** Number of handled requests by opcode. Lost requests do not count; lost replies do. */
  readonly handled: Map<number, number> = new Map();
  /** Called when a request counts as handled, before the engine gets it. */
  onRequest: (opcode: number) => void = () => {};
  /** Whether new connections can get access notices. ZooKeeper has none. */
  hasAccessNotices = true;
  /** Whether the server refuses connections. */
  isDown = false;
  /** Delay of replies and watch events, ms. Those of one connection stay in order. */
  answerDelayMs = 0;
  /** Whether the server stops answering. Connections that it affects never get a reply again. */
  isSilent = false;
  readonly #engine: InProcessServer;
  /** The session of the test's own writes. */
  readonly #writer: ScriptedClient;
  readonly #losses: { readonly opcode: number; readonly loss: Loss }[] = [];
  #lastSeed = 0;

  constructor(limits: Partial<InProcessServer['config']['limits']> = {}) {
    // As in ZooKeeper, persistent watches miss the events during a disconnection.
    const config = {
      enforceQuota: true,
      extendedTypesEnabled: true,
      watchReplay: false,
      minSessionTimeoutMs: 1000,
    };
    this.#engine = new InProcessServer({ config, limits }).start();
    this.#writer = ScriptedClient.open(this.#engine);
  }

  /** Creates a connected client. */
  async client(options: ClientOptions = {}, chroot = ''): Promise<ZooKeeper> {
    const zk = new ZooKeeper(
      `one:1${chroot}`,
      { sessionTimeoutMs: 9000, ...options },
      this.ports(),
    );
    await this.run(zk.connected());
    return zk;
  }

  /** Creates ports to this server, with their own random numbers. */
  ports(): ClientPorts {
    return { transport: this, clock: this.clock, random: new SeededRandom(++this.#lastSeed) };
  }

  /** Advances the time, and runs the timers and everything that follows from them. */
  async pass(ms: number): Promise<void> {
    const untilMs = this.clock.nowMs() + ms;
    await settle();
    while (this.clock.fireNext(untilMs)) await settle();
    this.clock.skipTo(untilMs);
    await settle();
  }

  /** Advances the time by `ms`, then awaits a call. */
  async run<T>(call: Promise<T>, ms = 0): Promise<T> {
    // The caller handles a rejection after the time has passed.
    call.catch(() => {});
    await this.pass(ms);
    return call;
  }

  // Faults

  /** Loses the next request with this opcode, or its reply, together with the connection. */
  loseNext(opcode: number, loss: Loss): void {
    this.#losses.push({ opcode, loss });
  }

  /** Breaks a client's connection, if it has one. */
  async disconnect(zk: ZooKeeper): Promise<void> {
    const session = this.#findSession(zk);
    const connection = session && this.#engine.replica.intake.connections.bySession(session);
    if (connection !== undefined) this.#engine.network.destroy(connection.id);
    this.#runEngine();
    await settle();
  }

  /** Expires a client's session unless it has ended. The engine then closes its connection. */
  async expire(zk: ZooKeeper): Promise<void> {
    const session = this.#findSession(zk);
    if (session !== undefined) this.#engine.replica.intake.closeSession(session);
    this.#engine.replica.onTurnEnd();
    this.#runEngine();
    await settle();
  }

  // The tree. Writes take effect before the call returns, and trigger watches.

  /** Deletes a znode, as another client would. */
  async remove(path: string): Promise<void> {
    this.#write(OpCode.delete, (writer) => writeDeleteRequest(writer, { path, version: -1 }));
    await settle();
  }

  /** Sets the data of a znode, as another client would. */
  setData(path: string, text: string): void {
    const request = { path, data: Buffer.from(text), version: -1 };
    this.#write(OpCode.setData, (writer) => writeSetDataRequest(writer, request));
  }

  /** Sets the number of a znode's next sequential child. */
  setNextSequenceNumber(path: string, number: number): void {
    this.#state.tree.overwriteStat(this.#getNode(path), 'createCounter', number);
  }

  setVersion(path: string, version: number): void {
    this.#state.tree.overwriteStat(this.#getNode(path), 'version', version);
  }

  exists(path: string): boolean {
    const { znodes } = this.#state.tree;
    return znodes.isLive(znodes.findString(path));
  }

  /** Reads a znode, which must exist. `owner` is 0n unless it is ephemeral. */
  znode(path: string): { data: Uint8Array | null; version: number; owner: bigint } {
    const { znodes } = this.#state.tree;
    const node = this.#getNode(path);
    const owner = (BigInt(znodes.ownerHi(node)) << 32n) | BigInt(znodes.ownerLo(node) >>> 0);
    return { data: znodes.copyData(node), version: znodes.version(node), owner };
  }

  /** Returns the sorted names of a znode's children, if it exists, without `/zookeeper`. */
  children(path: string): string[] {
    if (!this.exists(path)) return [];
    const { znodes } = this.#state.tree;
    const names = [];
    let child = znodes.firstChild(this.#getNode(path));
    for (; znodes.isLive(child); child = znodes.nextSibling(child))
      names.push(znodes.nameOf(child));
    return names.filter((name) => path !== '/' || name !== 'zookeeper').sort();
  }

  /** The zxid of the last write. */
  get zxid(): number {
    return this.#state.lastProcessedZxid;
  }

  /** Number of watches, as in `zk_watch_count`: one of the mode `persistent` counts twice. */
  get watches(): number {
    // The engine may not have seen the end of a connection yet.
    this.#runEngine();
    return this.#state.watches.watchCount;
  }

  // Transport

  dial(server: HostPort, handler: StreamHandler): FakeStream {
    const stream = new EngineStream(server, handler, this.#engine.connect(), this);
    setImmediate(() => {
      if (this.isDown) stream.connection.cut();
      else if (!stream.isClosed) stream.open();
    });
    return stream;
  }

  /** Passes a frame of a stream to the engine, or applies a planned fault. */
  receive(stream: EngineStream, frame: Buffer): void {
    const { connection } = stream;
    if (stream.hasSentHandshake) {
      stream.isStuck ||= this.isSilent;
      if (stream.isStuck) return;
      const header = new JuteReader(frame, 4, frame.length);
      const [xid, opcode] = [header.readInt(), header.readInt()];
      const askedAt = frame.indexOf(accessNoticesPath);
      if (askedAt !== -1 && !this.hasAccessNotices) frame.write('/', askedAt);
      const loss = this.#takeLoss(opcode);
      if (loss === 'request') return connection.cut();
      this.handled.set(opcode, (this.handled.get(opcode) ?? 0) + 1);
      this.onRequest(opcode);
      if (this.unknown.has(opcode)) {
        return stream.reply(xid, ErrorCode.unimplemented, undefined, this.zxid);
      }
      if (loss === 'reply') connection.onBytes = () => connection.cut();
    }
    connection.send(frame);
    this.#runEngine();
    stream.hasSentHandshake = true;
  }

  get #state() {
    return this.#engine.replica.state;
  }

  #runEngine(): void {
    this.#engine.settle();
    // The engine spreads long work over several turns, which are 1 ms apart.
    while (this.#engine.replica.intake.hasMoreWork) this.#engine.advance(1);
  }

  #takeLoss(opcode: number): Loss | undefined {
    const index = this.#losses.findIndex((one) => one.opcode === opcode);
    return index === -1 ? undefined : this.#losses.splice(index, 1)[0]?.loss;
  }

  #write(opcode: number, record: (writer: JuteWriter) => void): void {
    assert.equal(this.#writer.call(opcode, record).err, ErrorCode.ok);
  }

  #getNode(path: string): number {
    assert.ok(this.exists(path), `${path} does not exist`);
    return this.#state.tree.znodes.findString(path);
  }

  #findSession({ sessionId }: ZooKeeper) {
    const half = (shift: bigint): number => Number(BigInt.asIntN(32, sessionId >> shift));
    return this.#state.sessions.get(half(32n), half(0n));
  }
}

/** A client's end of a connection to the engine. */
class EngineStream extends FakeStream {
  readonly connection: SimulatedConnection;
  /** All frames after the first are requests. */
  hasSentHandshake = false;
  /** Whether a request arrived while the server was silent. No later one is handled. */
  isStuck = false;
  readonly #host: MemoryServer;
  /** When the newest bytes of the engine reach the client. Never decreases. */
  #lastArrivalMs = 0;

  constructor(
    server: HostPort,
    handler: StreamHandler,
    connection: SimulatedConnection,
    host: MemoryServer,
  ) {
    super(server, handler);
    this.connection = connection;
    this.#host = host;
    connection.onBytes = (bytes) => this.#deliver(bytes);
    connection.onClosed = () => {
      setImmediate(() => {
        if (this.isClosed) return;
        this.isClosed = true;
        handler.onClosed(new Error('reset by the test'));
      });
    };
  }

  override write(bytes: Uint8Array): boolean {
    // Not recorded, since tests of recipes may run for a long time.
    const frames = Buffer.from(bytes);
    setImmediate(() => {
      for (let at = 0; at < frames.length && !this.connection.isClosed;) {
        const end = at + 4 + frames.readInt32BE(at);
        this.#host.receive(this, frames.subarray(at, end));
        at = end;
      }
    });
    return true;
  }

  override close(): void {
    super.close();
    setImmediate(() => this.connection.cut());
  }

  #deliver(bytes: Uint8Array): void {
    const { clock, answerDelayMs } = this.#host;
    const nowMs = clock.nowMs();
    if (this.hasSentHandshake) {
      this.#lastArrivalMs = Math.max(this.#lastArrivalMs, nowMs + answerDelayMs);
    }
    if (this.#lastArrivalMs <= nowMs) this.sendBytes(bytes);
    else clock.startTimer(this.#lastArrivalMs - nowMs, () => this.sendBytes(bytes));
  }
}

/** Waits until all pending callbacks have run, also over several turns. */
async function settle(): Promise<void> {
  for (let turns = 0; turns < 12; turns++) await turn();
}
