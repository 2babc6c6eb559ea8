import { printable } from '../../terminal/printable.ts';

/**
 * Runs the action of a command, which may return an exit status. A failure is printed to stderr and
 * gives the status 1; with `--json`, stdout also gets `{"error": ...}`. Programming errors keep
 * their stack trace.
 */
export async function runOperation(
  options: { readonly json?: boolean },
  action: () => Promise<number> | Promise<void>,
): Promise<void> {
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    // A reader that leaves, such as `head`, must not interrupt an operation that writes.
    if (error.code !== 'EPIPE') throw error;
  });
  try {
    process.exitCode = (await action()) ?? 0;
  } catch (error) {
    if (!(error instanceof Error) || programmingErrors.has(error.name)) throw error;
    if (options.json) printJson({ error: error.message });
    process.stderr.write(`${error.message.split('\n').map(printable).join('\n')}\n`);
    process.exitCode = 1;
  }
}

const programmingErrors = new Set(['TypeError', 'ReferenceError', 'RangeError', 'InvariantError']);

/** Prints a line. Control characters are escaped, since paths and data come from clients. */
export function printLine(text: string): void {
  process.stdout.write(`${printable(text)}\n`);
}

/** Prints a line to stderr, so that it does not mix with the output in a pipe. */
export function printNote(text: string): void {
  process.stderr.write(`${printable(text)}\n`);
}

/** Prints a value as one line of JSON. */
export function printJson(value: unknown): void {
  printLine(JSON.stringify(value));
}
