import { existsSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import type { QuorumMember } from '@meerkat/engine';
import { FileContentError, fileLimits, readText } from '@meerkat/protocol/node';
import { systemErrorText } from '../base/system-error-text.ts';
import { formatMemberIds } from './membership.ts';
import { ConfigurationError, invalidValue } from './settings/configuration-error.ts';

/**
 * Session ids begin with the server's id, and with `extendedTypesEnabled`, a first byte of 255
 * means a TTL (`EphemeralType.MAX_EXTENDED_SERVER_ID`).
 */
const extendedTypesIdMax = 254;

/** The number in `dataDir/myid`; null when the file is missing or has no number. */
export function findMyId(dataDir: string): number | null {
  const text = readLines(join(dataDir, 'myid'))?.[0] ?? null;
  return text !== null && /^\d{1,15}$/.test(text) ? Number(text) : null;
}

/**
 * Reads the id of this server from `dataDir/myid`.
 *
 * @throws ConfigurationError when it is missing, invalid, or not the id of a member
 */
export function readMyId(
  dataDir: string,
  members: ReadonlyMap<number, QuorumMember>,
  extendedTypesEnabled: boolean,
): number {
  const path = join(dataDir, 'myid');
  const fail = (problem: string): never => {
    throw new ConfigurationError({ file: path, line: 0 }, problem);
  };
  const lines = readLines(path);
  const text = lines?.[0] ?? null;
  const ids = formatMemberIds(members);
  if (text === null && !isAbsolute(dataDir) && !existsSync(dataDir)) {
    return fail(
      `Cannot read the id of this server: the working directory has no ${dataDir}; change to the server's directory, add pathsRelativeTo=file if ${dataDir} is beside zoo.cfg, or create the file with one of ${ids}`,
    );
  }
  if (text === null) {
    return fail(
      `Cannot read the id of this server: the file does not exist; create it with the N of this server's server.N line, one of ${ids}. After a loss of its data, that is safe if dataDir and dataLogDir are mounted and otherwise empty: the leader sends the data, so restore no copy. With an ensemble folder, meerkat member replace and meerkat set-up create the file; see docs/guides/recovery.md#replace-a-disk`,
    );
  }
  if (text === '' && lines?.some((line) => line !== '')) {
    return fail(
      'Cannot read the id of this server: its first line is empty; move the id to that line, because no other is read',
    );
  }
  if (!/^\d{1,15}$/.test(text)) {
    const { message } = invalidValue(text, `one of ${ids}`);
    return fail(`Cannot read the id of this server: it ${message}`);
  }
  const id = Number(text);
  if (extendedTypesEnabled && id > extendedTypesIdMax) {
    return fail(
      `Cannot use the id of this server: it is ${id}, expected at most ${extendedTypesIdMax} with extendedTypesEnabled; remove that key, or change the id here and in the server.N lines`,
    );
  }
  if (!members.has(id)) {
    return fail(
      `Cannot find this server among the members: its id is ${id}, but the server.N lines have ${ids}; correct this file, or add server.${id}=host:2888:3888 to the configuration of every member`,
    );
  }
  return id;
}

/**
 * Returns the trimmed lines. As in Java, only the first one can have the id.
 *
 * @returns null when the file does not exist
 * @throws ConfigurationError when it cannot be read
 */
function readLines(path: string): string[] | null {
  try {
    return readText(path, fileLimits.valueBytesMax)
      .split('\n')
      .map((line) => line.trim());
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : null;
    if (code === 'ENOENT' || code === 'ENOTDIR') return null;
    const reason =
      error instanceof FileContentError
        ? error.message
        : `${systemErrorText(error)}; give the user of the server permission to read the file`;
    throw new ConfigurationError(
      { file: path, line: 0 },
      `Cannot read the id of this server: ${reason}`,
    );
  }
}
