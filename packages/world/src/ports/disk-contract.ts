import assert from 'node:assert/strict';
import {
  type Compression,
  type Disk,
  type DiskChange,
  type DiskDone,
  DiskError,
  type WritableFile,
} from '@meerkat/engine';

/** A disk under test, and a way to complete its operations. */
export interface DiskUnderTest {
  readonly disk: Disk;
  /** An empty directory that exists. */
  readonly directory: string;
  /** Whether it supports snappy compression. */
  readonly snappy: boolean;
  /** Completes all pending operations. */
  settle(): Promise<void>;
}

/** One rule of the `Disk` port. */
export interface DiskRule {
  readonly name: string;
  readonly check: (subject: DiskUnderTest) => Promise<void>;
}

/**
 * The rules that every `Disk` must follow, simulated or real. The engine relies on nothing else.
 * Rules about crashes are not here, because a real disk cannot be tested for them.
 */
export const diskContract: readonly DiskRule[] = [
  { name: 'written data can be read', check: readsWhatWasWritten },
  { name: 'a hole reads as zeros', check: readsHolesAsZeros },
  { name: 'no operation completes before its call returns', check: endsLater },
  { name: 'a file is created once, unless it may be replaced', check: createsOnce },
  { name: 'names are listed in order', check: listsNames },
  { name: 'small files are replaced as a whole', check: replacesSmallFiles },
  { name: 'small files are replaced in the background, step by step', check: replacesLater },
  { name: 'a small file is changed in its last byte, grows and shrinks', check: changesInPlace },
  { name: 'a file is cut, synced and removed', check: cutsSyncsAndRemoves },
  { name: 'a rename replaces', check: renames },
  { name: 'files and directories are changed in the background', check: changesLater },
  { name: 'parts are read from anywhere', check: readsRanges },
  { name: 'failures carry the code of the system', check: failsWithCodes },
  {
    name: 'gzip compresses and decompresses',
    check: (subject) => compresses(subject, 'gzip', [0x1f, 0x8b]),
  },
  {
    name: 'snappy compresses and decompresses',
    check: (subject) => compresses(subject, 'snappy', [0x82, 0x53, 0x4e]),
  },
];

async function readsWhatWasWritten(subject: DiskUnderTest): Promise<void> {
  const { disk, directory } = subject;
  const path = `${directory}/file`;
  const file = disk.create(path, { compression: 'none', replace: false });
  const bytes = pattern(300_000);
  await ended(subject, (done) => file.write(bytes, 10, 200_000, 0, true, done));
  assert.deepEqual(readAll(disk, path, 'none'), bytes.slice(10, 200_000));
  await ended(subject, (done) => file.write(bytes, 0, 10, 5, false, done));
  await ended(subject, (done) => file.write(bytes, 200_000, 300_000, 199_990, false, done));
  await ended(subject, (done) => file.sync(done));
  await ended(subject, (done) => file.close(done));
  const expected = bytes.slice(10, 300_000);
  expected.set(bytes.subarray(0, 10), 5);
  assert.deepEqual(readAll(disk, path, 'none'), expected);
  assert.equal(disk.sizeBytes(path), 299_990);
  assert.ok(disk.modifiedMs(path) > 0);
}

async function readsHolesAsZeros(subject: DiskUnderTest): Promise<void> {
  const { disk, directory } = subject;
  const path = `${directory}/file`;
  const file = disk.create(path, { compression: 'none', replace: false });
  await ended(subject, (done) => file.write(new Uint8Array([7]), 0, 1, 9999, false, done));
  await ended(subject, (done) => file.write(new Uint8Array([8]), 0, 1, 0, true, done));
  const expected = new Uint8Array(10_000);
  expected[0] = 8;
  expected[9999] = 7;
  assert.deepEqual(readAll(disk, path, 'none'), expected);
  await ended(subject, (done) => file.close(done));
}

async function endsLater(subject: DiskUnderTest): Promise<void> {
  const { disk, directory } = subject;
  const path = `${directory}/file`;
  const file = disk.create(path, { compression: 'none', replace: false });
  const operation = async (give: (done: DiskDone) => void): Promise<void> => {
    let returned = false;
    let early = false;
    await ended(subject, (done) => {
      give((error) => {
        early = !returned;
        done(error);
      });
      returned = true;
    });
    assert.equal(early, false);
  };
  await operation((done) => file.write(pattern(10), 0, 10, 0, false, done));
  await operation((done) => file.write(pattern(10), 0, 10, 10, true, done));
  await operation((done) => file.sync(done));
  await operation((done) => file.close(done));
  await operation((done) => disk.renameLater(path, `${directory}/other`, done));
  await operation((done) => disk.removeLater(`${directory}/other`, done));
}

async function createsOnce(subject: DiskUnderTest): Promise<void> {
  const { disk, directory } = subject;
  const path = `${directory}/file`;
  await write(subject, path, pattern(100), 'none');
  throwsCode('EEXIST', () => disk.create(path, { compression: 'none', replace: false }));
  assert.deepEqual(readAll(disk, path, 'none'), pattern(100));
  const file = disk.create(path, { compression: 'none', replace: true });
  assert.equal(disk.sizeBytes(path), 0);
  await ended(subject, (done) => file.close(done));
}

async function listsNames(subject: DiskUnderTest): Promise<void> {
  const { disk, directory } = subject;
  assert.deepEqual(disk.list(directory), []);
  assert.deepEqual(disk.list(`${directory}/nowhere`), []);
  disk.makeDirectory(`${directory}/deep/deeper`);
  disk.makeDirectory(`${directory}/deep/deeper`);
  for (const name of ['b', 'a', 'c'])
    await write(subject, `${directory}/${name}`, pattern(1), 'none');
  assert.deepEqual(disk.list(directory), ['a', 'b', 'c', 'deep']);
  assert.deepEqual(disk.list(`${directory}/deep`), ['deeper']);
  assert.ok(disk.sizeBytes(`${directory}/deep`) >= 0);
  assert.equal(disk.sizeBytes(`${directory}/nothing`), -1);
  assert.equal(disk.modifiedMs(`${directory}/nothing`), 0);
}

async function replacesSmallFiles(subject: DiskUnderTest): Promise<void> {
  const { disk, directory } = subject;
  const path = `${directory}/currentEpoch`;
  assert.equal(disk.readSmallFile(path), null);
  disk.replaceSmallFile(path, pattern(100));
  disk.replaceSmallFile(path, pattern(5));
  assert.deepEqual(new Uint8Array(disk.readSmallFile(path) ?? []), pattern(5));
  assert.deepEqual(disk.list(directory), ['currentEpoch']);
  await subject.settle();
}

async function replacesLater(subject: DiskUnderTest): Promise<void> {
  const { disk, directory } = subject;
  const file = (name: string, size: number) => ({
    path: `${directory}/${name}`,
    bytes: pattern(size),
  });
  disk.replaceSmallFile(`${directory}/a`, pattern(100));
  const steps = [[file('a', 5), file('b', 6)], [file('c', 7)]];
  await ended(subject, (done) => disk.replaceSmallFilesLater(steps, done));
  for (const { path, bytes } of steps.flat()) {
    assert.deepEqual(new Uint8Array(disk.readSmallFile(path) ?? []), bytes);
  }
  assert.deepEqual(disk.list(directory), ['a', 'b', 'c']);
}

async function changesInPlace(subject: DiskUnderTest): Promise<void> {
  const { disk, directory } = subject;
  const path = `${directory}/a`;
  for (const content of [
    [1, 8],
    [1, 9],
    [1, 9],
    [2, 0],
    [2, 0, 5, 5],
    [2, 0],
    [3, 0, 5],
  ]) {
    const file = { path, bytes: Uint8Array.from(content), mayGrow: true };
    await ended(subject, (done) => disk.replaceSmallFilesLater([[file]], done));
    assert.deepEqual([...(disk.readSmallFile(path) ?? [])], content);
  }
  assert.deepEqual(disk.list(directory), ['a']);
}

async function cutsSyncsAndRemoves(subject: DiskUnderTest): Promise<void> {
  const { disk, directory } = subject;
  const path = `${directory}/file`;
  await write(subject, path, pattern(5000), 'none');
  disk.truncate(path, 1234);
  assert.equal(disk.sizeBytes(path), 1234);
  disk.syncFile(path);
  assert.deepEqual(readAll(disk, path, 'none'), pattern(1234));
  disk.remove(path);
  assert.deepEqual(disk.list(directory), []);
  await write(subject, path, pattern(1), 'none');
  await ended(subject, (done) => disk.removeLater(path, done));
  assert.equal(disk.sizeBytes(path), -1);
}

async function renames(subject: DiskUnderTest): Promise<void> {
  const { disk, directory } = subject;
  await write(subject, `${directory}/old`, pattern(10), 'none');
  await write(subject, `${directory}/new`, pattern(20), 'none');
  await ended(subject, (done) => disk.renameLater(`${directory}/new`, `${directory}/old`, done));
  assert.deepEqual(disk.list(directory), ['old']);
  assert.deepEqual(readAll(disk, `${directory}/old`, 'none'), pattern(20));
  disk.makeDirectory(`${directory}/aside`);
  disk.rename(`${directory}/old`, `${directory}/aside/old`);
  assert.deepEqual(disk.list(directory), ['aside']);
  assert.deepEqual(readAll(disk, `${directory}/aside/old`, 'none'), pattern(20));
  disk.removeDirectory(`${directory}/aside`);
  assert.deepEqual(disk.list(directory), []);
}

async function changesLater(subject: DiskUnderTest): Promise<void> {
  const { disk, directory } = subject;
  const [path, aside] = [`${directory}/file`, `${directory}/aside`];
  const change = (what: DiskChange): Promise<void> =>
    ended(subject, (done) => disk.changeLater(what, done));
  await write(subject, path, pattern(20), 'none');
  await write(subject, `${path}2`, pattern(20), 'none');
  await change({ kind: 'truncate', path, sizeBytes: 10 });
  await change({ kind: 'syncFile', path });
  await change({ kind: 'makeDirectory', path: aside });
  await change({ kind: 'rename', path, to: `${aside}/file` });
  await change({ kind: 'remove', path: `${path}2` });
  assert.deepEqual(disk.list(directory), ['aside']);
  assert.deepEqual(readAll(disk, `${aside}/file`, 'none'), pattern(10));
  await change({ kind: 'removeDirectory', path: aside });
  assert.deepEqual(disk.list(directory), []);
  const error = await failure(subject, (done) => disk.changeLater({ kind: 'remove', path }, done));
  assert.equal(error.code, 'ENOENT');
}

async function readsRanges(subject: DiskUnderTest): Promise<void> {
  const { disk, directory } = subject;
  const path = `${directory}/file`;
  await write(subject, path, pattern(1000), 'none');
  assert.deepEqual(new Uint8Array(disk.readRange(path, 100, 50)), pattern(1000).slice(100, 150));
  assert.deepEqual(new Uint8Array(disk.readRange(path, 990, 50)), pattern(1000).slice(990));
  assert.equal(disk.readRange(path, 1000, 50).length, 0);
}

async function failsWithCodes(subject: DiskUnderTest): Promise<void> {
  const { disk, directory } = subject;
  const missing = `${directory}/missing`;
  throwsCode('ENOENT', () => disk.openForReading(missing, 'none'));
  throwsCode('ENOENT', () => disk.remove(missing));
  throwsCode('ENOENT', () => disk.truncate(missing, 0));
  throwsCode('ENOENT', () => disk.syncFile(missing));
  throwsCode('ENOENT', () => disk.readRange(missing, 0, 1));
  throwsCode('ENOENT', () => {
    disk.create(`${missing}/file`, { compression: 'none', replace: false });
  });
  assert.equal((await failure(subject, (done) => disk.removeLater(missing, done))).code, 'ENOENT');
  const renamed = await failure(subject, (done) => disk.renameLater(missing, `${missing}2`, done));
  assert.equal(renamed.code, 'ENOENT');
  await write(subject, `${directory}/plain`, pattern(1000), 'none');
  assert.throws(() => readAll(disk, `${directory}/plain`, 'gzip'), DiskError);
}

async function compresses(
  subject: DiskUnderTest,
  compression: Compression,
  mark: number[],
): Promise<void> {
  if (compression === 'snappy' && !subject.snappy) return;
  const { disk, directory } = subject;
  const path = `${directory}/file`;
  const bytes = pattern(700_000);
  const file = disk.create(path, { compression, replace: false });
  for (let at = 0; at < bytes.length; at += 100_000) {
    const sync = at === 300_000;
    await ended(subject, (done) => file.write(bytes, at, at + 100_000, 0, sync, done));
  }
  await ended(subject, (done) => file.sync(done));
  await ended(subject, (done) => file.close(done));
  assert.deepEqual([...disk.readRange(path, 0, mark.length)], mark);
  assert.ok(disk.sizeBytes(path) < bytes.length);
  assert.deepEqual(readAll(disk, path, compression), bytes);
  disk.truncate(path, disk.sizeBytes(path) - 100);
  assert.throws(() => readAll(disk, path, compression), DiskError);
}

async function write(
  subject: DiskUnderTest,
  path: string,
  bytes: Uint8Array,
  compression: Compression,
): Promise<void> {
  const file: WritableFile = subject.disk.create(path, { compression, replace: false });
  await ended(subject, (done) => file.write(bytes, 0, bytes.length, 0, true, done));
  await ended(subject, (done) => file.close(done));
}

function readAll(disk: Disk, path: string, compression: Compression): Uint8Array {
  const file = disk.openForReading(path, compression);
  try {
    const target = new Uint8Array(2_000_000);
    let length = 0;
    for (;;) {
      const count = file.read(target, length, Math.min(70_000, target.length - length));
      if (count === 0) return target.slice(0, length);
      length += count;
    }
  } finally {
    file.close();
  }
}

async function ended(subject: DiskUnderTest, operation: (done: DiskDone) => void): Promise<void> {
  const error = await outcome(subject, operation);
  if (error !== null) throw error;
}

async function failure(
  subject: DiskUnderTest,
  operation: (done: DiskDone) => void,
): Promise<DiskError> {
  const error = await outcome(subject, operation);
  assert.ok(error instanceof DiskError);
  return error;
}

async function outcome(
  subject: DiskUnderTest,
  operation: (done: DiskDone) => void,
): Promise<DiskError | null> {
  let count = 0;
  const result = new Promise<DiskError | null>((resolve) => {
    operation((error) => {
      count++;
      resolve(error);
    });
  });
  await subject.settle();
  const error = await result;
  assert.equal(count, 1, 'an operation completes once');
  return error;
}

function throwsCode(code: string, run: () => void): void {
  assert.throws(run, (error) => error instanceof DiskError && error.code === code);
}

/** Bytes that repeat enough to compress, and not so much that a shift would go unnoticed. */
function pattern(length: number): Uint8Array {
  return Uint8Array.from({ length }, (_, i) => (i * 7 + Math.floor(i / 1000)) & 0xff);
}
