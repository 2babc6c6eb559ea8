import { lookup } from 'node:dns/promises';
import { DataDirectoryLock, DirectoryLockedError } from '@meerkat/server';
import type { FolderOptions } from '../../folder/folder-options.ts';
import { runOnFolder } from '../../folder/open-folder.ts';
import { memberResults } from '../../folder/results.ts';
import { refuseTrial } from '../../folder/trial.ts';
import { MemberChange } from './member-change.ts';
import { runningEnsemble } from './running-ensemble.ts';

/** The options of the verbs that change the members. */
export interface MemberOptions extends FolderOptions {
  readonly observer?: boolean;
  readonly force?: boolean;
  readonly days?: number;
  /** In seconds. */
  readonly wait?: number;
}

/** Runs a command of `meerkat member` on the ensemble of a folder. */
export function runMemberChange(
  options: MemberOptions,
  action: (members: MemberChange) => Promise<void>,
): Promise<void> {
  const { days = 0, wait = 0 } = options;
  return runOnFolder(options, async (folder, change) => {
    refuseTrial(folder, 'change the members', 'Try this on an ensemble of meerkat set-up');
    const ensemble = runningEnsemble(folder, change);
    const lock = change.isDryRun ? null : await lockOf(folder.path);
    try {
      await action(
        new MemberChange({ days, waitMs: wait * 1000, folder, ensemble, resolve, change }),
      );
    } finally {
      lock?.release();
    }
    return { members: memberResults(folder, (await folder.readManifest()).members) };
  });
}

function lockOf(path: string): Promise<DataDirectoryLock> {
  return DataDirectoryLock.acquire(path).catch((error: unknown) => {
    if (!(error instanceof DirectoryLockedError)) throw error;
    throw new Error(
      `Cannot change the members: another meerkat member uses ${path}. Make one change at a time`,
    );
  });
}

async function resolve(host: string): Promise<string[]> {
  return (await lookup(host, { all: true })).map(({ address }) => address);
}
