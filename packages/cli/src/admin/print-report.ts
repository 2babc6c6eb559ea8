import { changeFields, closingLine } from '../base/change.ts';
import { completeCommands } from '../base/command-line.ts';
import { printJson, runOperation } from '../base/run-operation.ts';
import { printable } from '../base/terminal/printable.ts';
import { type Display, displayOf } from '../base/terminal/table.ts';
import { AdminError, explained } from './admin-client.ts';
import { type AdminOptions, ExitStatus } from './options.ts';

/** The answer of a command, for scripts and for people. */
export interface Report {
  readonly json: object;
  readonly exitStatus: number;
  /** Of a change: whether anything has changed or, in a dry run, would. */
  readonly hasChange?: boolean;
  lines(display: Display): string[];
}

/** Prints a report or its failure, and sets the exit status of the process. */
export type Printer = (options: AdminOptions, ask: () => Promise<Report>) => Promise<void>;

/** For `status` and its like, which have the exit statuses of `ExitStatus`. */
export const printView: Printer = async (options, ask) => {
  try {
    print(await ask(), options, (value) => console.log(jsonLines(value).join('\n')));
  } catch (error) {
    printFailure(error, options);
  }
};

/** For a question with the codes of `ExitCode`. */
export function printAnswer(
  options: AdminOptions,
  ask: () => Promise<Report>,
  failureFields?: (error: AdminError) => object,
): Promise<void> {
  return ask().then(
    (report) => print(report, options, printJson),
    (error: unknown) => {
      if (!(error instanceof AdminError)) throw error;
      const fields = (): object => ({ code: error.code, ...failureFields?.(error) });
      return runOperation(options, () => Promise.reject<number>(explained(error)), fields);
    },
  );
}

/** The same for a change. The JSON of a failure says whether it may have happened. */
export const printChange: Printer = (options, ask) =>
  printAnswer(options, ask, ({ code }) => ({ changed: code === 'OPERATIONTIMEOUT' }));

/** Prints an `AdminError` to stderr and sets an `ExitStatus`. Throws other errors. */
export function printFailure(error: unknown, options: AdminOptions): void {
  if (!(error instanceof AdminError)) throw error;
  const { code, message } = error;
  const hint = completeCommands(error.advice);
  const lines = options.json ? jsonLines({ code, message, hint }) : [message, hint].map(printable);
  console.error(lines.join('\n'));
  process.exitCode = code === 'UNKNOWNSESSION' ? ExitStatus.no : ExitStatus.noAnswer;
}

function print(report: Report, options: AdminOptions, printValue: (value: object) => void): void {
  const [{ hasChange }, { json, dryRun = false }] = [report, options];
  process.exitCode = report.exitStatus;
  const value = { ...report.json, ...(hasChange !== undefined && changeFields(dryRun, hasChange)) };
  if (json) return printValue(value);
  const last = hasChange === undefined ? null : closingLine(dryRun, hasChange);
  console.log(
    report
      .lines(displayOf(process.stdout))
      .concat(last ?? [])
      .join('\n'),
  );
}

/** The escapes of `printable` are valid in JSON strings. */
function jsonLines(value: unknown): string[] {
  return JSON.stringify(value, null, 2).split('\n').map(printable);
}
