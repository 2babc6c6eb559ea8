import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../paths.ts';

/** Checks that an installed command serves every built file of the console or the playground. */
export async function assertServes(url: string, name: keyof typeof scripts): Promise<void> {
  const folder = join(repositoryRoot, 'packages/console/dist', name);
  const page = await fetch(url, { headers: { accept: 'text/html' } });
  assert.equal(await page.text(), readFileSync(join(folder, 'index.html'), 'utf8'));
  for (const file of new Set([...scripts[name], ...readdirSync(folder)])) {
    const body = await (await fetch(new URL(file, page.url))).arrayBuffer();
    assert.ok(readFileSync(join(folder, file)).equals(Buffer.from(body)), file);
  }
}

/** Named here, so that an incomplete build does not pass. */
const scripts = { static: ['console.js'], playground: ['playground.js', 'worker.js'] };
