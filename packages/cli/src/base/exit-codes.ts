import type { Command } from 'commander';

/** The exit codes of commands. `former/` keeps those that earlier releases have promised. */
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

let translate = (code: number): number => code;

/** Gives the failures of the running command other codes. */
export function translateFailures(translation: (code: number) => number): void {
  translate = translation;
}

/** Returns the code with which the running command exits after an error. */
export function failureCodeOf(error: unknown): number {
  return translate(exitCodeOf(error));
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
