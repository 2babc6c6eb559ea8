import { printable } from '../terminal/printable.ts';
import { clearStatus } from '../terminal/status-line.ts';
import { completeCommands, type KnownArguments } from './command-line.ts';

/**
 * Runs the action of a command, which may return an exit status. A failure is printed to stderr and
 * gives the status 1; with `--json`, stdout also gets `{"error": ...}`. Programming errors keep
 * their stack trace.
 */
export async function runOperation(
  options: KnownArguments & { readonly json?: boolean },
  action: () => Promise<number> | Promise<void>,
): Promise<void> {
  let hasLostOutput = false;
  // Neither a full disk nor a reader that leaves, as `head` does, interrupts an operation.
  process.stderr.on('error', () => {});
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE' || hasLostOutput) return;
    hasLostOutput = true;
    process.exitCode = 1;
    printNote(`Cannot write the output: ${error.message}. Free some space, or send it elsewhere.`);
  });
  try {
    const status = (await action()) ?? 0;
    clearStatus();
    process.exitCode = hasLostOutput ? 1 : status;
  } catch (error) {
    clearStatus();
    if (!(error instanceof Error) || programmingErrors.has(error.name)) throw error;
    const message = completeCommands(error.message, options);
    if (options.json) printJson({ error: message });
    process.stderr.write(`${message.split('\n').map(printable).join('\n')}\n`);
    process.exitCode = 1;
  }
}

const programmingErrors = new Set(['TypeError', 'ReferenceError', 'RangeError', 'InvariantError']);

/** Prints a line. Control characters are escaped, since paths and data come from clients. */
export function printLine(text: string): void {
  clearStatus();
  process.stdout.write(`${printable(text)}\n`);
}

/** Prints a line to stderr, so that it does not mix with the output in a pipe. */
export function printNote(text: string): void {
  clearStatus();
  process.stderr.write(`${printable(text)}\n`);
}

/** Prints a value as one line of JSON. */
export function printJson(value: unknown): void {
  printLine(JSON.stringify(value));
}
