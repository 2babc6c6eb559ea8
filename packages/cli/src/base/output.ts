let isGuarded = false;
const failure = new AbortController();

/** Aborts when a write to the guarded output fails, also because its reader has left. */
export const outputFailed: AbortSignal = failure.signal;

/**
 * Keeps a failure of the output from interrupting a command. A reader that leaves, as `head` does,
 * is no error. Any other failure, such as a full disk, is reported once, and gives the exit code 1.
 */
export function guardOutput(): void {
  if (isGuarded) return;
  isGuarded = true;
  let hasLostOutput = false;
  process.stderr.on('error', () => {});
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    failure.abort();
    // The reader of a socket, as of a child process of Node.js, leaves with a reset.
    if (error.code === 'EPIPE' || error.code === 'ECONNRESET' || hasLostOutput) return;
    hasLostOutput = true;
    process.stderr.write(
      `Cannot write the output: ${error.message}. Free some space, or send it elsewhere.\n`,
    );
    process.once('exit', () => {
      process.exitCode = 1;
    });
  });
}
