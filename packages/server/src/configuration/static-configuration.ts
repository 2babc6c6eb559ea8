import { copyFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { dirname, relative } from 'node:path';
import { promisify } from 'node:util';
import { syncDirectory, syncDirectoryLater } from '@meerkat/protocol/node';
import { findGarbledPaths } from './garbled-paths.ts';
import { type PropertiesFile, readPropertiesFile } from './properties-file.ts';
import { hasPathsRelativeToFile } from './relative-paths.ts';
import type { PortKind } from './settings/server-config.ts';
import { escapeValue } from './values/escape-value.ts';
import { javaTrim } from './values/java-trim.ts';

/** Suffix of the copy before the first change (`QuorumPeerConfig.backupOldConfig`). */
const backupSuffix = '.bak';

/**
 * Removes the members from a zoo.cfg and adds the path of the file that has them now
 * (`QuorumPeerConfig.editStaticConfig`). Unlike in Java, order and comments stay. The version with
 * members is kept with the suffix `.bak`.
 *
 * @param movedPorts the client ports that the member's own line has
 * @throws ConfigurationError when the file cannot be read; the system's error when it cannot be
 * replaced
 */
export function moveMembersToDynamicFile(
  path: string,
  dynamicFile: string,
  movedPorts: readonly PortKind[],
): void {
  const { text, options } = prepareMove(path, dynamicFile, movedPorts);
  writeFileSync(`${path}.tmp`, text, options);
  renameSync(`${path}.tmp`, path);
  // After this call the engine deletes the proposed configuration, so the change must be durable.
  syncDirectory(dirname(path));
}

/** Does the same, and waits for the disk in the thread pool. */
export async function moveMembersLater(
  path: string,
  dynamicFile: string,
  movedPorts: readonly PortKind[],
): Promise<void> {
  const { text, options } = prepareMove(path, dynamicFile, movedPorts);
  await writeFile(`${path}.tmp`, text, options);
  await rename(`${path}.tmp`, path);
  await promisify(syncDirectoryLater)(dirname(path));
}

/** Makes the copy, and returns the new content. */
function prepareMove(
  path: string,
  dynamicFile: string,
  movedPorts: readonly PortKind[],
): { text: string; options: { encoding: 'latin1'; flush: true; mode: number } } {
  const file = readPropertiesFile(path);
  const { properties } = file;
  const lines = linesForJava(file);
  if (properties.some(({ key }) => key.startsWith('server.')))
    copyFileSync(path, path + backupSuffix);
  for (const { key, line } of properties) {
    if (!isMoved(javaTrim(key), movedPorts)) continue;
    let at = line - 1;
    while (isContinued(lines[at] ?? '')) lines[at++] = '';
    lines[at] = '';
  }
  const kept = lines.filter((line, at) => line !== '' || (lines[at - 1] ?? '') !== '');
  while (kept.at(-1) === '') kept.pop();
  const isMovable = hasPathsRelativeToFile(properties);
  const name = isMovable ? relative(dirname(path), dynamicFile) : dynamicFile;
  kept.push(`dynamicConfigFile=${escapeValue(name)}`, '');
  // The file may contain passwords, so its replacement must not have more readers.
  const { mode } = statSync(path);
  return { text: kept.join('\n'), options: { encoding: 'latin1', flush: true, mode } };
}

/**
 * Returns the lines with `\u` escapes, so that Java reads the values that this server uses.
 * Comments keep their bytes. So do paths whose garbled name is in use.
 */
function linesForJava(file: PropertiesFile): string[] {
  const lines = file.javaText.split('\n');
  const garbled = findGarbledPaths(file).map(({ line }) => line);
  for (const { line } of file.properties) {
    if (garbled.includes(line)) continue;
    let at = line - 1;
    do {
      // A backslash before such a letter has no meaning, but would undo its escape.
      lines[at] = Buffer.from(lines[at] ?? '', 'latin1')
        .toString()
        .replace(/\\\\|\\?([^\0-\x7f])/g, (whole, unit?: string) =>
          unit === undefined ? whole : escapeValue(unit),
        );
    } while (isContinued(lines[at++] ?? ''));
  }
  return lines;
}

function isMoved(key: string, movedPorts: readonly PortKind[]): boolean {
  if (/^(server\.|group|weight|dynamicConfigFile|peerType)/.test(key)) return true;
  return movedPorts.some((kind) => key === `${kind}Port` || key === `${kind}PortAddress`);
}

/** Whether the next line continues this one: it ends with an odd number of backslashes. */
function isContinued(line: string): boolean {
  return (/\\*$/.exec(line)?.[0].length ?? 0) % 2 === 1;
}
