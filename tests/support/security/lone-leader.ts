import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { encodeInitialMessage } from '@meerkat/engine';
import { createLog, readConfigurationFile, startServer } from '@meerkat/server';
import { fourLetterWord } from '../four-letter-words.ts';
import { temporaryDirectory } from '../paths.ts';
import { freePort } from '../ports.ts';
import { until } from '../until.ts';

/** Keys of zoo.cfg. */
export type Settings = Readonly<Record<string, string | number | boolean>>;

/**
 * Server 2 in this process, the only voter of its ensemble. The test plays the observers: server 1
 * on localhost, which the leader dials back, and server 3 on zk3.example.
 */
export class LoneLeader {
  readonly #t: TestContext;
  readonly #ports = { client: 0, quorum: 0, election: 0, server1: 0 };
  /** The log lines since the last `untilLogged`. */
  log = '';

  private constructor(t: TestContext) {
    this.#t = t;
  }

  /** Starts the server and waits until it leads. It is closed after the test. */
  static async start(t: TestContext, settings: Settings): Promise<LoneLeader> {
    const leader = new LoneLeader(t);
    const ports = leader.#ports;
    for (const name of ['quorum', 'election', 'server1'] as const) ports[name] = await freePort();
    const dataDir = temporaryDirectory('leader');
    const file = join(dataDir, 'zoo.cfg');
    writeFileSync(join(dataDir, 'myid'), '2');
    writeFileSync(
      file,
      linesOf({
        dataDir,
        clientPort: 0,
        clientPortAddress: '127.0.0.1',
        initLimit: 100,
        syncLimit: 100,
        standaloneEnabled: false,
        '4lw.commands.whitelist': '*',
        'security.reloadIntervalMs': 100,
        'server.1': `localhost:1:${ports.server1}:observer`,
        'server.2': `127.0.0.1:${ports.quorum}:${ports.election}`,
        'server.3': 'zk3.example:2888:3888:observer',
        ...settings,
      }),
    );
    let minutes = 0;
    const write = (line: string): void => {
      leader.log += line;
    };
    // With this clock, no warning is held back as a repetition.
    const log = createLog({
      format: 'pretty',
      level: 'info',
      write,
      monotonicMs: () => ++minutes * 60_000,
    });
    const server = await startServer(readConfigurationFile(file).config, log);
    t.after(() => server.close());
    ports.client = server.port;
    await until(
      'the server leads',
      () => /leads and serves/.test(leader.log) && /listening for learners/.test(leader.log),
      { detail: () => leader.log },
    );
    return leader;
  }

  /** Opens a connection, with TLS if there are options for it, and sends bytes. */
  dial(
    port: 'quorum' | 'election',
    bytes: Uint8Array,
    tls?: ConnectionOptions,
    localAddress = '127.0.0.1',
  ): Socket {
    const plain = connect({ host: '127.0.0.1', port: this.#ports[port], localAddress });
    const socket =
      tls === undefined ? plain : connectTls({ ...tls, socket: plain, rejectUnauthorized: false });
    this.#t.after(() => socket.destroy());
    socket.on('error', () => {}).write(bytes);
    return socket;
  }

  /** Checks that an observer with this id gets LEADERINFO. */
  async assertAdmits(id: number, tls?: ConnectionOptions): Promise<void> {
    const answer = await nextBytes(this.dial('quorum', observerInfo(id), tls));
    assert.equal(answer?.readInt32BE(0), leaderInfoType, this.log);
  }

  /** Checks that both ports close the connection of this id without a byte, and log the reason. */
  async assertRefuses(
    id: number,
    tls: ConnectionOptions | undefined,
    reason: RegExp,
  ): Promise<void> {
    const voteLength = Buffer.from([0, 0, 0, 40]);
    const hello = Buffer.concat([electionHello(id), voteLength]);
    for (const [port, bytes] of [
      ['quorum', observerInfo(id)],
      ['election', hello],
    ] as const) {
      assert.equal(await nextBytes(this.dial(port, bytes, tls)), null);
      await this.untilLogged(reason);
    }
  }

  /** Makes `server` the election port of server 1 until the end of the test. */
  async listenAsServer1(server: Server): Promise<void> {
    this.#t.after(() => server.close());
    await once(server.listen(this.#ports.server1, '127.0.0.1'), 'listening');
  }

  /** Waits for a log line, then clears the log. */
  async untilLogged(pattern: RegExp): Promise<void> {
    await until(`the log has ${pattern}`, () => pattern.test(this.log), { detail: () => this.log });
    this.log = '';
  }

  mntr(): Promise<string> {
    return fourLetterWord(this.#ports.client, 'mntr');
  }
}

/** The type of a leader's first packet. */
export const leaderInfoType = 17;

/** Formats lines of zoo.cfg. */
export function linesOf(settings: Settings): string {
  return Object.entries(settings)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');
}

/** Waits for the next bytes; null when the socket closes instead. */
export function nextBytes(socket: Socket): Promise<Buffer | null> {
  return new Promise((resolve) => {
    if (socket.destroyed) resolve(null);
    socket.once('data', resolve).once('close', () => resolve(null));
  });
}

/** The first message to an election port. It announces an address where no program listens. */
export function electionHello(id: number): Uint8Array {
  if (id < 0) return Buffer.from('7fffffffffffffff', 'hex');
  return encodeInitialMessage(id, [{ host: '127.0.0.9', port: 1 }], false);
}

/** The first packet of an observer. */
export function observerInfo(id: number): Uint8Array {
  const bytes = Buffer.alloc(40);
  bytes.writeInt32BE(16, 0);
  bytes.writeInt32BE(20, 12);
  bytes.writeBigInt64BE(BigInt(id), 16);
  bytes.writeInt32BE(0x10000, 24);
  bytes.writeInt32BE(-1, 36);
  return bytes;
}
