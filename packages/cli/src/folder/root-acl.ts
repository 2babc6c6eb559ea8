import { cp, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { chainFile, historyIdFile, sessionSecretFile } from '@meerkat/engine';
import { readConfigurationFile, silentLog, startServer } from '@meerkat/server';
import { escapeValue } from '@meerkat/server/offline';
import { type InitFolder, writePrivateFile } from './init-folder.ts';
import { type Manifest, superuser } from './manifest.ts';
import { initialise } from './user-access.ts';
import { withSession } from './with-session.ts';

/**
 * Writes a database in which only the users can access `/`, so that the ensemble is never open.
 *
 * A temporary standalone server writes it. The ACLs are therefore ordinary transactions, which a
 * member with an empty disk receives from its leader. It would not receive a changed `snapshot.0`.
 */
export async function writeFirstDatabase(
  folder: InitFolder,
  manifest: Manifest,
  dataDirectories: readonly string[],
): Promise<void> {
  const scratch = await mkdtemp(join(folder.path, 'database-'));
  try {
    const file = join(scratch, 'zoo.cfg');
    await writePrivateFile(
      file,
      standaloneSettings(scratch, folder.member(manifest.members[0]?.id ?? 1)),
    );
    const server = await startServer(readConfigurationFile(file).config, silentLog);
    try {
      await withSession(`127.0.0.1:${server.securePort}`, folder.connectOptions(), (zk) =>
        initialise(zk, manifest, []),
      );
    } finally {
      await server.close();
    }
    // The copies are kept for years. With an id, each of them could pass for the ensemble's data.
    for (const name of [historyIdFile, chainFile, sessionSecretFile])
      await rm(join(scratch, 'version-2', name));
    for (const directory of dataDirectories) {
      await mkdir(directory, { recursive: true, mode: 0o700 });
      await cp(join(scratch, 'version-2'), join(directory, 'version-2'), { recursive: true });
    }
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

/** With TLS, because other users of this machine can reach the port. */
function standaloneSettings(dataDirectory: string, storeDirectory: string): string {
  return [
    `dataDir=${escapeValue(dataDirectory)}`,
    'preAllocSize=8',
    'admin.enableServer=false',
    'secureClientPort=0',
    'secureClientPortAddress=127.0.0.1',
    `ssl.keyStore.location=${escapeValue(join(storeDirectory, 'server.pem'))}`,
    `ssl.trustStore.location=${escapeValue(join(storeDirectory, 'clients-ca.pem'))}`,
    'ssl.clientAuth=need',
    `X509AuthenticationProvider.superUser=CN=${superuser}`,
  ].join('\n');
}
