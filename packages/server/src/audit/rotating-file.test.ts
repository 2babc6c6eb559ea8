import assert from 'node:assert/strict';
import {
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { RotatingFile } from './rotating-file.ts';

function open(t: TestContext, path = join(temporaryDirectory(t), 'audit', 'log')) {
  const time = { ms: Date.UTC(2030, 0, 1) };
  const file = new RotatingFile({ path, fileBytesMax: 10, filesMax: 3 }, () => time.ms);
  t.after(() => file.close());
  const directory = dirname(path);
  const write = (text: string): void => {
    file.follow();
    for (let at = 0; at < text.length;) at += file.write(Buffer.from(text.slice(at)));
  };
  const files = () =>
    Object.fromEntries(
      readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), 'utf8')]),
    );
  return { path, directory, time, write, files };
}

test('a full file is rotated between two lines, and only its oldest ones are deleted', (t) => {
  const { directory, write, files } = open(t);
  writeFileSync(join(directory, 'log.2029-01-01.8'), 'old');
  writeFileSync(join(directory, 'other.2029-01-01.1'), 'kept');
  write('aaa\nbbb\nccc\nddddd\nlonger than a file\ne\n');
  assert.deepEqual(files(), {
    'other.2029-01-01.1': 'kept',
    'log.2030-01-01.10': 'ccc\nddddd\n',
    'log.2030-01-01.11': 'longer than a file\n',
    log: 'e\n',
  });
});

test('each day has its own files, which only their owner can read', (t) => {
  const { path, directory, time, write, files } = open(t);
  write('a\n');
  time.ms += 86_400_000;
  write('b\n');
  assert.deepEqual(files(), { 'log.2030-01-01.1': 'a\n', log: 'b\n' });
  if (process.platform === 'win32') return;
  const modes = [directory, path, `${path}.2030-01-01.1`].map(
    (name) => statSync(name).mode & 0o777,
  );
  assert.deepEqual(modes, [0o700, 0o600, 0o600]);
});

test('a line that a crash has cut is ended at the next start', (t) => {
  const path = join(temporaryDirectory(t), 'log');
  writeFileSync(path, 'a\nb');
  assert.deepEqual(open(t, path).files(), { log: 'a\nb\n' });
});

test('a deleted file is created again, also after a failed attempt', (t) => {
  const { directory, write, files } = open(t);
  rmSync(directory, { recursive: true });
  writeFileSync(directory, 'in the way');
  assert.throws(() => write('a\n'));
  rmSync(directory);
  write('a\n');
  assert.deepEqual(files(), { log: 'a\n' });
});

test('after a rotation by another program, lines go to the file at the path', (t) => {
  const direct = join(temporaryDirectory(t), 'log');
  const link = join(temporaryDirectory(t), 'link');
  symlinkSync('log', link);
  for (const path of [direct, link]) {
    const { directory, write, files } = open(t, path);
    write('a\n');
    renameSync(join(directory, 'log'), join(directory, 'log.1'));
    writeFileSync(join(directory, 'log'), '');
    write('b\n');
    assert.deepEqual([files()['log.1'], files().log], ['a\n', 'b\n']);
  }
});

test('a symbolic link, such as /dev/stdout, is never renamed', (t) => {
  const path = join(temporaryDirectory(t), 'link');
  symlinkSync('target', path);
  const { write, files } = open(t, path);
  write('longer than a file\nb\n');
  assert.deepEqual(Object.keys(files()).sort(), ['link', 'target']);
});
