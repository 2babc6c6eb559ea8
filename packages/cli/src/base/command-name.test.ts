import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { findCommandName } from './command-name.ts';

const top = mkdtempSync(join(tmpdir(), 'meerkat-command-name-'));
after(() => rmSync(top, { recursive: true }));

/** Creates a file, or a link to `target`. */
function create(path: string, target?: string): string {
  const file = join(top, path);
  mkdirSync(dirname(file), { recursive: true });
  if (target === undefined) writeFileSync(file, '');
  else symlinkSync(target, file);
  return file;
}

/** Installs the command in a project as npm does, and returns its link. */
function install(project: string, manifest: object = {}): string {
  const script = create(`${project}/node_modules/meerkat/dist/meerkat.mjs`);
  writeFileSync(join(top, project, 'package.json'), JSON.stringify(manifest));
  return create(`${project}/node_modules/.bin/meerkat`, script);
}

function nameOf(program: string, folder: string, ...searched: readonly string[]): string {
  const searchPath = searched.map((entry) => join(top, entry)).join(delimiter);
  return findCommandName(program, { folder: join(top, folder), searchPath });
}

test('hints use npx in a clone, and the path of the command outside of it', () => {
  const script = create('clone/packages/cli/bin/meerkat.js');
  const link = create('clone/node_modules/.bin/meerkat', script);
  assert.equal(nameOf(script, 'clone'), 'npx meerkat');
  assert.equal(nameOf(link, 'clone/cluster/clients'), 'npx meerkat');
  assert.equal(nameOf(script, 'elsewhere', 'clone/node_modules/.bin'), link);
});

test('hints do not use npx in a project that has another installation', () => {
  install('other');
  const link = install("Ann's project");
  assert.equal(nameOf(link, 'other'), `'${top}/Ann'\\''s project/node_modules/.bin/meerkat'`);
});

test('hints name a global installation without npx, if the shell finds it first', () => {
  const script = create('global/lib/node_modules/meerkat/dist/meerkat.mjs');
  const link = create('global/bin/meerkat', script);
  create('older/meerkat');
  assert.equal(nameOf(link, 'home', 'empty', 'global/bin', 'older'), 'meerkat');
  assert.equal(nameOf(link, 'home', 'older', 'global/bin'), link);
  assert.equal(nameOf(script, 'home'), `node ${script}`);
});

test('hints name an executable by its path until it is installed', () => {
  const executable = create('download/meerkat');
  assert.equal(nameOf(executable, 'home'), executable);
  assert.equal(nameOf(executable, 'home', 'download'), 'meerkat');
});

test('hints repeat the address that npx was given, unless it has a secret', () => {
  const cached = (name: string, source: string) => install(name, { _npx: { packages: [source] } });
  const tagged = cached('tagged', 'git+ssh://git@example.org/meerkat.git#v1');
  assert.equal(
    nameOf(tagged, 'home', 'tagged/node_modules/.bin'),
    "npx 'git+ssh://git@example.org/meerkat.git#v1'",
  );
  const secret = cached('secret', 'git+https://token@example.org/meerkat.git');
  assert.equal(nameOf(secret, 'home'), secret);
});

test('the log of a service names a global installation, whatever its PATH and its script', () => {
  const folder = 'opt/lib/node_modules/meerkat';
  const link = create('opt/bin/meerkat', create(`${folder}/packages/cli/bin/meerkat.js`));
  const built = create(`${folder}/.build/package/node_modules/@meerkat/cli/bin/meerkat.js`);
  const service = { folder: top, searchPath: '', isService: true };
  for (const started of [link, built]) assert.equal(findCommandName(started, service), 'meerkat');
  assert.equal(nameOf(built, 'home', 'opt/bin'), 'meerkat');
  const unpacked = create('unpacked/meerkat');
  assert.equal(findCommandName(unpacked, service), unpacked);
});
