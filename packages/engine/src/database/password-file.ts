/** The file `sessionSecret` in `version-2` of `dataDir`. ZooKeeper ignores it. */
import { utf8 } from '@meerkat/protocol';
import type { Disk, SmallFile } from '../base/ports.ts';
import {
  onlyPublic,
  type PasswordState,
  passwordStateIn,
  type SessionPasswords,
} from '../sessions/session-passwords.ts';
import {
  parseFields,
  type RecoveryReport,
  readSideFile,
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
 * Gives `passwords` the stored state.
 *
 * @param hasOtherProgramRun its clients have public passwords, which then count for a while
 * @returns a warning if the file is damaged; else null
 * @throws StorageError `formatUnknown`
 */
export function loadPasswords(
  disk: Disk,
  report: RecoveryReport,
  passwords: SessionPasswords,
  hasOtherProgramRun: boolean,
): string | null {
  const path = `${report.directories.snapshots}/${sessionSecretFile}`;
  const text = readSideFile(disk, path);
  if (text === null) return null;
  const fields = parseFields(text);
  requireKnownFormat(path, fields?.format ?? 1);
  const stored = passwordStateIn(fields);
  if (stored === null) {
    // Public passwords would open the sessions to all but their owners.
    passwords.adopt({ ...onlyPublic, isPublic: false });
    return `${path} is damaged. A leader sends its own. If this server leads instead, the clients lose their sessions when they reconnect`;
  }
  const mayBePublic = !stored.isPublic && report.lastZxid >= 0 && hasOtherProgramRun;
  passwords.adopt({ ...stored, isChanging: stored.isChanging || mayBePublic });
  return null;
}
