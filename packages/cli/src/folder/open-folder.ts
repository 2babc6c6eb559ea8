/** Opens the ensemble folder of a command, and keeps it in step with its ensemble. */
import { CliError } from '@meerkat/shell';
import { type Change, runChange } from '../base/change.ts';
import { parseHosts } from '../base/dial.ts';
import { ExitCode } from '../base/exit-codes.ts';
import { checkClientAddresses } from '../lookup/find-admin.ts';
import { findTarget } from '../lookup/find-target.ts';
import { requireOwnDirectory } from '../machine/file-owner.ts';
import { EnsembleRecord, unrecordedText } from './ensemble-record.ts';
import type { FolderOptions } from './folder-options.ts';
import { InitError, reasonOf } from './init-error.ts';
import { InitFolder } from './init-folder.ts';
import { publishFolder, updateFolder } from './update-folder.ts';

/** A command's work on a folder. It may return further fields for `--json`. */
export type FolderAction = (folder: InitFolder, change: Change) => Promise<object | undefined>;

/** Runs a command on the existing folder that its options name. */
export function runOnFolder(options: FolderOptions, action: FolderAction): Promise<void> {
  return runChange(options, async (change) =>
    changeFolder(await openFolder(options), change, action),
  );
}

/** Runs an action, and names the folder in its result and in an error of the file system. */
export async function changeFolder(
  folder: InitFolder,
  change: Change,
  action: FolderAction,
): Promise<object> {
  requireOwnDirectory(folder.path);
  try {
    return { folder: folder.path, ...(await action(folder, change)) };
  } catch (error) {
    if (!isFileError(error)) throw error;
    throw new InitError(`Cannot use the files in ${folder.path}: ${error.message}`);
  }
}

/** @throws CliError if the options are wrong; Error if there is no such folder */
export async function openFolder(options: FolderOptions): Promise<InitFolder> {
  try {
    if (options.server !== undefined) parseHosts(options.server);
  } catch (error) {
    throw new CliError(reasonOf(error), ExitCode.usage);
  }
  const { folder, url } = options;
  if (folder === undefined) {
    throw new CliError(
      'Cannot change the ensemble folder: none is named. Pass --folder. An ensemble without a folder gets one from meerkat adopt',
      ExitCode.usage,
    );
  }
  // The members of a folder are never those of an admin server, so `--url` is only compared.
  const target = await findTarget({ ...options, url: undefined }, 'folder');
  if (url !== undefined) await checkClientAddresses(target, 'folder', url);
  // `updateFolder` refuses addresses that have no member of the folder.
  const { source } = target;
  const isOfFile = source?.file !== undefined && source.file === options.clientConfiguration;
  const server = isOfFile ? source.server?.replace(/\/.*/, '') : options.server;
  return new InitFolder(folder, { ...options, server });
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
      const other = folder.use.server ? 'correct --server' : 'name them with --server';
      const remedy = reason.includes('. ') ? '' : `. Start its members, or ${other}`;
      const message = `Cannot use the ensemble of ${folder.path}: ${reason}${remedy}`;
      throw new InitError(message, { cause: error });
    }
    change.print(`${folder.path} may lack the changes of other operators: ${reason}.`);
  }
}

function isFileError(error: unknown): error is Error {
  return error instanceof Error && 'syscall' in error && 'path' in error;
}
