import type { Command } from 'commander';

/** The exit codes of commands. docs/reference/commands.md lists the commands that have others. */
export const ExitCode = {
  /** Done, nothing to do, or yes. */
  ok: 0,
  /** Refused, failed, not finished, or no. */
  failed: 1,
  /** A wrong command line or client configuration. Nothing was tried. */
  usage: 2,
  /** No member answers. */
  noAnswer: 3,
} as const;

/** No member of the ensemble has answered. */
export class NoAnswerError extends Error {
  override readonly name: string = 'NoAnswerError';
  readonly exitCode: number = ExitCode.noAnswer;
}

/** Returns the `exitCode` of an error or of one of its causes, or else that of a failure. */
export function exitCodeOf(error: unknown): number {
  if (!(error instanceof Error)) return ExitCode.failed;
  const { exitCode } = error as { exitCode?: unknown };
  if (exitCode === ExitCode.usage || exitCode === ExitCode.noAnswer) return exitCode;
  return exitCodeOf(error instanceof AggregateError ? error.errors[0] : error.cause);
}

/**
 * Gives a wrong command line its code, and names the codes in the help.
 *
 * @param meanings those of 0 and 1, for the help
 */
export function withExitCodes(command: Command, meanings = '0 done, 1 refused or failed'): Command {
  return command
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? ExitCode.ok : ExitCode.usage))
    .addHelpText('after', `Exit status: ${meanings}, 2 wrong command line, 3 no answer.`);
}

/**
 * Makes a command exit with 1 after any failure, as the parser does after a wrong command line.
 * `runOperation` finds the code among the options. The verbs of the command do not inherit it.
 */
export function withOneFailureCode(command: Command): Command {
  return command.setOptionValue('failureCode', ExitCode.failed);
}
