import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import semver from 'semver';
import { repositoryRoot, temporaryDirectory } from '../support/paths.ts';
import { isInHistory } from '../support/releases.ts';

/* Tests that a clone works with other versions of Node and on other systems than the present. */

interface Manifest {
  readonly engines?: { readonly node?: string };
  readonly scripts?: Readonly<Record<string, string>>;
  readonly packages?: Readonly<Record<string, Manifest>>;
}

const supported = read('package.json').engines?.node ?? '';

test('every package names the same versions of Node, from 26 on', () => {
  assert.equal(supported, '>=26.0.0');
  const files = ['packages', 'examples']
    .flatMap((top) =>
      readdirSync(join(repositoryRoot, top)).map((one) => `${top}/${one}/package.json`),
    )
    .filter((file) => existsSync(join(repositoryRoot, file)));
  const ranges = files.map((file) => read(file).engines?.node ?? supported);
  assert.deepEqual([...new Set(ranges)], [supported]);
});

test('no locked dependency excludes a version of Node that the packages name', () => {
  const excluding = Object.entries(read('package-lock.json').packages ?? {})
    .filter(([, { engines }]) => !semver.subset(supported, engines?.node ?? '*'))
    .map(([path, { engines }]) => `${path}: ${engines?.node}`);
  assert.deepEqual(excluding, []);
});

test('npm start refuses each version of Node that the packages do not name', () => {
  const cwd = temporaryDirectory('clone');
  for (const folder of ['start', 'shared']) mkdirSync(join(cwd, folder));
  copyFileSync(join(repositoryRoot, 'tools/start/start.mjs'), join(cwd, 'start/start.mjs'));
  writeFileSync(
    join(cwd, 'shared/set-up.mjs'),
    `export const installWhenNeeded = () => process.exit(0);
     export let root;`,
  );
  for (const version of ['20.19.0', '24.0.0', '25.9.0', '26.0.0', '27.0.0']) {
    const other = `Object.defineProperty(process.versions, "node", { value: "${version}" })`;
    const args = ['--import', `data:text/javascript,${other}`, 'start/start.mjs'];
    const { status, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
    const refusal = `Cannot start Meerkat: Node.js ${version} is too old; install 26 or later\n`;
    assert.deepEqual(
      [status, stderr],
      semver.satisfies(version, supported) ? [0, ''] : [1, refusal],
    );
  }
});

test('cmd.exe reaches the programs of npm start and npm test', () => {
  const { start, test: tests } = read('package.json').scripts ?? {};
  for (const script of [start, tests]) assert.match(script ?? '', /^(exec )?node [\w./-]+$/);
  // cmd.exe looks for a command in the working directory first.
  assert.match(readFileSync(join(repositoryRoot, 'exec.cmd'), 'utf8'), /^@%\*\r?$/m);
});

test('in sh, the server of npm start gets the signals and the arguments', {
  skip: process.platform === 'win32',
}, () => {
  const cwd = temporaryDirectory('clone');
  mkdirSync(join(cwd, 'tools/start'), { recursive: true });
  const program = 'console.log(process.pid, ...process.argv.slice(2))';
  writeFileSync(join(cwd, 'tools/start/start.mjs'), program);
  const script = `${read('package.json').scripts?.start} --quiet`;
  for (const shell of ['sh', 'dash', 'bash', 'zsh']) {
    const { pid, stdout, error } = spawnSync(shell, ['-c', script], { cwd, encoding: 'utf8' });
    if (shell === 'sh' || error === undefined) assert.equal(stdout, `${pid} --quiet\n`, shell);
  }
});

test('a tool that is started through a shell may be in a folder with a space', {
  skip: process.platform === 'win32',
}, () => {
  const cwd = join(temporaryDirectory('clone'), 'Ann (at work)');
  for (const folder of ['tools/shared', 'node_modules/.bin'])
    mkdirSync(join(cwd, folder), { recursive: true });
  for (const file of ['tools/shared/set-up.mjs', 'tools/shared/built-files.mjs'])
    copyFileSync(join(repositoryRoot, file), join(cwd, file));
  writeFileSync(join(cwd, 'node_modules/.bin/tool'), '#!/bin/sh\necho "$2"\n', { mode: 0o755 });
  // Only the module sees Windows, so that Node starts the shell of this machine.
  const program = `const { platform } = process;
    Object.defineProperty(process, 'platform', { value: 'win32' });
    const { runTool } = await import('./tools/shared/set-up.mjs');
    Object.defineProperty(process, 'platform', { value: platform });
    runTool('tool', ['-b', 'a b']);`;
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { cwd });
  assert.equal(String(stdout), 'a b\n');
});

test('Git checks out every text with LF, whatever its own settings are', {
  skip: !isInHistory('HEAD') && 'this is no git clone',
}, () => {
  const others = git('ls-files', '--eol').filter((line) => !/attr\/(-text|.*eol=lf)/.test(line));
  assert.deepEqual(others, []);
});

function read(file: string): Manifest {
  return JSON.parse(readFileSync(join(repositoryRoot, file), 'utf8')) as Manifest;
}

function git(...args: string[]): string[] {
  const { stdout } = spawnSync('git', args, { cwd: repositoryRoot, maxBuffer: Infinity });
  return String(stdout).trim().split('\n');
}
