import assert from 'node:assert/strict';
import { join } from 'node:path';
import { NoNodeError } from '@meerkat/client';
import { backup } from '../archive/backup-commands.ts';
import { type Servers, withClient } from '../clients.ts';
import type { Ensemble } from '../ensemble.ts';
import { runMeerkatOk } from '../meerkat.ts';
import { temporaryDirectory } from '../paths.ts';
import { until } from '../until.ts';
import { applicationPatienceMs } from './programs.ts';

/** The session of each child of a znode, such as the registrations of brokers. */
export function ownersOf(ensemble: Servers, path: string): Promise<Map<string, unknown>> {
  return withClient(ensemble, async (zk) => {
    await zk.sync(path);
    const owners = new Map<string, unknown>();
    for (const name of await zk.getChildren(path)) {
      owners.set(name, (await zk.exists(`${path}/${name}`))?.ephemeralOwner);
    }
    return owners;
  });
}

/** Waits until a znode has this number of children. */
export async function untilChildren(ensemble: Servers, path: string, count: number): Promise<void> {
  await withClient(ensemble, (zk) =>
    until(
      `${path} has ${count} children`,
      async () => (await zk.exists(path))?.numChildren === count,
      {
        deadlineMs: applicationPatienceMs,
      },
    ),
  );
}

/** Waits until `pick` finds something in the text of a znode, and returns that. */
export function untilValue<T>(
  ensemble: Servers,
  path: string,
  pick: (text: string) => T | false | undefined,
): Promise<T> {
  return withClient(ensemble, (zk) => {
    const read = async (): Promise<T | false | undefined> => {
      try {
        return pick(Buffer.from((await zk.getData(path)).data ?? []).toString());
      } catch (error) {
        if (error instanceof NoNodeError) return false;
        throw error;
      }
    };
    return until(`${path} has the expected value`, read, { deadlineMs: applicationPatienceMs });
  });
}

/**
 * Takes a backup, deletes a subtree and restores it, with the commands of docs/guides/recovery.md.
 *
 * @param whileGone is called before the restore
 */
export async function deleteAndRestore(
  ensemble: Ensemble,
  path: string,
  whileGone: () => Promise<void>,
): Promise<void> {
  const folder = temporaryDirectory('backup');
  const [store, server] = [join(folder, 'store'), ['--server', ensemble.connectString]];
  const { configPath } = await ensemble.leader();
  await backup(['now', configPath, '--store', store]);
  await runMeerkatOk(['shell', ...server, 'deleteall', path]);
  await withClient(ensemble, async (zk) => {
    await zk.sync(path);
    assert.equal(await zk.exists(path), null);
  });
  await whileGone();
  // An archiver would have stored the deletion by itself.
  await backup(['now', configPath, '--store', store]);
  const history = await runMeerkatOk([
    'history',
    '-r',
    path,
    '--only',
    'delete',
    '--source',
    store,
  ]);
  const [zxid = ''] = /0x[0-9a-f]+/.exec(history.stdout) ?? [];
  const restore = ['undo', 'subtree', path, '--before', zxid, '--source', store, ...server];
  await runMeerkatOk([...restore, '--journal', join(folder, 'journal'), '--apply']);
}
