import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { filesIn, temporaryDirectory } from '../../support/paths.ts';
import { doors, hidden, openVault } from '../../support/security/access/doors.ts';
import {
  type Site,
  sessionSecretOf,
  startAdopted,
  startInit,
  startPlain,
  type Who,
} from '../../support/security/access/sites.ts';
import { until } from '../../support/until.ts';

/*
 * The table of docs/reference/security.md: who gets through which door to the private znodes of an
 * owner. Each caller that a cell does not name must fail.
 */

const sites = { init: startInit, adopted: startAdopted, plain: startPlain };

/** Those that an ACL admits. A site need not have each of them. */
const entitled: Who[] = ['owner', 'service', 'superuser'];
const superusers: Who[] = ['service', 'superuser'];
const everywhere = (who: Who[]) => ({ init: who, adopted: who, plain: who });
/** Those that an open ACL admits. For a deletion, ZooKeeper asks only that of the parent. */
const asInZooKeeper: Who[] = ['anonymous', 'user', ...entitled];
/** Without TLS or SASL, members bring no secret. */
const all: Who[] = [...asInZooKeeper, 'confined user', 'removed user'];

const table: Record<keyof typeof doors, Record<keyof typeof sites, Who[]>> = {
  'reads on the client port': everywhere(entitled),
  'writes on the client port': everywhere(entitled),
  'deletion of a private child of /': { ...everywhere(asInZooKeeper), init: entitled },
  "the quota of the owner's subtree": { ...everywhere(asInZooKeeper), init: superusers },
  'a recursive watch': everywhere(entitled),
  'the replay of events': everywhere(entitled),
  'the replay of events from before the session': everywhere([]),
  "the owner's session, with its computed password": everywhere([]),
  "closing another's session over HTTP": everywhere(superusers),
  // A word has no sign-in but the certificate.
  'four-letter words': { ...everywhere([]), init: entitled },
  'admin commands': everywhere(entitled),
  'the snapshot of the admin server': everywhere(superusers),
  'the HTTP API and the console': everywhere(entitled),
  'writes over HTTP': everywhere(entitled),
  'the preview of an undo': everywhere(superusers),
  'the stream of events': everywhere(entitled),
  'metrics and probes': everywhere([]),
  'the port between members': { ...everywhere(all), init: ['service'] },
};

for (const [name, start] of Object.entries(sites)) {
  test(`each door of the ensemble "${name}" lets through whom the table names`, async (t) => {
    const site = await start(t);
    const vault = await openVault(site);
    t.after(() => vault.owner.connection.destroy());
    const callers = Object.entries(site.callers);
    for (const [door, attempt] of Object.entries(doors)) {
      await t.test(door, async () => {
        const passed: string[] = [];
        for (const [who, caller] of callers) if (await attempt(vault, caller)) passed.push(who);
        const cell: string[] = table[door as keyof typeof doors][name as keyof typeof sites];
        assert.deepEqual(
          passed,
          callers.map(([who]) => who).filter((who) => cell.includes(who)),
        );
      });
    }
    await t.test('logs have no value, password or secret', () => assertQuietLogs(site));
    await t.test('files and backups are closed to other accounts', () => assertClosedFiles(site));
  });
}

async function assertQuietLogs(site: Site): Promise<void> {
  const folder = join(site.dataDirectory, 'audit');
  const read = () => readdirSync(folder).map((file) => readFileSync(join(folder, file), 'utf8'));
  await until('the audit log has the writes', () => read().join().includes('hidden-name-old'));
  assert.doesNotMatch(site.output(), hidden);
  for (const text of [site.output(), ...read()]) {
    assert.doesNotMatch(text, /hidden-(value|password)|super:s3|PRIVATE KEY/);
    assert.ok(!text.includes(sessionSecretOf(site.dataDirectory)));
  }
}

async function assertClosedFiles(site: Site): Promise<void> {
  const store = join(temporaryDirectory('access'), 'store');
  const cwd = dirname(site.configPath);
  await runMeerkatOk(['backup', 'init', site.configPath, '--store', store], { cwd });
  await runMeerkatOk(['backup', 'now', site.configPath], { cwd });
  for (const folder of [site.dataDirectory, store]) {
    // These have only an id, or nothing.
    const files = filesIn(folder).filter(
      (file) => !/^(myid|backup\.id|meerkat\.lock\..*)$/.test(file),
    );
    assert.ok(
      files.some((file) => file.includes('snapshot.')),
      files.join(),
    );
    assert.deepEqual(
      files.filter((file) => (statSync(join(folder, file)).mode & 0o077) !== 0),
      [],
    );
  }
  assert.deepEqual(
    filesIn(store).filter((file) =>
      readFileSync(join(store, file), 'utf8').includes(sessionSecretOf(site.dataDirectory)),
    ),
    [],
  );
}
