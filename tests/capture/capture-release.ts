/*
 * Lets a release write a small example of each format, for
 * tests/process/promises/stored-data.test.ts. Its own server, commands and client write the files,
 * and report the expected content.
 *
 *     node tests/capture/capture-release.ts <installed checkout> <version>
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Expected, saveFiles, workFolder } from '../support/stored-data.ts';
import { archivePathOf, packRelease } from '../support/stored-releases.ts';
import * as histories from './release/histories.ts';
import * as operations from './release/operations.ts';
import * as records from './release/records.ts';
import { loadRelease, type Release } from './release/release.ts';
import * as servers from './release/servers.ts';

type Writer = (release: Release, folder: string) => Promise<Expected>;

/** The writer of each folder. */
const writers: Readonly<Record<string, Writer>> = {
  'data-plain': (release, folder) => servers.standalone(release, folder, ''),
  'data-gzip': (release, folder) => servers.standalone(release, folder, 'gz'),
  'data-snappy': (release, folder) => servers.standalone(release, folder, 'snappy'),
  member: servers.member,
  'config-fallback': servers.configFallback,
  'foreign-voters': servers.foreignVoters,
  init: servers.init,
  'backup-plain': (release, folder) => operations.backup(release, folder, false),
  'backup-encrypted': (release, folder) => operations.backup(release, folder, true),
  history: operations.history,
  export: operations.exportFile,
  plans: operations.plans,
  clone: operations.clone,
  fork: histories.fork,
  decisions: histories.decisions,
  'automatic-decision': histories.automaticDecision,
  adoption: histories.adoption,
  'set-up': servers.setUp,
  drills: operations.drills,
  'keeper-writes': operations.keeperWrites,
  audit: operations.audit,
  record: records.record,
  'adopted-folder': records.adoptedFolder,
  'restore-claim': operations.restoreClaim,
  'service-account': records.serviceAccount,
  chain: servers.chain,
  journal: operations.journal,
  'supervised-store': operations.supervisedStore,
};

const [checkout, name] = process.argv.slice(2);
if (checkout === undefined || name === undefined) {
  throw new Error('Usage: capture-release.js <installed checkout> <version>');
}
const target = archivePathOf(name);
if (existsSync(target)) throw new Error(`Cannot capture ${name}: ${target} exists`);
const release = await loadRelease(resolve(checkout));
const all = workFolder();
for (const [format, write] of Object.entries(writers)) {
  const folder = workFolder();
  const expected = await write(release, folder);
  writeFileSync(join(folder, 'expected.json'), withLinesForItems(expected));
  saveFiles(folder, join(all, format));
  console.log(format);
}
packRelease(all, name);

/** JSON with a line for each znode, session and line of output. */
function withLinesForItems(expected: Expected): string {
  return `${JSON.stringify(expected).replace(/(?<=[[,])\{"(?=path"|zxid"|id")/g, '\n$&')}\n`;
}
