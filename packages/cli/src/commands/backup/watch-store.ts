import { setTimeout as delay } from 'node:timers/promises';
import { Repository } from '@meerkat/archive';
import { openStore } from '@meerkat/archive/node';
import { errorText } from '@meerkat/protocol';
import type { ArchiverJob } from '@meerkat/server/members';
import { archiverLimits } from '../../base/limits.ts';
import { hasRepository, openCodec } from '../../past/open-repository.ts';
import type { ServerChannel } from './server-channel.ts';

/**
 * Tells a server that has only its first data whether the store has a backup, until that is known.
 */
export async function watchStore(job: ArchiverJob, server: ServerChannel): Promise<void> {
  for (;;) {
    const answer = await hasBackup(job).catch(errorText);
    server.tellOfStore(answer);
    if (typeof answer === 'boolean') return;
    await delay(archiverLimits.storeCheckPauseMs);
  }
}

async function hasBackup({ store: address, keyFile }: ArchiverJob): Promise<boolean> {
  const store = await openStore(address);
  if (!(await hasRepository(store))) return false;
  for (const line of await (await Repository.open(store, openCodec(keyFile))).lines()) {
    if (await line.hasBegun()) return true;
  }
  return false;
}
