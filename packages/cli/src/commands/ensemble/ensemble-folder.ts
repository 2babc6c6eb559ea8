import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readText } from '@meerkat/protocol/node';
import type { EnsembleOptions, EnsemblePlan } from './ensemble-plan.ts';

/** The folder has the data of a different ensemble. */
export class EnsembleFolderError extends Error {
  override readonly name: string = 'EnsembleFolderError';
}

/**
 * Checks that a folder is empty or has the data of the same number of voting members. With fewer
 * members, acknowledged writes could be lost.
 *
 * @throws EnsembleFolderError
 */
export function checkEnsembleFolder(options: EnsembleOptions): void {
  const { folder, members } = options;
  const entries = statSync(folder, { throwIfNoEntry: false })?.isDirectory()
    ? readdirSync(folder)
    : [];
  const voters = entries.filter((name) => /^(zk)?\d+$/.test(name) && isVoter(folder, name)).length;
  if (voters > 0 && voters !== members) {
    throw new EnsembleFolderError(
      `Cannot start ${members} members in ${folder}: it has the data of an ensemble with ${voters} members. Use --members ${voters} or another --folder`,
    );
  }
}

/**
 * Writes `zoo.cfg` and `myid` of each member. Existing data is kept.
 *
 * @throws the error of the file system
 */
export function writeEnsemble(plan: EnsemblePlan): void {
  for (const member of plan.members) {
    mkdirSync(member.dataDirectory, { recursive: true });
    writeFileSync(member.configurationPath, member.configuration);
    writeFileSync(join(member.dataDirectory, 'myid'), `${member.id}\n`);
  }
}

function isVoter(folder: string, name: string): boolean {
  try {
    const configuration = readText(join(folder, name, 'zoo.cfg'));
    return new RegExp(`^server\\.${name.replace('zk', '')}=.*:participant(;|$)`, 'm').test(
      configuration,
    );
  } catch {
    return false;
  }
}
