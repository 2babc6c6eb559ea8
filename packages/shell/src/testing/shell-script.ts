import { readFileSync } from 'node:fs';
import { mock } from 'node:test';
import { type ClientPorts, errorOf, ZooKeeper } from '@meerkat/client';
import { SeededRandom } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { Shell } from '../shell.ts';
import { zkCliDialect } from '../zkcli-dialect.ts';

/** Runs a shell with a server in memory, and records its output. */
export class ShellScript {
  /** Its time does not pass, so no client may have to wait for fair service. */
  readonly server = new InProcessServer({
    config: { extendedTypesEnabled: true },
    limits: { quotaUnits: 0 },
  }).start();
  readonly shell: Shell;
  /** All clients; the last one is the current one. */
  readonly clients: ZooKeeper[] = [];
  #out = '';
  #err = '';

  private constructor() {
    this.shell = new Shell(
      'zoo:2181',
      {
        platform: { version: () => '0.1.0', readFile: (file) => readFileSync(file, 'utf8') },
        open: (connectString) => {
          const client = new ZooKeeper(connectString, {}, portsTo(this.server));
          this.clients.push(client);
          return client;
        },
        write: (text) => {
          this.#out += text;
        },
        writeError: (text) => {
          this.#err += text;
        },
      },
      zkCliDialect,
    );
  }

  /** Creates a connected shell. */
  static async start(): Promise<ShellScript> {
    const script = new ShellScript();
    await script.shell.connect();
    await script.client.connected();
    script.take();
    return script;
  }

  get client(): ZooKeeper {
    return this.clients.at(-1) as ZooKeeper;
  }

  /** Makes the next call of a method of the client fail with an error code. */
  failNext(
    method: 'create' | 'getChildrenPage' | 'multi' | 'reconfig',
    code: number,
    path = '',
  ): void {
    mock.method(this.client, method, () => Promise.reject(errorOf(code, { path })), { times: 1 });
  }

  /** Executes lines and returns the output since the last call. */
  async run(...lines: readonly string[]): Promise<{ out: string; err: string; exitCode: number }> {
    for (const line of lines) await this.shell.executeLine(line);
    return this.take();
  }

  take(): { out: string; err: string; exitCode: number } {
    const written = { out: this.#out, err: this.#err, exitCode: this.shell.exitCode };
    this.#out = '';
    this.#err = '';
    return written;
  }
}

/** Creates ports on the server's clock. Time passes only in `server.advance`. */
function portsTo(server: InProcessServer): ClientPorts {
  const { clock } = server;
  const settleSoon = (): void => void setImmediate(() => server.settle());
  return {
    random: new SeededRandom(1),
    clock: {
      nowMs: () => clock.monotonicMs(),
      startTimer: (delayMs, callback) => {
        settleSoon();
        return clock.after(delayMs, callback);
      },
      cancelTimer: (handle) => clock.cancelTimer(handle as number),
      endOfTurn: (callback) => process.nextTick(callback),
    },
    transport: {
      dial: (_address, handler) => {
        const connection = server.connect();
        connection.onBytes = (bytes) => handler.onBytes(bytes);
        connection.onClosed = () => handler.onClosed(null);
        clock.after(0, () => handler.onOpen());
        settleSoon();
        return {
          unsentBytes: 0,
          write: (bytes) => {
            connection.send(bytes);
            settleSoon();
            return true;
          },
          close: () => {
            connection.onBytes = connection.onClosed = () => {};
            connection.close();
          },
        };
      },
    },
  };
}
