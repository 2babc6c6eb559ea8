import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { track } from '../../child-processes.ts';
import { javaArguments } from '../../java-programs.ts';
import type { Settings } from '../lone-leader.ts';
import { putFile } from '../tls-server.ts';
import { dialAsPeer, listenAsPeer } from './parties.ts';
import type { SetUp } from './table.ts';

/**
 * ZooKeeper's TLS code in one JVM for any number of handshakes. Settings are the keys after `ssl.`,
 * and `fips-mode`. The result is `accepted`, or Java's exception.
 */
export class JavaVerifier {
  readonly #t: TestContext;
  readonly #write: (line: string) => void;
  readonly #lines: AsyncIterator<string>;

  /** @param hosts further names of 127.0.0.1; the JVM asks no name server */
  static async start(t: TestContext, hosts: readonly string[] = []): Promise<JavaVerifier> {
    const file = putFile(['localhost', ...hosts].map((host) => `127.0.0.1 ${host}\n`).join(''));
    const properties = { 'jdk.net.hosts.file': file };
    return new JavaVerifier(t, await javaArguments('TlsVerifier', 'zookeeper', properties));
  }

  private constructor(t: TestContext, args: readonly string[]) {
    const child = track(spawn('java', args));
    t.after(() => child.kill());
    child.stderr.resume();
    this.#t = t;
    this.#write = (line) => child.stdin.write(`${line}\n`);
    this.#lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  }

  /** Dials the peer under a name. */
  async asClient(settings: Settings, peer: SetUp['peer'], host: string): Promise<string> {
    const port = await listenAsPeer(this.#t, peer, (socket) => socket.write('!'));
    return await this.#order(`client ${host} ${port}`, settings);
  }

  /** Accepts the peer on a secure client port. */
  asServer(settings: Settings, peer: SetUp['peer']): Promise<string> {
    return this.#accept('server', settings, peer);
  }

  /** Accepts the peer on a port for members. */
  asMember(settings: Settings, peer: SetUp['peer']): Promise<string> {
    return this.#accept('member', settings, peer);
  }

  async #accept(party: string, settings: Settings, peer: SetUp['peer']): Promise<string> {
    const port = await this.#order(party, settings);
    if (!/^\d+$/.test(port)) return port;
    const socket = dialAsPeer(Number(port), peer).resume();
    socket.write('!');
    return await this.#nextLine().finally(() => socket.destroy());
  }

  #order(command: string, settings: Settings): Promise<string> {
    const types = ['keyStore', 'trustStore'].map((store) => {
      const ending = /\.(jks|p12)$/.exec(String(settings[`${store}.location`]))?.[1];
      return [`${store}.type`, ending === 'p12' ? 'PKCS12' : (ending ?? 'PEM')];
    });
    const entries = [...types, ...Object.entries(settings)].map((entry) => entry.join('='));
    this.#write([command, ...entries].join('\t'));
    return this.#nextLine();
  }

  async #nextLine(): Promise<string> {
    const line = await this.#lines.next();
    if (line.done) throw new Error('the JVM has ended');
    return line.value;
  }
}
