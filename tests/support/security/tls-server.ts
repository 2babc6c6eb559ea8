import assert from 'node:assert/strict';
import { renameSync, writeFileSync } from 'node:fs';
import { connect as connectTcp, type Socket } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from 'node:tls';
import type { Worker } from 'node:worker_threads';
import { connect, type TlsOptions, type ZooKeeper } from '@meerkat/client';
import type { Limits } from '@meerkat/engine';
import {
  type LogFields,
  type RunningServer,
  readConfigurationFile,
  silentLog,
  startServer,
} from '@meerkat/server';
import { temporaryDirectory } from '../paths.ts';
import { until } from '../until.ts';
import { TestAuthority, type TestCertificate } from './pki.ts';

/** Lines of zoo.cfg; null removes a default line. */
export type Settings = Readonly<Record<string, string | number | boolean | null>>;

/** A server in this process with a plain and a secure port. It is closed with its test. */
export class TlsServer {
  readonly running: RunningServer;
  readonly #test: TestContext;
  readonly #lines: string[];

  /** Starts a server, by default with the certificates of `pki`. Rejects if the start fails. */
  static async start(
    t: TestContext,
    settings: Settings = {},
    limits: Partial<Limits> = {},
  ): Promise<TlsServer> {
    const dataDir = temporaryDirectory('tls');
    const all = { ...defaults, dataDir, ...pki().server.settings('ssl.'), ...settings };
    const entries = Object.entries(all).filter(([, value]) => value !== null);
    writeFileSync(join(dataDir, 'zoo.cfg'), entries.map((entry) => entry.join('=')).join('\n'));
    writeFileSync(join(dataDir, 'myid'), '1');
    const lines: string[] = [];
    const add = (message: string, fields: LogFields = {}): void => {
      lines.push(`${message} ${JSON.stringify(fields)}`);
    };
    const { config } = readConfigurationFile(join(dataDir, 'zoo.cfg'));
    Object.assign(config.replica.limits, limits);
    const running = await startServer(config, {
      ...silentLog,
      info: add,
      warn: add,
      error: add,
      warnRateLimited: (_kind, message, fields) => add(message, fields),
    });
    t.after(() => running.close());
    return new TlsServer(t, running, lines);
  }

  private constructor(t: TestContext, running: RunningServer, lines: string[]) {
    this.#test = t;
    this.running = running;
    this.#lines = lines;
  }

  /** The secure port, or else the unified one. */
  get tlsPort(): number {
    return this.running.securePort ?? this.running.port;
  }

  /** Opens a TLS connection that verifies the server. */
  dial(options: ConnectionOptions = pki().alice.tls): TLSSocket {
    const target = { host: '127.0.0.1', port: this.tlsPort };
    const socket = connectTls({ ...target, ...options, ca: pki().authority.cert });
    return socket.on('error', () => {});
  }

  /** Opens a connection without TLS. */
  dialPlain(port: number = this.running.port): Socket {
    return connectTcp({ port, host: '127.0.0.1', noDelay: true }).on('error', () => {});
  }

  /** Opens a session over TLS. */
  async session(tls: TlsOptions = pki().alice.tls): Promise<ZooKeeper> {
    const client = await connect(`127.0.0.1:${this.tlsPort}`, { tls });
    this.#test.after(() => client.close());
    return client;
  }

  /** Reads a value of `mntr`. */
  async metric(name: string): Promise<number> {
    return Number(
      new RegExp(`^zk_${name}\t(.*)$`, 'm').exec(await ask(this.dialPlain(), 'mntr'))?.[1],
    );
  }

  /** Waits for a line of the log, and removes it. */
  async untilLogged(pattern: RegExp): Promise<void> {
    const lines = this.#lines;
    const line = await until(
      `the log has ${pattern}`,
      () => lines.find((one) => pattern.test(one)),
      {
        detail: () => lines.join('\n'),
        deadlineMs: 15_000,
      },
    );
    lines.splice(lines.indexOf(line), 1);
  }

  /** Asserts that a client with these options is served. */
  async admits(options?: ConnectionOptions): Promise<void> {
    assert.equal(await ask(this.dial(options), 'ruok'), 'imok', this.#lines.join('\n'));
  }

  /** Asserts that a client with these options gets no answer, and that the log has the reason. */
  async refuses(options: ConnectionOptions, reason: RegExp): Promise<void> {
    assert.equal(await ask(this.dial(options), 'ruok'), '');
    await this.untilLogged(reason);
  }
}

/** Sends bytes, and returns all that arrives until the connection is closed. */
export function ask(socket: Socket, request: string | Uint8Array): Promise<string> {
  let answer = '';
  socket.write(request);
  socket.on('data', (bytes) => {
    answer += bytes.toString('latin1');
  });
  return new Promise((resolve) => socket.once('close', () => resolve(answer)));
}

/** Collects the threads that start during a test. */
export function watchWorkers(t: TestContext): Worker[] {
  const workers: Worker[] = [];
  const add = (worker: Worker): void => void workers.push(worker);
  process.on('worker', add);
  t.after(() => process.off('worker', add));
  return workers;
}

interface Pki {
  readonly authority: TestAuthority;
  readonly server: TestCertificate;
  readonly alice: TestCertificate;
}

let shared: Pki | undefined;

/** The certificates that the tests of a file share. */
export function pki(): Pki {
  if (shared !== undefined) return shared;
  const authority = new TestAuthority();
  shared = { authority, server: authority.issue('server'), alice: authority.issue('alice') };
  return shared;
}

const defaults: Settings = {
  clientPort: 0,
  clientPortAddress: '127.0.0.1',
  secureClientPort: 0,
  secureClientPortAddress: '127.0.0.1',
  'admin.serverAddress': '127.0.0.1',
  'admin.serverPort': 0,
  maxClientCnxns: 0,
  // Each thread has its own penalties and downloads, so all machines use the same number.
  ioThreads: 1,
  preAllocSize: 256,
  '4lw.commands.whitelist': '*',
  'security.reloadIntervalMs': 20,
  // No test passes because of a time limit, or fails because the machine is slow.
  'ssl.handshakeDetectionTimeoutMillis': 600_000,
  'nio.sessionlessCnxnTimeout': 600_000,
};

/** Replaces a file in one step, by default a new temporary one. Returns its path. */
export function putFile(
  content: string | Uint8Array,
  path: string = join(temporaryDirectory('tls'), 'file'),
): string {
  writeFileSync(`${path}.new`, content, { mode: 0o600 });
  renameSync(`${path}.new`, path);
  return path;
}
