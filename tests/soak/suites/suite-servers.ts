import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { javaServerArguments } from '../../support/peers.ts';
import { isListening } from '../../support/ports.ts';
import { RunningProgram } from '../../support/running-program.ts';
import { defaultTarget } from '../../support/server-process.ts';
import { until } from '../../support/until.ts';

/** Keys of zoo.cfg, or properties of the JVM. */
export type Settings = Readonly<Record<string, string | number>>;

/**
 * The servers of a foreign test suite. Such a suite starts and stops Java servers itself. Here it
 * sends these orders to a port instead, as one line of words, and waits for the answer.
 */
export class SuiteServers {
  /** By the path of their zoo.cfg. */
  readonly #running = new Map<string, RunningProgram>();
  readonly #listener = createServer();
  #last: RunningProgram | undefined;

  /** The end of the output of the server that was started last. */
  get log(): string {
    return this.#last?.output.slice(-8000) ?? '';
  }

  /** Returns the port for orders. The answer to an order that throws begins with `Error`. */
  async listen(onOrder: (words: string[]) => Promise<string | undefined>): Promise<number> {
    this.#listener.on('connection', (socket) => {
      const lines = createInterface(socket).on('error', () => socket.destroy());
      lines.once('line', (line) => {
        void onOrder(line.trim().split(/ +/)).then(
          (answer) => socket.end(answer ?? ''),
          (error) => socket.end(`Error in "${line}": ${String(error)}`),
        );
      });
    });
    await once(this.#listener.listen(0, '127.0.0.1'), 'listening');
    return (this.#listener.address() as AddressInfo).port;
  }

  /**
   * Writes `file`, starts a server with it and waits for its port, so that a slow start does not
   * count against the time limits of a test. Meerkat gets the properties in the file.
   */
  async start(file: string, settings: Settings, properties: Settings): Promise<undefined> {
    const isJava = defaultTarget === 'java';
    const all = { ...settings, 'admin.enableServer': 'false', preAllocSize: 256 };
    writeFileSync(file, `${linesOf({ ...all, ...(isJava ? {} : properties) }).join('\n')}\n`);
    const flags = linesOf(properties).map((line) => `-D${line}`);
    const program = isJava
      ? new RunningProgram([...flags, ...javaServerArguments(), file], process.cwd(), ['java'])
      : new RunningProgram(['server', file], process.cwd());
    this.#running.set(file, program);
    this.#last = program;
    await until('the server listens', () => {
      if (program.ending !== null) throw new Error(`The server has ended\n${this.log.slice(-500)}`);
      return isListening(Number(settings.clientPort ?? settings.secureClientPort));
    });
  }

  /** Kills the server of `file`, if it runs. */
  async kill(file: string): Promise<undefined> {
    const program = this.#running.get(file);
    this.#running.delete(file);
    await program?.close('SIGKILL');
  }

  async close(): Promise<void> {
    this.#listener.close();
    await Promise.all([...this.#running.keys()].map((file) => this.kill(file)));
  }
}

/** Reads the zoo.cfg that a suite has written. */
export function readSettings(file: string): Settings {
  return pairsOf(readFileSync(file, 'utf8'), /^(.+?)=(.*)$/gm);
}

/** Returns the properties among the arguments of `java`. */
export function propertiesOf(args: readonly string[]): Settings {
  return pairsOf(args.join('\n'), /^-D(.+?)=(.*)$/gm);
}

/** Java has TLS only with Netty. */
export const netty = { serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory' };

function pairsOf(text: string, pattern: RegExp): Settings {
  const matches = [...text.matchAll(pattern)];
  return Object.fromEntries(matches.map(([, key = '', value = '']) => [key, value]));
}

function linesOf(settings: Settings): string[] {
  return Object.entries(settings).map(([key, value]) => `${key}=${value}`);
}
