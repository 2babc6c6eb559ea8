import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, test } from 'node:test';
import type { Page } from 'playwright-core';
import { openPage, see } from '../support/browser.ts';
import { runProgramOk, track } from '../support/child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../support/paths.ts';
import { peerTest } from '../support/peers.ts';

/* Builds the documentation site for an address with a path, as forges have, and reads it. */

const folder = join(repositoryRoot, '.build/site');
let server: ChildProcess | undefined;
let home = '';

before(async () => {
  const args = [join(repositoryRoot, 'tools/site/build-site.mjs'), '--serve', '--base', '/a/'];
  const child = track(spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] }));
  server = child;
  const lines: string[] = [];
  for await (const line of createInterface(child.stdout)) {
    home = /^Serving (\S+)/.exec(line)?.[1] ?? '';
    if (home !== '') return;
    lines.push(line);
  }
  assert.fail(`the build failed:\n${lines.join('\n')}`);
});
after(() => server?.kill());

test('every document in docs has a page', () => {
  const missing = filesIn(join(repositoryRoot, 'docs'), '.md')
    .map((name) => name.replace('README', 'index').replace(/md$/, 'html'))
    .filter((name) => !existsSync(join(folder, 'docs', name)));
  assert.deepEqual(missing, []);
});

test('all exports of the client and the test kit have a doc comment', () => {
  const api = join(folder, 'api/@meerkat');
  const rows = filesIn(api, 'index.html').flatMap((name) => [
    ...read(api, name).matchAll(/>(\w+)<\/a><\/td><td>(.*?)<\/td>/g),
  ]);
  assert.ok(rows.length > 200);
  assert.deepEqual(
    rows.filter(([, , summary]) => summary === '-').map(([, name]) => name),
    [],
  );
});

test('all links within the site lead to existing files and anchors', (t) => {
  const pages = new Map(filesIn(folder, '.html').map((name) => [name, read(folder, name)]));
  const dead = new Set<string>();
  let links = 0;
  for (const [name, html] of pages) {
    for (const [, target = ''] of html.matchAll(/<[^<>]* (?:href|src)="(?![a-z]+:)([^"]*)"/g)) {
      const { pathname, hash } = new URL(target, home + name);
      const file = decodeURI(pathname)
        .slice('/a/'.length)
        .replace(/(?<=^|\/)$/, 'index.html');
      const exists =
        hash === ''
          ? existsSync(join(folder, file))
          : pages.get(file)?.includes(` id="${decodeURI(hash.slice(1))}"`);
      if (!exists || !pathname.startsWith('/a/')) dead.add(`${name}: ${target}`);
      links++;
    }
  }
  t.diagnostic(`${pages.size} pages, ${links} links`);
  assert.ok(links > 1000);
  assert.deepEqual([...dead], []);
});

peerTest('the search finds documents, the API, and Chinese words', ['chromium'], async (t) => {
  const page = await openPage(t, home);
  await mounted(page);
  for (const [query, path] of [
    ['semaphores', 'docs/reference/recipes.html'],
    ['getChildrenWithStat', 'classes/ZooKeeper.html'],
    // From the middle of a sentence.
    ['服务发现', 'zh/getting-started.html'],
  ] as const) {
    await page.getByRole('button', { name: 'Search' }).click();
    await page.getByRole('searchbox').fill(query);
    await page.getByRole('listbox').locator(`a[href*="${path}"]`).first().click();
    await see(page.getByRole('main'), query);
  }
});

peerTest('pages fit a phone and load nothing from other hosts', ['chromium'], async (t) => {
  const page = await openPage(t, 'about:blank', { viewport: { width: 360, height: 740 } });
  const origins = new Set<string>();
  page.on('request', (request) => origins.add(new URL(request.url()).origin));
  for (const path of ['', 'getting-started.html', 'docs/reference/client.html']) {
    await page.goto(home + path);
    await mounted(page);
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 360, path);
  }
  assert.deepEqual([...origins], [new URL(home).origin]);
});

peerTest('the playground runs, and opens a shared link', ['chromium'], async (t) => {
  const page = await openPage(t, home);
  await mounted(page);
  await page.getByRole('link', { name: 'Playground', exact: true }).click();
  await page.locator('[data-node=zk1]').first().waitFor();

  await page.goto('about:blank');
  await page.goto(`${home}playground/#v=0.0.1&voters=5`);
  await page.locator('[data-node=zk5]').first().waitFor();
});

test('an update of a site removes old pages and keeps the files of the host', async () => {
  const published = temporaryDirectory('site');
  await updateSite(published);
  const kept = ['CNAME', '.nojekyll'];
  for (const name of [...kept, 'removed.html', 'playground/worker.js']) {
    writeFileSync(join(published, name), 'earlier');
  }
  await updateSite(published);
  for (const name of kept) assert.equal(read(published, name), 'earlier');
  assert.notEqual(read(published, 'playground/worker.js'), 'earlier');
  assert.ok(!existsSync(join(published, 'removed.html')));
});

test('an update refuses a folder that is not a site', async () => {
  const other = temporaryDirectory('other');
  writeFileSync(join(other, 'notes.txt'), '');
  await assert.rejects(updateSite(other), /has other files/);
  assert.deepEqual(readdirSync(other), ['notes.txt']);
});

async function updateSite(target: string): Promise<void> {
  await runProgramOk(process.execPath, [
    join(repositoryRoot, 'tools/site/update-site.mjs'),
    target,
  ]);
}

/** Waits until the buttons of a page work. */
async function mounted(page: Page): Promise<void> {
  await page.waitForFunction('"__vue_app__" in document.querySelector("#app")');
}

function filesIn(top: string, extension: string): string[] {
  const names = readdirSync(top, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name.endsWith(extension));
}

function read(top: string, name: string): string {
  return readFileSync(join(top, name), 'utf8');
}
