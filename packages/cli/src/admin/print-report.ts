import { changeFields, closingLine } from '../base/change.ts';
import { printJson, runOperation } from '../base/run-operation.ts';
import { printable } from '../base/terminal/printable.ts';
import { type Display, displayOf } from '../base/terminal/table.ts';
import { AdminClient, AdminError, explained } from './admin-client.ts';
import { findTarget, Members } from './members.ts';
import { type AdminOptions, ExitStatus } from './options.ts';

/** The answer of a command, for scripts and for people. */
export interface Report {
  readonly json: object;
  readonly exitStatus: number;
  /** Of a change: whether anything has changed or, in a dry run, would. */
  readonly hasChange?: boolean;
  lines(display: Display): string[];
}

/** Prints the report of a member that serves, or the failure, and sets the exit status. */
export function printReport(
  options: AdminOptions,
  ask: (client: AdminClient) => Promise<Report>,
): Promise<void> {
  return printAnswer(options, async () => ask(await servingClient(options)));
}

/** Returns a client that begins with a member that serves, if there is a choice. */
export async function servingClient(
  options: AdminOptions,
  signal?: AbortSignal,
): Promise<AdminClient> {
  const target = { ...(await findTarget(options)), ...(signal && { signal }) };
  try {
    if (target.urls.length > 1) return (await Members.ask(target)).client;
  } catch (error) {
    // A member that does not show its state may still answer the question itself.
    if (!(error instanceof AdminError) || error.code === 'CONNECTIONLOSS') throw error;
  }
  return new AdminClient(target);
}

/** Like `printAnswer`. The JSON of a failure says whether the change may have happened. */
export function printChange(options: AdminOptions, ask: () => Promise<Report>): Promise<void> {
  return printAnswer(options, ask, ({ code }) => ({ changed: code === 'OPERATIONTIMEOUT' }));
}

/** Prints a report or its failure, and sets the exit status of the process. */
export async function printAnswer(
  options: AdminOptions,
  ask: () => Promise<Report>,
  failureFields?: (error: AdminError) => object,
): Promise<void> {
  try {
    const report = await ask();
    print(report, options);
    process.exitCode = report.exitStatus;
  } catch (error) {
    if (!(options.hasExitCodes && error instanceof AdminError)) return printFailure(error, options);
    const fields = (): object => ({ code: error.code, ...failureFields?.(error) });
    await runOperation(options, () => Promise.reject<number>(explained(error)), fields);
  }
}

/** Prints an `AdminError` to stderr and sets an `ExitStatus`. Throws other errors. */
export function printFailure(error: unknown, options: AdminOptions): void {
  if (!(error instanceof AdminError)) throw error;
  const { code, message, advice: hint } = error;
  const lines = options.json ? jsonLines({ code, message, hint }) : [message, hint].map(printable);
  console.error(lines.join('\n'));
  process.exitCode = code === 'UNKNOWNSESSION' ? ExitStatus.no : ExitStatus.noAnswer;
}

function print(report: Report, { json, dryRun = false, hasExitCodes }: AdminOptions): void {
  const { hasChange } = report;
  const value = { ...report.json, ...(hasChange !== undefined && changeFields(dryRun, hasChange)) };
  if (json) return hasExitCodes ? printJson(value) : console.log(jsonLines(value).join('\n'));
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
