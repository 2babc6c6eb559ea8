/** The options of the commands that work on an ensemble folder. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { wholeNumber } from '../base/argument-parsers.ts';
import { type ChangeOptions, withChangeOptions } from '../base/change.ts';
import { type TargetOptions, withTargetOptions } from '../lookup/target-options.ts';

/** Those of `withFolderOptions`. */
export type FolderOptions = ChangeOptions & TargetOptions;

/** Those of a command that issues certificates. */
export interface IssuingOptions extends FolderOptions {
  readonly days: number;
}

/** Adds the options of a command that changes an existing folder and its ensemble. */
export function withFolderOptions(command: Command): Command {
  return withTargetOptions(withChangeOptions(command));
}

/** Returns `--days`. */
export function daysOption(): Option {
  return new Option('--days <count>', 'lifetime of new certificates')
    .argParser(wholeNumber(1, 3650))
    .default(365);
}

/** Returns `--wait`. */
export function waitOption(description: string, seconds = 600): Option {
  return new Option('--wait <seconds>', description)
    .argParser(wholeNumber(0, 86_400))
    .default(seconds);
}

/** Parses a list with commas, and adds it to the earlier ones. */
export function appendNames(text: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, ...text.split(',')];
}

/** Parses a backup store. A relative path would name another folder on the members. */
export function storeArgument(text: string): string {
  if (/^(\/|s3:\/\/[\w.-]+(\/|$))/.test(text) && !/["']$|\s#/.test(text)) return text;
  throw new InvalidArgumentError(
    'Expected an absolute path or s3://bucket/folder, without quotes or a comment.',
  );
}
