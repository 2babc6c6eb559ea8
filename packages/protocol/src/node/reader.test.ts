import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { readBytes, readBytesSync } from './read-file.ts';
import { readLines } from './read-lines.ts';
import { decodeText, passwordIn, plainStore } from './text.ts';

const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');

/** The forms in which editors save a text in UTF-8. */
function savedForms(text: string): Buffer[] {
  return ['\n', '\r\n', '\r'].flatMap((end) =>
    ['', '\ufeff'].map((mark) => Buffer.from(mark + text.replaceAll('\n', end))),
  );
}

/** A text in UTF-16, with both orders of bytes, with and without a mark. */
function utf16Forms(text: string): Buffer[] {
  return [text, `\ufeff${text}`].flatMap((saved) => [utf16(saved), utf16(saved).swap16()]);
}

async function linesOf(chunks: Iterable<Buffer>, bytesMax?: number): Promise<string[]> {
  const lines: string[] = [];
  for await (const line of readLines(Readable.from(chunks), bytesMax)) lines.push(line);
  return lines;
}

const bytewise = (bytes: Buffer): Buffer[] => [...bytes].map((byte) => Buffer.of(byte));

test('a text is the same with any byte order mark and line end', () => {
  for (const text of ['dataDir=/données/配置/🦡\ufffd\ntickTime=2\n', '1', '1\n', '']) {
    for (const bytes of savedForms(text))
      assert.equal(decodeText(bytes), text, bytes.toString('hex'));
  }
  assert.equal(decodeText(Buffer.from('\ufeffa=1\n\ufeffb=2\n')), 'a=1\nb=2\n');
});

test('comments in ISO 8859-1, GBK and Shift JIS are harmless', () => {
  const comments = latin1('# Grüße\n ! \xc5\xe4\xd6\xc3\n# \x95\\\n# \x95\\\n');
  const text = decodeText(Buffer.concat([comments, Buffer.from('a=配置\n')]));
  assert.equal(text.split('\n')[4], 'a=配置');
});

test('a value that is not in UTF-8 is refused with its line, and is not quoted', () => {
  const message = 'line 2 is not in UTF-8; save the file as UTF-8';
  for (const text of ['# ä\r\npassword=hünter', 'password=a\\\n#hünter', '# \\\nb=ü'])
    assert.throws(() => decodeText(latin1(text)), { name: 'FileContentError', message });
});

test('UTF-16 and UTF-32 are refused, also in only a part of a file', () => {
  const utf32 = Buffer.from('fffe000061000000', 'hex');
  for (const bytes of [...utf16Forms('# a\r\nb=2'), ...utf16Forms('1\n'), utf32])
    assert.throws(() => decodeText(bytes), /line \d has zero bytes, as in UTF-16; save/);
  const appended = Buffer.concat([latin1('a=1\r\n'), utf16('b=2\r\n')]);
  assert.throws(() => decodeText(appended), /line 2 has zero bytes/);
});

test('PEM is converted or refused, and a binary store stays as it is', () => {
  const pem = '-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n';
  for (const bytes of savedForms(pem)) assert.equal(plainStore(bytes).toString(), pem);
  assert.deepEqual(plainStore(latin1(`Müller\n${pem}`)), latin1(`Müller\n${pem}`));
  for (const bytes of utf16Forms(pem)) assert.throws(() => plainStore(bytes), /as in UTF-16/);
  for (const start of ['3082', 'feedfeed']) {
    const store = Buffer.from(`${start}0d0a610062000d`, 'hex');
    assert.deepEqual(plainStore(store), store);
  }
});

test('the lines of a stream do not depend on its line ends or its chunks', async () => {
  for (const bytes of savedForms('create /配置 é\n\nls /')) {
    for (const chunks of [[bytes], bytewise(bytes)])
      assert.deepEqual(await linesOf(chunks), ['create /配置 é', '', 'ls /']);
  }
  await assert.rejects(linesOf([latin1('ls\n12'), latin1('345')], 4), /a line has more than 4/);
});

test('a stream ends with an error at the first line that is not in UTF-8', async () => {
  const script = latin1('ls /\r\nls /\r\nset /a é\r\n');
  await assert.rejects(linesOf(bytewise(script)), /line 3 is not in UTF-8/);
  for (const bytes of utf16Forms('ls /\r\n'))
    await assert.rejects(linesOf([bytes]), /line 1 has zero bytes/);
});

test('a password has the blanks of its file, but not its mark and line ends', () => {
  for (const end of ['', '\n', '\n\n']) {
    for (const bytes of savedForms(` pä ss ${end}`)) assert.equal(passwordIn(bytes), ' pä ss ');
  }
  for (const text of ['pä', '#pä']) assert.throws(() => passwordIn(latin1(text)), /not in UTF-8/);
  for (const bytes of utf16Forms('pass')) assert.throws(() => passwordIn(bytes), /as in UTF-16/);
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
