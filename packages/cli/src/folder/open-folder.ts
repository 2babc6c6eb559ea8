/** Finds the ensemble folder of a command, and keeps it in step with its ensemble. */

import { dirname, relative } from 'node:path';
import { CliError } from '@meerkat/shell';
import { type Change, runChange } from '../base/change.ts';
import { parseHosts } from '../base/dial.ts';
import { ExitCode } from '../base/exit-codes.ts';
import { realPathOf } from '../machine/service.ts';
import { findClientFile } from '../target/client-file.ts';
import { Connection } from '../target/connection.ts';
import type { ConnectionOptions } from '../target/connection-options.ts';
import { serviceFile } from '../target/this-member.ts';
import { EnsembleRecord, unrecordedText } from './ensemble-record.ts';
import { defaultFolder, type FolderOptions } from './folder-options.ts';
import { foreignVariable } from './foreign-variable.ts';
import { InitError, reasonOf } from './init-error.ts';
import { InitFolder } from './init-folder.ts';
import { superuser } from './manifest.ts';
import { publishFolder, updateFolder } from './update-folder.ts';

/** A command's work on a folder. It may return further fields for `--json`. */
export type FolderAction = (folder: InitFolder, change: Change) => Promise<object | undefined>;

/** Runs a command on the existing folder that its options name. */
export function runOnFolder(options: FolderOptions, action: FolderAction): Promise<void> {
  return runChange(options, (change) => changeFolder(openFolder(options), change, action));
}

/** Runs an action, and names the folder in its result and in an error of the file system. */
export async function changeFolder(
  folder: InitFolder,
  change: Change,
  action: FolderAction,
): Promise<object> {
  try {
    return { folder: folder.path, ...(await action(folder, change)) };
  } catch (error) {
    if (!isFileError(error)) throw error;
    throw new InitError(`Cannot use the files in ${folder.path}: ${error.message}`);
  }
}

/** @throws InitError if there is no such folder; CliError if the options are wrong */
export function openFolder(options: FolderOptions): InitFolder {
  try {
    if (options.server !== undefined) parseHosts(options.server);
  } catch (error) {
    throw new CliError(reasonOf(error), ExitCode.usage);
  }
  const folder = new InitFolder(options.folder ?? usualFolder(options), options);
  if (folder.hasManifest) return folder;
  throw new InitError(
    `Cannot find the ensemble folder: ${folder.path} is no folder of meerkat init or meerkat adopt. Run this where the folder is, with --folder; if there is none, run \`meerkat adopt\` as root on a member`,
  );
}

/** Returns the folder of a command that has no `--folder`, if there is one. @throws CliError */
export function findFolder(): InitFolder | undefined {
  const folder = new InitFolder(usualFolder({ hasExitCodes: true }));
  return folder.hasManifest ? folder : undefined;
}

/**
 * The options that name the ensemble of a command that needs no folder. It uses one if `--folder`
 * names it, or if nothing else names an ensemble.
 */
export function ensembleOf(options: FolderOptions): ConnectionOptions {
  const { folder, server, url, clientConfiguration } = options;
  const isUnnamed = (): boolean => {
    const { namedBy, file } = new Connection(options);
    return namedBy === 'nothing' && file === undefined && serviceFile() === undefined;
  };
  if (folder === undefined && !(isUnnamed() && isFolder(usualFolder(options)))) return options;
  const own = openFolder(options).user(superuser, 'client.properties');
  return { server, url, clientConfiguration: clientConfiguration ?? own };
}

/**
 * Brings a folder up to date before a change.
 *
 * @param needsEnsemble false for a renewal, which must also work after its certificates expired
 */
export function refresh(folder: InitFolder, change: Change, needsEnsemble: boolean): Promise<void> {
  return withRecord(folder, change, needsEnsemble, (record) =>
    updateFolder(folder, record, change),
  );
}

/** Tells the ensemble of a change of the folder, if it runs. */
export async function publish(folder: InitFolder, change: Change): Promise<void> {
  if (change.isDryRun) return;
  await withRecord(folder, change, false, (record) => publishFolder(folder, record, change));
}

async function withRecord(
  folder: InitFolder,
  change: Change,
  needsEnsemble: boolean,
  action: (record: EnsembleRecord) => Promise<void>,
): Promise<void> {
  const [server, identity] = [await folder.server(), folder.connectOptions()];
  try {
    await EnsembleRecord.use(server, identity, action);
  } catch (error) {
    if (error instanceof InitError || isFileError(error)) throw error;
    const reason = unrecordedText(error);
    if (needsEnsemble) {
      const remedy = reason.includes('. ') ? '' : '. Start its members, or name them with --server';
      const message = `Cannot use the ensemble of ${folder.path}: ${reason}${remedy}`;
      throw new InitError(message, { cause: error });
    }
    change.print(`${folder.path} may lack the changes of other operators: ${reason}.`);
  }
}

function usualFolder(options: FolderOptions): string {
  const path = nearestFolder(options);
  const { server, url, clientConfiguration, hasExitCodes } = options;
  if (!hasExitCodes || (server ?? url ?? clientConfiguration) !== undefined) return path;
  const variable = foreignVariable(new InitFolder(path), process.env);
  if (variable === undefined) return path;
  throw new CliError(
    `Cannot tell which ensemble is meant: ${variable} names no member of the folder ${path}. Name the folder with --folder, or unset the variable`,
    ExitCode.usage,
  );
}

/** The one with the file of `--client-configuration`, that here, or that with the default file. */
function nearestFolder({ clientConfiguration, hasExitCodes }: FolderOptions): string {
  const here = [defaultFolder, '.'].find(isFolder);
  const inUse = folderWith(clientConfiguration ?? findClientFile(process.env));
  // A variable may name another ensemble than that of a default file.
  const { MEERKAT_SERVER: server, MEERKAT_ADMIN_URL: url } = process.env;
  if (here === undefined && clientConfiguration === undefined && (server || url))
    return defaultFolder;
  if (here === undefined || inUse === undefined) return here ?? inUse ?? defaultFolder;
  if (realPathOf(here) === realPathOf(inUse)) return here;
  if (clientConfiguration !== undefined) return inUse;
  // The verbs of `member` that 0.5.0 had have always taken this one.
  if (!hasExitCodes && here === defaultFolder) return here;
  throw new CliError(
    `Cannot tell which ensemble is meant: ${here} is here, and the client.properties in use is in ${inUse}. Name one with --folder`,
    ExitCode.usage,
  );
}

/** The folder whose user has this `client.properties`. */
function folderWith(file: string | undefined): string | undefined {
  if (file === undefined) return undefined;
  const path = dirname(dirname(dirname(realPathOf(file))));
  if (!isFolder(path)) return undefined;
  const nearby = relative('.', path) || '.';
  return nearby.startsWith('..') ? path : nearby;
}

function isFolder(path: string): boolean {
  return new InitFolder(path).hasManifest;
}

function isFileError(error: unknown): error is Error {
  return error instanceof Error && 'syscall' in error && 'path' in error;
}
