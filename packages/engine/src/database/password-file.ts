/** The file `sessionSecret` in `version-2` of `dataDir`. ZooKeeper ignores it. */
import { utf8 } from '@meerkat/protocol';
import type { Disk, SmallFile } from '../base/ports.ts';
import {
  type PasswordState,
  passwordStateIn,
  type SessionPasswords,
} from '../sessions/session-passwords.ts';
import {
  parseFields,
  type RecoveryReport,
  readSideFile,
  recordedChain,
  requireKnownFormat,
} from '../storage/index.ts';

export const sessionSecretFile = 'sessionSecret';

/** Returns the file with a state. */
export function passwordFileOf(versionDirectory: string, state: PasswordState): SmallFile {
  return {
    path: `${versionDirectory}/${sessionSecretFile}`,
    bytes: utf8(`${JSON.stringify({ format: 1, ...state })}\n`),
  };
}

/**
 * Gives `passwords` the stored state. A damaged file counts as none, so that the next leader
 * replaces it.
 *
 * @throws StorageError `formatUnknown`
 */
export function loadPasswords(
  disk: Disk,
  report: RecoveryReport,
  passwords: SessionPasswords,
): void {
  const path = `${report.directories.snapshots}/${sessionSecretFile}`;
  const fields = parseFields(readSideFile(disk, path) ?? '');
  requireKnownFormat(path, fields?.format ?? 1);
  const stored = passwordStateIn(fields);
  if (stored === null) return;
  // A program that has written logs beside the chain has given its clients public passwords.
  const mayBePublic = !stored.isPublic && recordedChain(report) === null;
  passwords.adopt({ ...stored, isChanging: stored.isChanging || mayBePublic });
}
