/*
 * Lets a release write a small example of each format that it has, for
 * tests/process/promises/stored-data.test.ts. Its own server, commands and client write the files,
 * and report the expected content.
 *
 *     node tests/dist/capture/capture-release.js <built checkout> <version>
 */
import { cpSync, existsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { storedDataPath } from '../support/releases.ts';
import { type Expected, runIn, saveFiles, workFolder } from '../support/stored-data.ts';
import * as histories from './release/histories.ts';
import * as operations from './release/operations.ts';
import * as records from './release/records.ts';
import { loadRelease, type Release } from './release/release.ts';
import * as servers from './release/servers.ts';

type Writer = (release: Release, folder: string) => Promise<Expected>;

/**
 * The name of each folder, a command of the first release that has this example, and the writer.
 */
const formats: readonly (readonly [string, string, Writer])[] = [
  ['data-plain', 'server', (release, folder) => servers.standalone(release, folder, '')],
  ['data-gzip', 'server', (release, folder) => servers.standalone(release, folder, 'gz')],
  ['data-snappy', 'server', (release, folder) => servers.standalone(release, folder, 'snappy')],
  ['member', 'server', servers.member],
  ['config-fallback', 'server', servers.configFallback],
  ['foreign-voters', 'restore', servers.foreignVoters],
  ['init', 'init', servers.init],
  ['backup-plain', 'backup', (release, folder) => operations.backup(release, folder, false)],
  ['backup-encrypted', 'backup', (release, folder) => operations.backup(release, folder, true)],
  ['history', 'history', operations.history],
  ['export', 'restore', operations.exportFile],
  ['plans', 'undo', operations.plans],
  ['clone', 'restore', operations.clone],
  ['fork', 'set-up', histories.fork],
  ['decisions', 'set-up', histories.decisions],
  ['adoption', 'set-up', histories.adoption],
  ['set-up', 'set-up', servers.setUp],
  ['drills', 'set-up', operations.drills],
  ['keeper-writes', 'set-up', operations.keeperWrites],
  ['audit', 'set-up', operations.audit],
  ['record', 'rules', records.record],
  ['adopted-folder', 'rules', records.adoptedFolder],
  ['restore-claim', 'rules', operations.restoreClaim],
  ['service-account', 'adopt', records.serviceAccount],
];

const [checkout, name] = process.argv.slice(2);
if (checkout === undefined || name === undefined) {
  throw new Error('Usage: capture-release.js <built checkout> <version>');
}
const target = join(storedDataPath, name);
if (existsSync(target)) throw new Error(`Cannot capture ${name}: ${target} exists`);
const release = await loadRelease(resolve(checkout));
const help = await runIn(workFolder(), release.command, '--help');
const all = workFolder();
for (const [format, command, write] of formats) {
  if (!help.includes(`\n  ${command} `)) continue;
  const folder = workFolder();
  const expected = await write(release, folder);
  writeFileSync(join(folder, 'expected.json'), withLinesForItems(expected));
  saveFiles(folder, join(all, format));
  console.log(format);
}
cpSync(all, target, { recursive: true });

/** JSON with a line for each znode, session and line of output. */
function withLinesForItems(expected: Expected): string {
  return `${JSON.stringify(expected).replace(/(?<=[[,])\{"(?=path"|zxid"|id")/g, '\n$&')}\n`;
}
