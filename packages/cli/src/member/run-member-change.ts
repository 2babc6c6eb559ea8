import { lookup } from 'node:dns/promises';
import { DataDirectoryLock, DirectoryLockedError } from '@meerkat/server';
import { printLine, runOperation } from '../base/run-operation.ts';
import { InitFolder } from '../init/init-folder.ts';
import { type ChangeOptions, MemberChange } from './member-change.ts';
import { runningEnsemble } from './running-ensemble.ts';

/** Runs a command of `meerkat member` on the ensemble of a folder. */
export function runMemberChange(
  path: string,
  options: ChangeOptions,
  action: (change: MemberChange) => Promise<void>,
): Promise<void> {
  return runOperation({}, async () => {
    const folder = new InitFolder(path);
    if (!folder.hasManifest) {
      throw new Error(
        `Cannot change the members: ${path} is no folder of meerkat init. Name that with --folder. If there is none, run meerkat init --adopt with the zoo.cfg of a member`,
      );
    }
    const ensemble = runningEnsemble(folder, printLine);
    const lock = await DataDirectoryLock.acquire(path).catch((error: unknown) => {
      if (!(error instanceof DirectoryLockedError)) throw error;
      throw new Error(
        `Cannot change the members: another meerkat member uses ${path}. Make one change at a time`,
      );
    });
    try {
      await action(new MemberChange({ ...options, folder, ensemble, resolve, print: printLine }));
    } finally {
      lock.release();
    }
  });
}

async function resolve(host: string): Promise<string[]> {
  return (await lookup(host, { all: true })).map(({ address }) => address);
}
