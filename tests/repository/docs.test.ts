import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { test } from 'node:test';
import { repositoryRoot } from '../support/paths.ts';

/* Checks links, file names and the completeness of lists in the documents. */

const packages = readdirSync(join(repositoryRoot, 'packages'));

/** The folders whose messages and comments name pages. */
const linkingFolders = ['packages', 'tools', 'deploy', 'conf', 'bench', 'examples', '.github'];

test('relative links in documents point to existing files and headings', () => {
  const broken: string[] = [];
  for (const file of documents()) {
    for (const target of linksIn(file)) {
      const link = target.startsWith('#') ? basename(file) + target : target;
      if (!leadsSomewhere(dirname(file), link)) broken.push(`${repositoryPath(file)}: ${target}`);
    }
  }
  assert.deepEqual(broken, []);
});

test('files named in documents exist', () => {
  const missing: string[] = [];
  for (const file of documents()) {
    for (const path of pathsIn(file)) {
      if (!existsSync(join(repositoryRoot, path))) missing.push(`${repositoryPath(file)}: ${path}`);
    }
  }
  assert.deepEqual(missing, []);
});

test('every class and method that ARCHITECTURE.md names exists', () => {
  const page = textOf(join(repositoryRoot, 'ARCHITECTURE.md'));
  const sources = packages.flatMap((name) => sourcesIn(join(repositoryRoot, 'packages', name)));
  const names = [...page.matchAll(/`([A-Z][a-z]\w+)(?:\.(\w+))?`/g)];
  assert.ok(names.length > 20);
  const missing = names.filter(([name, type = '', member = '']) => {
    if (builtIns.has(name)) return false;
    const declaration = new RegExp(`\\b(class|interface|const) ${type}\\b`);
    const declared = sources.filter((source) => declaration.test(source));
    const method = new RegExp(`^  (async |get )?${member}\\(`, 'm');
    return !declared.some((source) => member === '' || method.test(source));
  });
  assert.deepEqual(
    missing.map(([name]) => name),
    [],
  );
});

test('links from sources, tools and deploy files lead to existing pages and headings', () => {
  const links = filesBelow(...linkingFolders)
    .filter((file) => !file.endsWith('.md'))
    .flatMap((file) => pageLinksIn(file).map((target) => ({ file, target })));
  assert.ok(links.length > 20);
  const broken = links.filter(({ target }) => !leadsSomewhere(repositoryRoot, target));
  assert.deepEqual(
    broken.map(({ file, target }) => `${repositoryPath(file)}: ${target}`),
    [],
  );
});

test('docs/README.md lists every page', () => {
  const index = join(repositoryRoot, 'docs/README.md');
  const listed = linksIn(index).map((target) => join(dirname(index), target.replace(/#.*/, '')));
  const missing = pages().filter((page) => !listed.includes(page));
  assert.deepEqual(missing.map(repositoryPath), []);
});

test('the guide for monitoring has all exit codes of the server', () => {
  const rows = sourceOf('docs/guides/monitoring.md').match(/(?<=^\| )[\d, ]+(?= \|)/gm) ?? [];
  const codes = sourceOf('packages/server/src/exit-codes.ts').match(/(?<=^ {2}\w+: )\d+(?=,$)/gm);
  assert.ok(codes !== null && codes.length > 5);
  assert.deepEqual(rows.join(', ').split(', '), codes);
});

test('the comment of StorageErrorKind describes each kind', () => {
  const source = sourceOf('packages/engine/src/storage/files/storage-error.ts');
  const kinds = /type StorageErrorKind =([^;]+);/.exec(source)?.[1]?.match(/\w+(?=')/g) ?? [];
  assert.ok(kinds.length > 5);
  assert.deepEqual(source.match(/(?<=^ \* \| `)\w+(?=` \| \S)/gm), kinds);
});

test('each alert has its own runbook', () => {
  const [, ...rules] = sourceOf('deploy/monitoring/alerts.yaml').split('- alert: ');
  assert.ok(rules.length > 20);
  const runbooks = rules.map((rule) => {
    const [, runbook] = /^ {10}runbook: >-\n((?: {12}\S.*\n)+)/m.exec(rule) ?? [];
    assert.ok(runbook, `${rule.split('\n')[0]} has no runbook`);
    return runbook;
  });
  assert.equal(new Set(runbooks).size, rules.length);
});

test('only the upgrade notes name earlier releases of Meerkat', () => {
  const naming = pages().filter((page) => /(?<![\d.])0\.[1-8]\.0\b/.test(textOf(page)));
  assert.deepEqual(naming.map(repositoryPath), ['docs/reference/upgrading.md']);
});

test('no guide names a script that only a clone has', () => {
  const naming = filesBelow('docs/guides').filter((page) =>
    /npm (run|test)/.test(readFileSync(page, 'utf8')),
  );
  assert.deepEqual(naming.map(repositoryPath), []);
});

/** Names of the language in ARCHITECTURE.md. */
const builtIns = new Set(['`Date`', '`Math.random`']);

/** The texts of all source files of a package that are no tests. */
function sourcesIn(folder: string): string[] {
  return readdirSync(join(folder, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts') && !name.endsWith('.test.ts'))
    .map((name) => readFileSync(join(folder, 'src', name), 'utf8'));
}

/** All Markdown files of this repository. */
function documents(): string[] {
  return filesBelow('.').filter((file) => file.endsWith('.md'));
}

/** The pages of the manual. */
function pages(): string[] {
  return filesBelow('docs/guides', 'docs/reference', 'docs/internals').filter((file) =>
    file.endsWith('.md'),
  );
}

/** The files in folders of this repository, without installed, built and recorded ones. */
function filesBelow(...folders: string[]): string[] {
  return folders.flatMap((folder) =>
    readdirSync(join(repositoryRoot, folder), { withFileTypes: true }).flatMap((entry) => {
      if (entry.isFile()) return [join(repositoryRoot, folder, entry.name)];
      const isOwn = entry.isDirectory() && !isForeign(entry.name);
      return isOwn ? filesBelow(join(folder, entry.name)) : [];
    }),
  );
}

function isForeign(folder: string): boolean {
  return folder.startsWith('.') || ['node_modules', 'dist', 'testdata', 'data'].includes(folder);
}

function linksIn(file: string): string[] {
  const prose = textOf(file).replace(/`[^`\n]+`/g, 'code');
  const links = [...prose.matchAll(/\]\(([^()\s]+)\)/g)].map(([, target]) => target ?? '');
  return links.filter((target) => !/^[a-z]+:/.test(target));
}

/** The pages that a file names by their path from the root, with their anchors. */
function pageLinksIn(file: string): string[] {
  return readFileSync(file, 'utf8').match(/\bdocs\/[\w/.-]+\.md(#[\w-]+)?/g) ?? [];
}

/** Whether the file of a link exists, and has the heading if the link names one. */
function leadsSomewhere(folder: string, link: string): boolean {
  const [path = '', heading] = link.split('#');
  const linked = join(folder, decodeURIComponent(path));
  return existsSync(linked) && (heading === undefined || headingsOf(linked).has(heading));
}

/**
 * Files and folders in code spans, relative to the root of the repository. `engine/replica.ts` is
 * short for `packages/engine/src/replica.ts`. Java files are those of ZooKeeper.
 */
function pathsIn(file: string): string[] {
  const paths: string[] = [];
  for (const [, span] of textOf(file).matchAll(/`([\w.-]+(?:\/[\w.-]+)*\/?)`/g)) {
    const path = span ?? '';
    const [top = '', ...rest] = path.split('/');
    const isFile = /\.(ts|mts|cts|mjs|cjs|js|json|md|py|c|java)$/.test(path);
    if (rest.length === 0 || !(isFile || path.endsWith('/'))) continue;
    if (packages.includes(top)) paths.push(join('packages', top, 'src', ...rest));
    else if (isFolderHere(top)) paths.push(path);
  }
  return paths;
}

function isFolderHere(name: string): boolean {
  const path = join(repositoryRoot, name);
  return existsSync(path) && statSync(path).isDirectory();
}

/** The text without code blocks. */
function textOf(file: string): string {
  return readFileSync(file, 'utf8').replaceAll(/^```[\s\S]*?^```/gm, '');
}

/** The anchors of headings, as generated by common repository hosts. */
function headingsOf(file: string): Set<string> {
  const headings = [...textOf(file).matchAll(/^#+ (.+)$/gm)].map(([, heading]) => heading ?? '');
  return new Set(
    headings.map((heading) => {
      const plain = heading
        .trim()
        .toLowerCase()
        .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '');
      return plain.replaceAll(' ', '-');
    }),
  );
}

function sourceOf(path: string): string {
  return readFileSync(join(repositoryRoot, path), 'utf8');
}

function repositoryPath(file: string): string {
  return relative(repositoryRoot, file);
}
