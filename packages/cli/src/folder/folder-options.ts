/** The options of the commands that work on an ensemble folder. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { wholeNumber } from '../base/argument-parsers.ts';
import { type ChangeOptions, withChangeOptions } from '../base/change.ts';
import type { ConnectionOptions } from '../target/connection-options.ts';

/** Those of `withFolderOptions`. */
export interface FolderOptions extends ChangeOptions, ConnectionOptions {
  readonly folder?: string | undefined;
  readonly server?: string | undefined;
  readonly clientConfiguration?: string | undefined;
}

/** Those of a command that issues certificates. */
export interface IssuingOptions extends FolderOptions {
  readonly days: number;
}

export const defaultFolder = 'cluster';

const folderHelp = `Without --folder, the ensemble folder is ./${defaultFolder}, the working directory, or the one that has the
client.properties in use. The addresses and the identity are those of that folder.`;

/** Adds the options of a command that changes an existing folder and its ensemble. */
export function withFolderOptions(command: Command): Command {
  return withChangeOptions(command)
    .optionsGroup('Connection:')
    .option('-f, --folder <folder>', 'the ensemble folder, from meerkat init or meerkat adopt')
    .option('--server <host:port,...>', 'other client addresses of its members, in their order')
    .option('--url <url>', 'other addresses of their admin servers, with commas')
    .option('--client-configuration <file>', 'the client.properties of a superuser')
    .optionsGroup('Options:')
    .addHelpText('after', folderHelp);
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
