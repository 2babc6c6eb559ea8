import assert from 'node:assert/strict';
import { execSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { repositoryRoot, temporaryDirectory } from '../support/paths.ts';

/* Runs `npm run release` in new repositories that have the manifests of this one. */

const fixed = '### Fixed\n\n- A fault.';
const chart = 'deploy/helm/meerkat/Chart.yaml';
const playground = 'packages/playground/src/page/base/version.ts';

class Repository {
  readonly #cwd = temporaryDirectory('release');
  /** Without the user's settings of git. */
  readonly #options = {
    cwd: this.#cwd,
    env: { PATH: process.env.PATH, HOME: temporaryDirectory('home') },
    encoding: 'utf8',
  } as const;

  constructor(changelog: string) {
    const files = `package*.json packages/*/package.json deploy ${playground}`;
    execSync(`tar -c --exclude=node_modules tools ${files} | tar -x -C '${this.#cwd}'`, {
      cwd: repositoryRoot,
    });
    writeFileSync(join(this.#cwd, 'CHANGELOG.md'), changelog);
    this.shell(`sed -i.bak s/example.org/meerkat.test/g package.json deploy/debian/control-files/control &&
      git init -b main && git config user.name Test && git config user.email test@meerkat.test &&
      git add . && git commit -m first`);
  }

  shell(line: string): string {
    return execSync(line, this.#options);
  }

  release(...args: string[]) {
    return spawnSync(process.execPath, ['tools/release/release.mjs', ...args], this.#options);
  }

  /** Returns the message of a release that has to fail without changing anything. */
  refusal(...args: string[]): string {
    const state = 'git show-ref && git diff';
    const before = this.shell(state);
    const { status, stdout, stderr } = this.release(...args);
    assert.deepEqual([status, stdout, this.shell(state)], [1, '', before]);
    return stderr;
  }
}

test('a release sets all versions, dates its notes, and is committed and tagged', () => {
  const repository = new Repository(changelogAfter('70.1.2', fixed));
  assert.match(repository.release('70.1.3').stdout, /git push --atomic origin main v70.1.3/);
  assert.equal(repository.shell('git describe --dirty'), 'v70.1.3\n');
  assert.match(
    repository.shell('cat CHANGELOG.md'),
    /Unreleased\]\n\n## \[70.1.3\] - 2.{9}\n\n###/,
  );
  const manifests = `package.json packages/*/package.json ${chart} ${playground}`;
  const lines = repository.shell(`grep -hiE 'version|"@meerkat/' ${manifests} | grep -v kube`);
  assert.deepEqual(new Set(lines.match(/\d+\.\d+\.\d+/g)), new Set(['70.1.3']));
  assert.match(
    repository.shell('npm ls --package-lock-only --no-update-notifier'),
    /client@70.1.3/,
  );
  assert.equal(repository.release('--check', 'v70.1.3').stdout, `${fixed}\n`);

  assert.match(repository.refusal('--check', 'v70.1.4'), /does not begin with v70.1.4/);
  repository.shell(`git checkout -q HEAD~ -- ${chart}`);
  assert.match(repository.refusal('--check', 'v70.1.3'), /Chart.yaml has another version/);
});

test('a refusal lists everything that is missing', () => {
  const repository = new Repository(changelogAfter('1.0.0', '### News\n\n## 1.0.1'));
  repository.shell(
    'git switch -qc a; git tag v1.0.1; echo example.org >>deploy/debian/control-files/control',
  );
  const message = repository.refusal('1.0.1');
  for (const problem of [
    /not main/,
    /not committed/,
    /tag v1.0.1 exists/,
    /"### News", expected/,
    /"## 1.0.1", expected/,
    /lists no changes/,
    /control has the placeholder/,
  ]) {
    assert.match(message, problem);
  }
  assert.match(repository.refusal('1.02.0'), /expected three numbers/);
});

test('the kinds of changes decide which versions may follow', () => {
  for (const [previous, notes, allowed] of [
    ['1.9.3', fixed, '1.9.4 or 1.10.0 or 2.0.0'],
    ['1.9.3', '### Added\n- A key.', '1.10.0 or 2.0.0'],
    ['1.9.3', '### Fixed\n- **Breaking:** A default.', '2.0.0'],
    ['1.9.3', '### Removed\n- A key.', '2.0.0'],
    ['0.9.3', '### Removed\n- A key.', '0.10.0 or 1.0.0'],
    ['0.9.3', '### Fixed\n- **Breaking:** A default.', '0.10.0 or 1.0.0'],
  ] as const) {
    const message = new Repository(changelogAfter(previous, notes)).refusal(previous);
    assert.equal(/ need (.+): /.exec(message)?.[1], allowed);
  }
});

test('the changelog of this repository has the format that a release needs', () => {
  const repository = new Repository(readFileSync(join(repositoryRoot, 'CHANGELOG.md'), 'utf8'));
  repository.shell('git tag v1.0.0');
  const message = repository.refusal('1.0.0');
  assert.match(message, /tag v1.0.0 exists/);
  assert.doesNotMatch(message, /CHANGELOG.md has/);
});

function changelogAfter(previous: string, notes: string): string {
  return `# Changelog\n\n## [Unreleased]\n\n${notes}\n\n## [${previous}] - 2026-01-01\n\n- Old.\n`;
}
