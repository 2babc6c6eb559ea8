import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readFileSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { LogOutput } from './log-output.ts';

const limits = { bufferBytesMax: 1024 * 1024, flushTimeoutMs: 1 };

test('lines are written in order, and flush() writes all of them', async (t) => {
  const path = join(temporaryDirectory(t), 'log');
  const out = new LogOutput({ ...limits, fd: openSync(path, 'w') });
  out.write('one\n');
  out.write('two\n');
  out.flush();
  assert.equal(readFileSync(path, 'utf8'), 'one\ntwo\n');
  out.write('three\n');
  await until(() => readFileSync(path, 'utf8') === 'one\ntwo\nthree\n');
});

test('flush() does not block when the reader has exited, and later lines are discarded', (t) => {
  const path = pipe(t);
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const out = new LogOutput({ ...limits, fd: openSync(path, 'w') });
  closeSync(reader);
  out.write('not read\n');
  out.flush();
  assertDiscards(out, path);
});

test('later lines are discarded after a background write has failed', async (t) => {
  const path = pipe(t);
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const out = new LogOutput({ ...limits, fd: openSync(path, 'w') });
  closeSync(reader);
  out.write('not read\n');
  await new Promise((resolve) => setImmediate(resolve));
  await until(() => !process.getActiveResourcesInfo().includes('FSReqCallback'));
  assertDiscards(out, path);
});

test('flush() does not block when the reader hangs, and the reader gets the first lines', (t) => {
  const path = pipe(t);
  const end = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  const out = new LogOutput({ ...limits, fd: end });
  for (let n = 0; n < 4096; n++) out.write(`${String(n).padStart(63)}\n`);
  out.flush();
  const read = Buffer.alloc(1024 * 1024);
  const text = read.toString('utf8', 0, readSync(end, read));
  assert.ok(text.startsWith(`${'0'.padStart(63)}\n${'1'.padStart(63)}\n`));
});

test('lines beyond the size of the buffer are dropped', (t) => {
  const path = join(temporaryDirectory(t), 'log');
  const out = new LogOutput({ fd: openSync(path, 'w'), bufferBytesMax: 8, flushTimeoutMs: 1 });
  for (const line of ['one\n', 'two\n', 'three\n']) out.write(line);
  out.flush();
  assert.equal(readFileSync(path, 'utf8'), 'one\ntwo\n');
});

/** Asserts that a new reader of the pipe gets nothing. */
function assertDiscards(out: LogOutput, path: string): void {
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  out.write('later\n');
  out.flush();
  assert.throws(() => readSync(reader, Buffer.alloc(64)), { code: 'EAGAIN' });
  closeSync(reader);
}

function pipe(t: TestContext): string {
  const path = join(temporaryDirectory(t), 'pipe');
  execFileSync('mkfifo', [path]);
  return path;
}

/** Runs the event loop until a condition is true. */
async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await new Promise((resolve) => setImmediate(resolve));
}
