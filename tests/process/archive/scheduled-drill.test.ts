import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupKeys, untilBackup, watchedServer } from '../../support/archive/supervised-backup.ts';
import { temporaryDirectory } from '../../support/paths.ts';

/* The server runs its restore test as a command. Without digests, that has a further option. */

for (const digests of ['true', 'false']) {
  test(`a server with digest.enabled=${digests} passes its own restore test`, async (t) => {
    const config = { ...backupKeys(temporaryDirectory('store')), 'digest.enabled': digests };
    const { server, url } = await watchedServer(t, { config });
    const backup = await untilBackup(url, ({ drill }) => drill === 'passed' || drill === 'failed');
    assert.equal(backup.drill, 'passed', server.log);
  });
}
