import { copyFileSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { readProperties } from '@meerkat/engine';
import { syncDirectory } from '../ports/node-disk.ts';
import type { PortKind } from './settings/server-config.ts';
import { javaTrim } from './values/java-trim.ts';

/** Suffix of the copy before the first change (`QuorumPeerConfig.backupOldConfig`). */
const backupSuffix = '.bak';

/**
 * Removes the members from a zoo.cfg and adds the path of the file that has them now
 * (`QuorumPeerConfig.editStaticConfig`). Unlike in Java, order and comments stay. The version with
 * members is kept with the suffix `.bak`.
 *
 * @param movedPorts the client ports that the member's own line has
 * @throws the system's error when the file cannot be read or replaced
 */
export function moveMembersToDynamicFile(
  path: string,
  dynamicFile: string,
  movedPorts: readonly PortKind[],
): void {
  const text = readFileSync(path, 'latin1');
  const lines = text.split(/\r\n|\r|\n/);
  const properties = readProperties(text);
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
  // Java reads properties as ISO 8859-1, in which a backslash is an escape.
  kept.push(`dynamicConfigFile=${dynamicFile.replaceAll('\\', '\\\\')}`, '');
  const temporary = `${path}.tmp`;
  // The file may contain passwords, so its replacement must not have more readers.
  const { mode } = statSync(path);
  writeFileSync(temporary, kept.join('\n'), { encoding: 'latin1', flush: true, mode });
  renameSync(temporary, path);
  // After this call the engine deletes the proposed configuration, so the change must be durable.
  syncDirectory(dirname(path));
}

function isMoved(key: string, movedPorts: readonly PortKind[]): boolean {
  if (/^(server\.|group|weight|dynamicConfigFile|peerType)/.test(key)) return true;
  return movedPorts.some((kind) => key === `${kind}Port` || key === `${kind}PortAddress`);
}

/** Whether the next line continues this one: it ends with an odd number of backslashes. */
function isContinued(line: string): boolean {
  return (/\\*$/.exec(line)?.[0].length ?? 0) % 2 === 1;
}
