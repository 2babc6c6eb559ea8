import { completeCommands, type KnownArguments } from './command-line.ts';
import { ExitCode, exitCodeOf } from './exit-codes.ts';
import { printable } from './terminal/printable.ts';
import { clearStatus } from './terminal/status-line.ts';

/** The options that decide how a command fails. */
export interface OperationOptions extends KnownArguments {
  readonly json?: boolean;
  /** The exit code of every failure, from `withOneFailureCode`. Default: that of the error. */
  readonly failureCode?: number;
}

/**
 * Runs the action of a command, which may return an exit code. A failure is printed to stderr; with
 * `--json`, stdout also gets `{"error": ...}`. Programming errors keep their stack trace.
 *
 * @param failureFields returns further fields of that object
 */
export async function runOperation(
  options: OperationOptions,
  action: () => Promise<number> | Promise<void>,
  failureFields?: () => object,
): Promise<void> {
  try {
    process.exitCode = (await action()) ?? ExitCode.ok;
    clearStatus();
  } catch (error) {
    clearStatus();
    if (!(error instanceof Error) || programmingErrors.has(error.name)) throw error;
    const message = completeCommands(error.message, options);
    if (options.json) printJson({ error: message, ...failureFields?.() });
    process.stderr.write(`${message.split('\n').map(printable).join('\n')}\n`);
    process.exitCode = options.failureCode ?? exitCodeOf(error);
  }
}

const programmingErrors = new Set(['TypeError', 'ReferenceError', 'RangeError', 'InvariantError']);

/** Prints a line. Control characters are escaped, since paths and data come from clients. */
export function printLine(text: string): void {
  write(isOutputReserved ? process.stderr : process.stdout, text);
}

/** Prints a line to stderr, so that it does not mix with the output in a pipe. */
export function printNote(text: string): void {
  write(process.stderr, text);
}

/** Prints a value as one line of JSON. */
export function printJson(value: unknown): void {
  write(process.stdout, JSON.stringify(value));
}

let isOutputReserved = false;

/** Runs an action during which stdout gets only JSON: `printLine` then writes to stderr. */
export async function reservingOutput<T>(action: () => Promise<T>): Promise<T> {
  isOutputReserved = true;
  try {
    return await action();
  } finally {
    isOutputReserved = false;
  }
}

function write(stream: NodeJS.WriteStream, line: string): void {
  clearStatus();
  stream.write(`${printable(line)}\n`);
}
