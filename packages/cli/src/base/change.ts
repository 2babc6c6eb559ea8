/** The rule for `--dry-run` and `--json`, which all commands that change something share. */
import { type Command, Option } from 'commander';
import {
  type OperationOptions,
  printJson,
  printLine,
  reservingOutput,
  runOperation,
} from './run-operation.ts';

/** The options of `withChangeOptions`. */
export interface ChangeOptions extends OperationOptions {
  readonly dryRun?: boolean;
}

/** Adds `--dry-run`, and `--json` unless the command has that. */
export function withChangeOptions(command: Command): Command {
  const dryRun = new Option('--dry-run', 'check and show the change, but do not make it');
  command.addOption(dryRun.conflicts('apply'));
  if (command.options.some(({ long }) => long === '--json')) return command;
  return command.option('--json', 'print the result as JSON; "changed" says whether anything has');
}

/** The fields of a JSON result that say whether anything has changed. */
export function changeFields(isDryRun: boolean, hasChange: boolean): Record<string, boolean> {
  return isDryRun
    ? { changed: false, dryRun: true, wouldChange: hasChange }
    : { changed: hasChange };
}

/** The last line of a command that has changed nothing; null for any other. */
export function closingLine(isDryRun: boolean, hasChange: boolean): string | null {
  if (isDryRun) return 'Dry run: nothing was changed.';
  return hasChange ? null : 'Nothing was changed.';
}

/**
 * The next step after the dry run of a command that needs `--apply`.
 *
 * @param words further options that it needs, with a space at their end
 */
export function applyAdvice({ dryRun }: Pick<ChangeOptions, 'dryRun'>, words = ''): string {
  return `Next: the same command with ${words}--apply${dryRun ? ' instead of --dry-run' : ''}`;
}

/** A running command that changes something. */
export class Change {
  readonly isDryRun: boolean;
  /** Prints a line for people. With `--json`, it goes to standard error. */
  readonly print: (line: string) => void;
  #hasChange = false;

  constructor(isDryRun: boolean, print: (line: string) => void) {
    this.isDryRun = isDryRun;
    this.print = print;
  }

  /** Whether something has changed or, in a dry run, would change. */
  get hasChange(): boolean {
    return this.#hasChange;
  }

  /** Notes that something changes, or would. */
  mark(): void {
    this.#hasChange = true;
  }

  /**
   * Runs an action, or in a dry run only names it. One that fails may have changed something.
   *
   * @param text follows "Would", as in "block the user"
   * @returns whether it has run
   */
  async step(text: string, action: () => unknown): Promise<boolean> {
    this.mark();
    if (this.isDryRun) this.print(`Would ${text}.`);
    else await action();
    return !this.isDryRun;
  }
}

/** Runs a change like `runOperation`. The action may return further fields for `--json`. */
export function runChange(
  options: ChangeOptions,
  action: (change: Change) => Promise<object | undefined> | Promise<void>,
): Promise<void> {
  const change = new Change(options.dryRun === true, printLine);
  const run = async (): Promise<void> => {
    const fields = (await action(change)) ?? {};
    const line = closingLine(change.isDryRun, change.hasChange);
    if (line !== null) change.print(line);
    if (options.json) printJson({ ...changeFields(change.isDryRun, change.hasChange), ...fields });
  };
  return runOperation(options, options.json ? () => reservingOutput(run) : run, () => ({
    changed: change.hasChange && !change.isDryRun,
  }));
}
