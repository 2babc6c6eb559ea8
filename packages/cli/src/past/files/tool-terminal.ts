import { createInterface, type Interface } from 'node:readline';
import { cliLimits } from '../../base/limits.ts';
import { printable } from '../../base/terminal/printable.ts';
import { clearStatus } from '../../base/terminal/status-line.ts';

/**
 * The input and output of a file tool. Output waits for its reader. Programs receive the exact
 * text; for a terminal, control characters are escaped.
 */
export class ToolTerminal {
  #pending = '';
  #outputError: unknown;
  #input: Interface | undefined;
  #answers: AsyncIterator<string, undefined> | undefined;

  /** Runs a tool until it ends or its output fails. `runOperation` reports such a failure. */
  static async run(tool: (terminal: ToolTerminal) => Promise<void>): Promise<void> {
    const terminal = new ToolTerminal();
    try {
      try {
        await tool(terminal);
      } finally {
        await terminal.flush();
      }
    } catch (error) {
      if (error !== terminal.#outputError) throw error;
    } finally {
      terminal.#input?.close();
    }
  }

  /** Prints text as it is. */
  async write(text: string): Promise<void> {
    this.#pending += text;
    if (this.#pending.length >= cliLimits.outputLengthMax) await this.flush();
  }

  /** Returns the text of a client for `write`, in which a line break would begin a new record. */
  quote(text: string): string {
    return process.stdout.isTTY ? printable(text) : text;
  }

  /** Prints text and a newline. */
  line(text: string): Promise<void> {
    return this.write(`${text}\n`);
  }

  /** Prints a prompt and reads a line. Undefined at the end of the input. */
  async ask(prompt: string): Promise<string | undefined> {
    await this.write(prompt);
    await this.flush();
    this.#input ??= createInterface({ input: process.stdin });
    this.#answers ??= this.#input[Symbol.asyncIterator]();
    return (await this.#answers.next()).value;
  }

  /** Waits until everything is printed. */
  async flush(): Promise<void> {
    const text = process.stdout.isTTY ? this.#pending.replace(/[^\n]+/g, printable) : this.#pending;
    this.#pending = '';
    if (text === '') return;
    clearStatus();
    await new Promise<void>((resolve, reject) => {
      process.stdout.write(text, (error) => {
        if (!error) return resolve();
        this.#outputError = error;
        reject(error);
      });
    });
  }
}
