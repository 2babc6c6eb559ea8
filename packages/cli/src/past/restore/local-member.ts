import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { ArchiveError, StoppedMember } from '@meerkat/archive';
import {
  lockDataDirectories,
  moveMembersToDynamicFile,
  NodeClock,
  NodeDisk,
  NodeRandom,
  type ServerConfig,
} from '@meerkat/server';

/** Returns the member that a zoo.cfg on this machine describes. */
export function localMember(file: string, { replica }: ServerConfig): StoppedMember {
  const useDynamicFile = (version: number): void =>
    moveMembersToDynamicFile(file, `${resolve(file)}.dynamic.${version.toString(16)}`, []);
  const ports = { disk: new NodeDisk(), clock: new NodeClock(), random: new NodeRandom() };
  return new StoppedMember({ ...ports, useDynamicFile }, replica);
}

/** Runs an action while no Meerkat server and no other restore can use the member's files. */
export async function withLock(
  { config }: StoppedMember,
  action: () => Promise<void>,
): Promise<void> {
  const owner = statSync(config.dataDir, { throwIfNoEntry: false })?.uid ?? 0;
  if (process.geteuid?.() === 0 && owner !== 0) {
    throw new ArchiveError(
      `Cannot restore as root: ${config.dataDir} belongs to user ${owner}, and the server could not ` +
        `read the new files. Run the command with sudo -u '#${owner}'.`,
    );
  }
  const locks = await lockDataDirectories(config, {});
  try {
    await action();
  } finally {
    for (const lock of locks) lock.release();
  }
}
