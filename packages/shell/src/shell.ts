import { type ConnectionState, isFinal, type WatchEvent } from '@meerkat/client/browser';
import { CliError, describeError } from './base/cli-error.ts';
import {
  type CommandContext,
  parseWhole,
  runCommand,
  type ShellClient,
  type ShellPlatform,
} from './base/command.ts';
import type { Dialect } from './base/dialect.ts';
import { ownCommands } from './commands/command-table.ts';
import { splitWords } from './words.ts';

/** Number of commands that `history` shows before the last. */
const historyLines = 10;

/** Connects a shell to its client and output. */
export interface ShellPorts {
  readonly platform: ShellPlatform;
  /**
   * Creates a client that connects in the background. Throws when the connect string is invalid.
   */
  readonly open: (connectString: string) => ShellClient;
  /**
   * Time to wait for a connection after creating a client. If undefined, the shell does not wait
   * before the first command.
   */
  readonly waitForConnectionMs?: number;
  /** Writes to stdout. */
  readonly write: (text: string) => void;
  /** Writes to stderr. */
  readonly writeError: (text: string) => void;
}

/** Executes commands and keeps the state between them: the client, the history, the exit code. */
export class Shell {
  readonly dialect: Dialect;
  readonly #ports: ShellPorts;
  #host: string;
  #client: ShellClient | undefined;
  readonly #history = new Map<number, string>();
  #commandCount = 0;
  #printWatches = true;
  #ownsEphemerals = false;
  #interruption = new AbortController();
  /** The exit code of the last command. */
  exitCode = 0;
  /** Whether `quit` was executed. */
  hasQuit = false;

  constructor(host: string, ports: ShellPorts, dialect: Dialect) {
    this.dialect = dialect;
    this.#host = host;
    this.#ports = ports;
  }

  /** The prompt for the next command. */
  get prompt(): string {
    return this.dialect.prompt(this.#host, this.#client, this.#commandCount);
  }

  /** The current client; undefined before `connect`. */
  get client(): ShellClient | undefined {
    return this.#client;
  }

  /** Whether the session has created ephemeral znodes. */
  get ownsEphemerals(): boolean {
    return this.#ownsEphemerals;
  }

  /**
   * Closes the current client and creates a new one.
   *
   * @throws CliError when the connect string is invalid or the connection times out
   */
  async connect(host: string = this.#host): Promise<void> {
    if (this.#isAlive()) await this.#client?.close();
    this.#host = host;
    this.#ownsEphemerals = false;
    try {
      const client = this.#ports.open(host);
      this.#client = client;
      client.onState((state) => this.#onState(client, state));
      const timeoutMs = this.#ports.waitForConnectionMs;
      if (timeoutMs !== undefined) await client.connected({ timeoutMs });
    } catch (error) {
      throw new CliError(describeError(error), 1, error);
    }
  }

  /** Asks the running command to stop. Returns false if it has been asked before. */
  interrupt(): boolean {
    if (this.#interruption.signal.aborted) return false;
    this.#interruption.abort(new CliError('Interrupted.', 130));
    return true;
  }

  /** Stops printing events. */
  muteWatches(): void {
    this.#printWatches = false;
  }

  /** Executes a line of input and adds it to the history. Blank lines are ignored. */
  async executeLine(line: string): Promise<void> {
    const words = splitWords(line);
    if (words.length === 0) return;
    this.#history.set(this.#commandCount, line);
    await this.execute(words, line);
    this.#commandCount++;
  }

  /**
   * Executes a command, prints its error, and sets the exit code.
   *
   * @param line the text of the words, if this shell has split it
   */
  async execute(words: readonly string[], line?: string): Promise<void> {
    this.#interruption = new AbortController();
    try {
      this.dialect.check?.(words, line);
      this.exitCode = await this.#run(words);
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      this.exitCode = error.exitCode;
      const command = this.dialect.commands.get(words[0] ?? '');
      this.#ports.writeError(`${this.dialect.error(error, command)}\n`);
    }
  }

  /** Executes a command and returns its exit code. */
  async #run(words: readonly string[]): Promise<number> {
    const [name = '', first] = words;
    const command = this.dialect.commands.get(name);
    if (command === undefined && !ownCommands.has(name)) {
      throw new CliError(this.dialect.unknownCommand(name), 127);
    }
    if (name === 'quit' || name === 'exit') {
      await this.#client?.close();
      this.hasQuit = true;
      return this.exitCode;
    }
    if (name === 'redo' && first !== undefined) return this.#redo(first);
    if (name === 'history') this.#showHistory();
    else if (name === 'printwatches') this.#setPrintWatches(first);
    else if (name === 'connect') await this.connect(first);
    if (!this.#isAlive() && this.dialect.ignoresMissingSession) this.#out('Not connected');
    else if (command !== undefined) await runCommand(command, words, this.#context());
    return 0;
  }

  async #redo(text: string): Promise<number> {
    const index = parseWhole(text);
    if (index === undefined || index < 0 || index >= this.#commandCount) {
      throw new CliError('Command index out of range');
    }
    const line = this.#history.get(index) ?? '';
    const words = splitWords(line);
    if (words[0] === 'redo') throw new CliError('No redoing redos');
    this.#history.set(this.#commandCount, line);
    await this.execute(words, line);
    return this.exitCode;
  }

  #showHistory(): void {
    for (let i = this.#commandCount - historyLines; i <= this.#commandCount; i++) {
      if (i >= 0) this.#out(`${i} - ${this.#history.get(i) ?? null}`);
    }
  }

  #setPrintWatches(value: string | undefined): void {
    if (value === undefined) this.#out(`printwatches is ${this.#printWatches ? 'on' : 'off'}`);
    else this.#printWatches = value === 'on';
  }

  #context(): CommandContext {
    return {
      client: this.#client as ShellClient,
      platform: this.#ports.platform,
      watcher: this.#watcher,
      out: (line) => this.#out(line),
      write: (text) => this.#ports.write(this.dialect.output(text)),
      err: (line) => this.#ports.writeError(this.dialect.output(`${line}\n`)),
      signal: this.#interruption.signal,
      markEphemeralOwner: () => {
        this.#ownsEphemerals = true;
      },
    };
  }

  /** The same function for all watches, so that two watches on a znode print one event. */
  readonly #watcher = (event: WatchEvent): void => {
    // The end of a session is printed as a state change.
    if (event.type !== 'sessionEnded') this.#printEvent(this.dialect.event(event));
  };

  #onState(client: ShellClient, state: ConnectionState): void {
    if (client === this.#client) this.#printEvent(this.dialect.state(state));
  }

  #printEvent(text: string | undefined): void {
    if (this.#printWatches && text !== undefined) this.#ports.write(`${text}\n`);
  }

  #isAlive(): boolean {
    return this.#client !== undefined && !isFinal(this.#client.state);
  }

  #out(line: string): void {
    this.#ports.write(this.dialect.output(`${line}\n`));
  }
}
