import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  backupKeys,
  objectsOf,
  untilBackup,
  watchedServer,
} from '../../../support/archive/supervised-backup.ts';
import { openPage, see } from '../../../support/browser.ts';
import { runMeerkat } from '../../../support/meerkat.ts';
import { temporaryDirectory } from '../../../support/paths.ts';
import { peerTest } from '../../../support/peers.ts';

peerTest('the overview has the age of the backup and its last drill', ['chromium'], async (t) => {
  const store = temporaryDirectory('store');
  const { url } = await watchedServer(t, { config: backupKeys(store) });
  await untilBackup(url, ({ drill }) => drill === 'passed');
  const page = await openPage(t, `${url}/ui/`);
  await see(page.locator('.notice.ok'), /The backup is .* old\. Its last restore test passed/);

  const snapshot = objectsOf(store).find((name) => /snapshot\..*gz$/.test(name));
  writeFileSync(join(store, snapshot ?? ''), 'damaged');
  assert.equal((await runMeerkat(['backup', 'drill', '--store', store])).code, 1);
  await see(page.locator('.notice.critical'), /Its last restore test failed .* ago\. .*snapshot/);
  await see(page.locator('.ensemble.critical h1'), /The backup's restore test has failed/);
});
