import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { course } from '#packages/playground/src/lessons/course/course.ts';
import { programs } from '#packages/playground/src/programs/programs.ts';
import { buildWhenNeeded } from '../../tools/build/parts.ts';

/* The compressed size of the files that a browser loads for a screen of the playground. */

buildWhenNeeded('playground');
const folder = new URL('.', import.meta.resolve('@meerkat/console/playground/index.html'));
const page = ['index.html', 'playground.css', 'playground.js'];
const codeBytesMax = 500_000;

test('a lesson loads at most 500 KB of code and 40 KB of fonts', async (t) => {
  const codeBytes = await largestLessonBytes();
  const fontBytes = loadedBytes(filesLike(/\.woff2$/));
  t.diagnostic(
    `code: ${codeBytes} bytes, without the worker and the lesson: ${loadedBytes(page)}; fonts: ${fontBytes}`,
  );
  assert.ok(codeBytes <= codeBytesMax, `the code has ${codeBytes} bytes`);
  assert.ok(fontBytes <= 40_000, `the fonts have ${fontBytes} bytes`);
});

test('a seed or a deliberate fault loads at most 500 KB of code', (t) => {
  for (const worker of filesLike(/^seed-(ensemble|recipe)/)) {
    const codeBytes = loadedBytes([...page, ...filesLike(/^seed-screen-/), worker]);
    t.diagnostic(`${worker}: ${codeBytes} bytes`);
    assert.ok(codeBytes <= codeBytesMax, `${worker} needs ${codeBytes} bytes`);
  }
});

/** The size of the largest lesson, with the page, the worker and the programs of its clients. */
async function largestLessonBytes(): Promise<number> {
  const sizes = course.map(async ({ load }, index) => {
    const { scenario, steps } = await load();
    const actions = [
      ...(scenario.setUp ?? []).map(({ action }) => action),
      ...steps.flatMap((step) => step.actions),
    ];
    const programFiles = actions.flatMap((action) => {
      if (action.type !== 'addClient' || typeof programs[action.program] === 'function') return [];
      return filesLike(action.program === 'shell' ? /^shell-/ : /^recipes-/);
    });
    const lessonFiles = filesLike(new RegExp(`^0?${index + 1}-`));
    return loadedBytes([...page, 'worker.js', ...lessonFiles, ...programFiles]);
  });
  return Math.max(...(await Promise.all(sizes)));
}

function filesLike(pattern: RegExp): string[] {
  const names = readdirSync(folder).filter((name) => pattern.test(name));
  assert.ok(names.length > 0, `no file matches ${pattern}`);
  return names;
}

/** The size of these files and of all their static imports. */
function loadedBytes(entries: readonly string[]): number {
  const names = new Set(entries);
  let bytes = 0;
  for (const name of names) {
    const contents = readFileSync(new URL(name, folder));
    bytes += gzipSync(contents).length;
    for (const [, imported = ''] of String(contents).matchAll(/(?:from|import)\s*"\.\/([^"]+)"/g))
      names.add(imported);
  }
  return bytes;
}
