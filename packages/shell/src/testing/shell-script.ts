import { readFileSync } from 'node:fs';
import { Shell } from '../shell.ts';
import { zkCliDialect } from '../zkcli-dialect.ts';
import { connectedState, ScriptedClient } from './scripted-client.ts';

/** Runs a shell with scripted clients and records its output. */
export class ShellScript {
  readonly shell: Shell;
  /** All clients; the last one is the current one. */
  readonly clients: ScriptedClient[] = [];
  #out = '';
  #err = '';

  private constructor() {
    this.shell = new Shell(
      'zoo:2181',
      {
        platform: { version: () => '0.1.0', readFile: (file) => readFileSync(file, 'utf8') },
        open: () => {
          const client = new ScriptedClient();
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
    script.client.change(connectedState);
    script.take();
    return script;
  }

  get client(): ScriptedClient {
    return this.clients.at(-1) as ScriptedClient;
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
