/** The trial of an ensemble folder, which `meerkat ensemble` runs on this machine. */
import { basename, dirname, resolve } from 'node:path';
import { InitError } from './init-error.ts';
import { InitFolder } from './init-folder.ts';

/** The directory of the trial in its ensemble folder. */
export const trialName = 'local';

/** Returns the ensemble folder whose trial is at a path; null if that is no trial. */
export function folderOfTrial(path: string): InitFolder | null {
  const parent = new InitFolder(dirname(resolve(path)));
  return basename(resolve(path)) === trialName && parent.hasManifest ? parent : null;
}

/**
 * Refuses a change of the settings, members or certificates of a trial.
 *
 * @param action as in "Cannot renew the certificates"
 * @throws InitError
 */
export function refuseTrial(folder: InitFolder, action: string, remedy: string): void {
  if (folderOfTrial(folder.path) === null) return;
  throw new InitError(
    `Cannot ${action}: ${folder.path} is a trial, and each start of meerkat ensemble writes its settings, members and certificates anew. ${remedy}`,
  );
}
