import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { test } from 'node:test';
import { repositoryRoot } from './harness/paths.ts';

/* Checks links, file names and the completeness of lists in the documents. */

const packages = readdirSync(join(repositoryRoot, 'packages'));

test('relative links in documents point to existing files and headings', () => {
  const broken: string[] = [];
  for (const file of documents()) {
    for (const target of linksIn(file)) {
      const [path = '', heading] = target.split('#');
      const linked = path === '' ? file : join(dirname(file), decodeURIComponent(path));
      const isThere = existsSync(linked);
      const hasHeading = heading === undefined || (isThere && headingsOf(linked).has(heading));
      if (!isThere || !hasHeading) broken.push(`${nameOf(file)}: ${target}`);
    }
  }
  assert.deepEqual(broken, []);
});

test('files named in documents exist', () => {
  const missing: string[] = [];
  for (const file of documents()) {
    for (const path of pathsIn(file)) {
      if (!existsSync(join(repositoryRoot, path))) missing.push(`${nameOf(file)}: ${path}`);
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

test('documents that use await using say which target it needs', () => {
  const silent = documents().filter((file) => {
    const text = readFileSync(file, 'utf8');
    return /^ *await using /m.test(text) && !/\btarget\b/.test(text);
  });
  assert.deepEqual(silent.map(nameOf), []);
});

test('decision records have a unique number and are listed in docs/README.md', () => {
  const folder = join(repositoryRoot, 'docs/decisions');
  const index = readFileSync(join(repositoryRoot, 'docs/README.md'), 'utf8');
  const names = readdirSync(folder);
  assert.equal(new Set(names.map((name) => name.slice(0, 4))).size, names.length);
  for (const name of names) {
    const heading = `# ${name.slice(0, 4)}: `;
    assert.ok(readFileSync(join(folder, name), 'utf8').startsWith(heading), name);
    assert.ok(index.includes(`decisions/${name}`), `docs/README.md does not list ${name}`);
  }
});

test('docs/troubleshooting.md describes all storage errors and exit codes', () => {
  const page = readFileSync(join(repositoryRoot, 'docs/troubleshooting.md'), 'utf8');
  const errors = sourceOf('packages/engine/src/storage/files/storage-error.ts');
  const kinds = /type StorageErrorKind =([^;]+);/.exec(errors)?.[1]?.match(/\w+(?=')/g) ?? [];
  assert.ok(kinds.length > 5);
  for (const kind of kinds) assert.ok(page.includes(`\`${kind}\``), `no word about ${kind}`);
  const codes = [...sourceOf('packages/server/src/exit-codes.ts').matchAll(/^ {2}\w+: (\d+),$/gm)];
  assert.ok(codes.length > 5);
  for (const [, code] of codes) assert.ok(page.includes(`\n| ${code} |`), `no word about ${code}`);
});

test('docs/troubleshooting.md has every reason for which a member looks for a leader again', () => {
  const page = readFileSync(join(repositoryRoot, 'docs/troubleshooting.md'), 'utf8');
  const source = sourceOf('packages/server/src/messages/reason-texts.ts');
  const table = /\nconst texts.*?\n\};\n/s.exec(source)?.[0] ?? '';
  const reasons = [...table.matchAll(/^ {2}(\w+): /gm)].map(([, reason]) => reason);
  assert.ok(reasons.length > 20);
  const missing = reasons.filter((reason) => !page.includes(`\`${reason}\``));
  assert.deepEqual(missing, []);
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
  const files: string[] = [];
  const visit = (folder: string): void => {
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (entry.isDirectory() && !isForeign(entry.name)) visit(path);
      else if (entry.isFile() && entry.name.endsWith('.md')) files.push(path);
    }
  };
  visit(repositoryRoot);
  return files;
}

function isForeign(folder: string): boolean {
  return folder.startsWith('.') || ['node_modules', 'dist', 'testdata', 'data'].includes(folder);
}

function linksIn(file: string): string[] {
  const prose = textOf(file).replace(/`[^`\n]+`/g, 'code');
  const links = [...prose.matchAll(/\]\(([^()\s]+)\)/g)].map(([, target]) => target ?? '');
  return links.filter((target) => !/^[a-z]+:/.test(target));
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
    if (rest.length === 0 || path.includes('NNNN') || !(isFile || path.endsWith('/'))) continue;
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

function nameOf(file: string): string {
  return relative(repositoryRoot, file);
}
