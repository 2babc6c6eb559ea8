import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { decodeText, plainStore } from './encodings.ts';
import { passwordIn, withPassword } from './passwords.ts';
import { readBytes, readBytesSync } from './read-file.ts';
import { readLines } from './read-lines.ts';

const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');

/** The forms in which Notepad, PowerShell and other editors save a text. */
function savedForms(text: string): Buffer[] {
  return ['\n', '\r\n', '\r'].flatMap((end) =>
    ['', '\ufeff'].flatMap((mark) => {
      const saved = mark + text.replaceAll('\n', end);
      return [Buffer.from(saved), utf16(saved), utf16(saved).swap16()];
    }),
  );
}

async function linesOf(chunks: Iterable<Buffer>, bytesMax?: number): Promise<string[]> {
  const lines: string[] = [];
  for await (const line of readLines(Readable.from(chunks), bytesMax)) lines.push(line);
  return lines.filter((line) => line !== '');
}

test('a text is the same with any byte order mark, line end and form of UTF-16', () => {
  for (const text of ['dataDir=/données/配置/🦡\ntickTime=2\n', '1', '1\n', '']) {
    for (const bytes of savedForms(text))
      assert.equal(decodeText(bytes), text, bytes.toString('hex'));
  }
});

test('lines in Latin-1 and UTF-8, and marks of concatenated files, can be mixed', () => {
  const bytes = Buffer.concat([latin1('# Grüße\n'), Buffer.from('\ufeffa=配置\n')]);
  assert.equal(decodeText(bytes), '# Grüße\na=配置\n');
});

test('UTF-32, and UTF-16 in only a part of a file, are refused with their name', () => {
  const marked = utf16('\ufeffa=1\r\n');
  for (const parts of [
    [latin1('a=1\r\n'), utf16('b=2\r\n')],
    [marked, latin1('b=2\r\n')],
    [marked, latin1('b=22\r\n')],
    [Buffer.from(marked).swap16(), latin1('b=22\r\n')],
  ]) {
    assert.throws(() => decodeText(Buffer.concat(parts)), /only a part of it is in UTF-16/);
  }
  assert.throws(() => decodeText(Buffer.from('fffe000061000000', 'hex')), /it is in UTF-32/);
});

test('PEM is converted, and a binary store is not', () => {
  const pem = '-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n';
  for (const bytes of savedForms(pem)) assert.equal(plainStore(bytes).toString(), pem);
  for (const start of ['3082', 'feedfeed']) {
    const store = Buffer.from(`${start}0d0a610062000d`, 'hex');
    assert.deepEqual(plainStore(store), store);
  }
});

test('the lines of a stream do not depend on its encoding or its chunks', async () => {
  for (const bytes of savedForms('create /配置 é\nls /')) {
    for (const chunks of [[bytes], [...bytes].map((byte) => Buffer.of(byte))])
      assert.deepEqual(await linesOf(chunks), ['create /配置 é', 'ls /']);
  }
  assert.deepEqual(await linesOf([latin1('set /a é\n')]), ['set /a é']);
  await assert.rejects(linesOf([latin1('ls\n12'), latin1('345')], 4), /a line has more than 4/);
});

test('a password file opens the store of the typed password, and that of its exact content', async () => {
  const opens = (bytes: Buffer, password: string): Promise<boolean> =>
    withPassword(passwordIn(bytes), (spelling) =>
      spelling === password ? Promise.resolve(true) : Promise.reject(new Error(spelling)),
    );
  for (const text of ['pä ss', 'pä ss\n', 'pä ss\n\n', 'pä ss \n']) {
    for (const bytes of savedForms(text)) assert.ok(await opens(bytes, 'pä ss'));
    assert.ok(await opens(latin1(text), 'pä ss'));
    for (const bytes of [Buffer.from(text), Buffer.from(`\ufeff${text}`), latin1(text)])
      assert.ok(await opens(bytes, bytes.toString().replace(/\n$/, '')));
  }
  assert.ok(await opens(Buffer.from('pä'), 'pÃ¤'));
  await assert.rejects(opens(latin1('other \n'), 'password'), { message: 'other ' });
});

test('a file above its limit is refused, also if it reports no size', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'meerkat-reader-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'file');
  const content = Buffer.from('0123456789'.repeat(20_000));
  writeFileSync(path, content);
  assert.deepEqual(readBytesSync(path, 200_000), content);
  assert.deepEqual(await readBytes(path, 200_000), content);
  truncateSync(path, 200_001);
  for (const large of process.platform === 'win32' ? [path] : [path, '/dev/zero']) {
    assert.throws(() => readBytesSync(large, 200_000), /it has more than 200000 bytes/);
    await assert.rejects(readBytes(large, 200_000), /it has more than 200000 bytes/);
  }
});
