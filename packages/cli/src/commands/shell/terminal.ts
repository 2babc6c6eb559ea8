import { createInterface, type Interface, type Key } from 'node:readline';
import { callbackify } from 'node:util';
import { type Shell, shellLimits } from '@meerkat/shell';
import { clearStatus } from '../../base/terminal/status-line.ts';
import { completeLine } from './completion.ts';
import type { Dialogue } from './friendly/base/friendly-command.ts';

/** Number of lines in the history of the arrow keys. */
const historySize = 1000;

/** The terminal of a shell. */
export class Terminal implements Dialogue {
  readonly #input: NodeJS.ReadStream;
  readonly #output: NodeJS.WriteStream;
  #readline: Interface | undefined;
  #shell: Shell | undefined;
  /** Whether the prompt is shown. */
  #isTyping = false;
  /** Lines that were typed or pasted, and have not been executed. */
  #lines: string[] = [];
  /** The output that waits while another program has the terminal. */
  #held: string[] | undefined;

  constructor(input: NodeJS.ReadStream, output: NodeJS.WriteStream) {
    this.#input = input;
    this.#output = output;
  }

  /** Reads and executes lines until `quit` or Ctrl-D. */
  async run(shell: Shell): Promise<void> {
    const complete = (line: string) =>
      completeLine(line, shell.client, shell.dialect.commands, shell.dialect.workingPath);
    const readline = createInterface({
      input: this.#input,
      output: this.#output,
      historySize,
      completer: callbackify(complete),
    });
    this.#readline = readline;
    this.#shell = shell;
    this.#input.prependListener('keypress', (text: string | undefined, key: Key) =>
      keepSeparator(readline, text, key),
    );
    readline.on('line', (line) => this.#lines.push(line));
    readline.once('close', () => {
      this.#readline = undefined;
    });
    const abandoned = new Promise<void>((resolve) => {
      readline.on('SIGINT', () => {
        this.#lines = [];
        // Readline cannot clear the line of a dumb terminal.
        if (shell.dialect.quitsOnInterrupt || process.env.TERM === 'dumb') resolve();
        else if (this.#isTyping) clearLine(readline);
        else if (!shell.interrupt()) resolve();
      });
    });
    await Promise.race([this.#executeLines(shell), abandoned]);
    readline.close();
  }

  /** Writes text, above the line that is being typed. */
  write(text: string): void {
    clearStatus();
    if (this.#held !== undefined) {
      if (this.#held.push(text) > shellLimits.heldMessagesMax) this.#held.shift();
    } else if (this.#isTyping) {
      this.#output.write(`\r\u001b[K${text}`);
      // The text may report a state change, which the prompt shows too.
      this.#showPrompt();
    } else {
      this.#output.write(text);
    }
  }

  ask(question: string): Promise<string | undefined> {
    const readline = this.#readline ?? createInterface(this.#input, this.#output);
    const asking = new AbortController();
    return new Promise((resolve) => {
      const finish = (answer?: string): void => {
        readline.off('close', finish).off('SIGINT', finish);
        asking.abort();
        if (readline !== this.#readline) readline.close();
        resolve(answer);
      };
      readline.on('close', finish).on('SIGINT', finish);
      readline.question(question, { signal: asking.signal }, finish);
    });
  }

  async lend<Result>(program: () => Promise<Result>): Promise<Result> {
    const { isRaw } = this.#input;
    const held: string[] = [];
    // Ctrl-C reaches both processes, but is meant for the other one.
    const ignore = (): void => {};
    process.on('SIGINT', ignore);
    this.#held = held;
    this.#readline?.pause();
    this.#input.setRawMode(false);
    try {
      return await program();
    } finally {
      this.#input.setRawMode(isRaw);
      this.#readline?.resume();
      this.#held = undefined;
      process.off('SIGINT', ignore);
      this.write(held.join(''));
    }
  }

  async #executeLines(shell: Shell): Promise<void> {
    while (!shell.hasQuit) {
      if (this.#lines.length === 0) await this.#waitForLine();
      const line = this.#lines.shift();
      if (line !== undefined) await shell.executeLine(line);
      else if (this.#readline === undefined) return this.write('\n');
    }
  }

  /** Shows the prompt until a line is complete or the input ends. */
  async #waitForLine(): Promise<void> {
    const readline = this.#readline;
    if (readline === undefined) return;
    this.#isTyping = true;
    this.#showPrompt();
    await new Promise<void>((resolve) => {
      const finish = (): void => {
        readline.off('line', finish).off('close', finish);
        this.#isTyping = false;
        resolve();
      };
      readline.on('line', finish).on('close', finish);
    });
  }

  #showPrompt(): void {
    this.#readline?.setPrompt(this.#shell?.prompt ?? '');
    this.#readline?.prompt(true);
  }
}

/** Readline ends a line at U+2028 and U+2029, which pasted text can have. zkCli keeps them. */
function keepSeparator(readline: Interface, text: string | undefined, key: Key): void {
  if (text !== '\u2028' && text !== '\u2029') return;
  const { line, cursor } = readline;
  const longer = line.slice(0, cursor) + text + line.slice(cursor);
  Object.assign(readline, { line: longer, cursor: cursor + 1 });
  // Readline ignores a control key that it does not know.
  key.ctrl = true;
}

function clearLine(readline: Interface): void {
  for (const name of ['e', 'u']) readline.write(null, { ctrl: true, name });
}
