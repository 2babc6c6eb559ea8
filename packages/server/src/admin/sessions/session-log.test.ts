import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryDirectory } from '../../testing/temporary-directory.ts';
import { SessionLog } from './session-log.ts';

function setUp(t: TestContext, fileBytesMax?: number) {
  const directory = temporaryDirectory(t);
  const path = join(directory, 'sessions.log');
  const warnings: string[] = [];
  const log = new SessionLog(
    path,
    { info() {}, warn: (text) => warnings.push(text) },
    fileBytesMax,
  );
  const add = (id: string, ...users: string[]) =>
    log.append([{ id, timeMs: 0, address: '::1', port: 1, users }]);
  const found = async (...ids: string[]) => [...(await log.find(new Set(ids))).keys()];
  return { path, warnings, log, add, found };
}

test('the log keeps its current file and the previous one', async (t) => {
  const { log, add, found } = setUp(t, 150);
  const ids = ['0x1', '0x2', '0x3', '0x4', '0x5'];
  for (const id of ids) {
    add(id);
    await log.flush();
  }
  assert.deepEqual(await found(...ids), ids.slice(2));
});

test('every line of a long file is found', async (t) => {
  const { add, found } = setUp(t);
  const ids = Array.from({ length: 2000 }, (_, index) => `0x${index}`);
  for (const id of ids) add(id);
  assert.deepEqual(await found(...ids), ids);
});

test('a damaged line hides no other one, and a user name cannot forge one', async (t) => {
  const { path, add, found } = setUp(t);
  writeFileSync(path, '\0\n{"id":"0x1","address":5}\n{"id":"0x2","addr');
  add('0x3', '\n{"id":"0x4","address":"::2","port":1,"users":[]}\n');
  assert.deepEqual(await found('0x1', '0x2', '0x3', '0x4'), ['0x3']);
});

test('a failed write is reported, and later lines are written', async (t) => {
  const { path, warnings, log, add, found } = setUp(t);
  mkdirSync(path);
  add('0x1');
  await log.flush();
  assert.equal(warnings.length, 1);
  rmSync(path, { recursive: true });
  add('0x2');
  assert.deepEqual(await found('0x1', '0x2'), ['0x2']);
});

test('a line without a marker is read, and one of a later format is refused with a warning', async (t) => {
  const { path, warnings, found } = setUp(t);
  const client = '"address":"::1","port":1,"users":[]';
  writeFileSync(path, `{"id":"0x1",${client}}\n{"id":"0x2",${client},"format":2}\n`);
  assert.deepEqual(await found('0x1', '0x2'), ['0x1']);
  assert.equal(warnings.length, 1);
});
