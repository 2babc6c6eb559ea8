import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { collect } from '../store/chunks.ts';
import { WatchedFolder } from './watched-folder.ts';

const silence = /Cannot use .*: the folder does not answer. Check its mount/;

function watchedFolder(t: TestContext): WatchedFolder {
  const folder = mkdtempSync(join(tmpdir(), 'watched-'));
  t.after(() => rmSync(folder, { recursive: true }));
  t.mock.timers.enable({ apis: ['setTimeout'] });
  return new WatchedFolder(folder, 1000);
}

test('a folder fails while a call hangs, and works again afterwards', {
  skip: process.platform === 'win32',
}, async (t) => {
  const store = watchedFolder(t);
  // Opening a pipe blocks until it has a writer.
  const pipe = join(store.address, 'pipe');
  execFileSync('mkfifo', [pipe]);
  const hanging = store.get('pipe');
  t.mock.timers.tick(1000);
  await assert.rejects(hanging, silence);
  await assert.rejects(store.putIfAbsent('a', []), silence);
  await assert.rejects(store.list('').next(), silence);
  await assert.rejects(store.remove('a'), silence);
  await writeFile(pipe, '');
  while ((await store.device()) === null) await nextTurn();
  // Without a reader, the pipe cannot be opened for writing.
  const flags = constants.O_WRONLY | constants.O_NONBLOCK;
  assert.throws(() => openSync(pipe, flags), { code: 'ENXIO' });
  assert.equal(await store.putIfAbsent('a', [Uint8Array.of(7)]), true);
  assert.deepEqual([...(await collect((await store.get('a')) ?? [], 10))], [7]);
});

/** Waits until the last reader of a pipe has closed it. */
async function untilClosed(pipe: string): Promise<void> {
  for (;;) {
    try {
      closeSync(openSync(pipe, constants.O_WRONLY | constants.O_NONBLOCK));
    } catch (error) {
      return assert.equal((error as NodeJS.ErrnoException).code, 'ENXIO');
    }
    await nextTurn();
  }
}

/** Opens an object that is a pipe, which shows whether the store still has it open. */
async function openPipe(store: WatchedFolder, key: string) {
  const path = join(store.address, key);
  execFileSync('mkfifo', [path]);
  const [content] = await Promise.all([store.get(key), writeFile(path, '')]);
  return { path, content: content ?? assert.fail() };
}

const withPipes = { skip: process.platform === 'win32', timeout: 30_000 };

test('an object is closed if another call hangs before its first part', withPipes, async (t) => {
  const store = watchedFolder(t);
  const { path, content } = await openPipe(store, 'opened');
  execFileSync('mkfifo', [join(store.address, 'hanging')]);
  const hanging = store.get('hanging');
  t.mock.timers.tick(1000);
  await assert.rejects(hanging, silence);
  await assert.rejects(collect(content, 10), silence);
  await writeFile(join(store.address, 'hanging'), '');
  await untilClosed(path);
});

test('an object is closed if its reader gives up before the first part', withPipes, async (t) => {
  const { path, content } = await openPipe(watchedFolder(t), 'opened');
  await content.return?.();
  await untilClosed(path);
});

test('a large object may take long while its parts get through', async (t) => {
  const store = watchedFolder(t);
  function* parts() {
    for (let count = 0; count < 5; count++) {
      t.mock.timers.tick(900);
      yield new Uint8Array(1_000_000);
    }
    t.mock.timers.tick(5000);
  }
  assert.equal(await store.putIfAbsent('large', parts()), true);
});
