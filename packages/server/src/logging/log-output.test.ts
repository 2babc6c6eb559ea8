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

test('flush() does not block when the reader has exited, and the next reader gets later lines', (t) => {
  const path = pipe(t);
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const out = new LogOutput({ ...limits, fd: openSync(path, 'w') });
  closeSync(reader);
  out.write('not read\n');
  out.flush();
  assertResumes(out, path);
});

test('the output resumes after a background write has failed', async (t) => {
  const path = pipe(t);
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const out = new LogOutput({ ...limits, fd: openSync(path, 'w') });
  closeSync(reader);
  out.write('not read\n');
  await new Promise((resolve) => setImmediate(resolve));
  await until(() => !process.getActiveResourcesInfo().includes('FSReqCallback'));
  assertResumes(out, path);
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

test('the output ends a line that an error has cut, and reports the dropped lines once', (t) => {
  const path = pipe(t);
  const reports: [number, string][] = [];
  const first = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const fd = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
  const out = new LogOutput({ ...limits, fd, onResumed: (...report) => reports.push(report) });
  // The pipe takes only a part of this line.
  out.write(`${'x'.repeat(500_000)}\n`);
  out.flush();
  closeSync(first);
  out.write('one\ntwo\n');
  out.flush();
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  assert.match(readAll(reader), /^x+$/);
  for (const line of ['three\n', 'four\n']) {
    out.write(line);
    out.flush();
  }
  assert.equal(readAll(reader), '\nthree\nfour\n');
  assert.deepEqual(reports, [[2, 'broken pipe (EPIPE)']]);
  for (const each of [reader, fd]) closeSync(each);
});

/** Asserts that a new reader of the pipe gets only the lines from now on. */
function assertResumes(out: LogOutput, path: string): void {
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  out.write('later\n');
  out.flush();
  assert.equal(readAll(reader), 'later\n');
  closeSync(reader);
}

function readAll(reader: number): string {
  const read = Buffer.alloc(1024 * 1024);
  return read.toString('utf8', 0, readSync(reader, read));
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
