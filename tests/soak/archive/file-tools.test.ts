import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { assertSameAsJava } from '../../support/archive/java-file-tools.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';

const golden = join(repositoryRoot, 'packages/engine/src/storage/testdata/java-3.8.0');
const rolled = join(golden, 'rolled');
const log = readFileSync(join(golden, 'log-only/version-2/log.1'));

/** The transactions 0x6 and 0x8 have wrong checksums. */
const damaged = Buffer.from(
  log.toString('latin1').replace(/value (?=[12]\.0)/g, 'VALUE '),
  'latin1',
);

function meerkat(line: string, cwd = rolled) {
  return runMeerkat(line.split(' '), { cwd, input: '' });
}

async function objects(line: string, cwd = rolled): Promise<Record<string, unknown>[]> {
  const { code, stdout, stderr } = await meerkat(`${line} --json`, cwd);
  assert.equal(code, 0, stderr);
  return stdout
    .trim()
    .split('\n')
    .map((text) => JSON.parse(text) as Record<string, unknown>);
}

function folderWith(files: Record<string, Uint8Array>): string {
  const folder = temporaryDirectory('files');
  for (const [name, bytes] of Object.entries(files)) writeFileSync(join(folder, name), bytes);
  return folder;
}

peerTest(
  "the tools print the same text and write the same copies as Java's",
  ['java', 'javac', 'zookeeper.jar'],
  async () => {
    const folder = folderWith({ log, all: damaged, asked: damaged });
    cpSync(golden, folder, { recursive: true });
    const pair = '-l rolled/version-2/snapshot.18 -r rolled/version-2/snapshot.27';
    const copy = await assertSameAsJava(
      folder,
      [
        ['log', '-d all'],
        ['log', 'torn-tail/version-2/log.1'],
        ['log', 'no-close-session-txn/version-2/log.40'],
        ['log', '-rvy all'],
        ['log', '-r asked', 'perhaps\nno\nYes\n'],
        ['log', '-c -z 0x20 log'],
        ['snapshot', '-d gzip/version-2/snapshot.3f.gz'],
        ['snapshot', 'rolled/version-2/snapshot.38'],
        ['snapshot', '-json restarted/version-2/snapshot.3f'],
        ['snapshot compare', `${pair} -b 8 -n 0 -d`],
        ['snapshot compare', `${pair} -b 0 -n 9 -i`, '\n/round-0\n/none\n9\nx\n2\n\n\n'],
      ],
      'America/New_York',
    );
    for (const name of ['all.fixed', 'asked.fixed', 'log.chopped32']) {
      // Java fills the rest of a repaired log with zeros.
      const padded = readFileSync(join(copy, name));
      assert.deepEqual(
        readFileSync(join(folder, name)),
        padded.subarray(0, padded.lastIndexOf('B') + 1),
      );
    }
    assert.deepEqual(readFileSync(join(folder, 'all')), damaged);
  },
);

test('filters select transactions from all logs of a directory', async () => {
  const zxids = async (filters: string) =>
    (await objects(`log . ${filters}`)).map(({ zxid }) => zxid);
  assert.deepEqual(await zxids('--path /round-0/n3 --from 0xd --to 0x1c'), ['0xd', '0x1c']);
  assert.deepEqual(await zxids('--session 0x01000011B0610001 --op delete'), ['0x3f']);
  assert.deepEqual(await zxids('--op error,setacl'), ['0x2d', '0x3b', '0x3c', '0x3d', '0x3e']);
});

test('a compressed log is read, and no filter hides a damaged record', async () => {
  const folder = folderWith({ 'log.1.gz': gzipSync(damaged) });
  const found = await objects('log log.1.gz --from 0x3a --to 0x3a', folder);
  assert.deepEqual(
    found.map(({ zxid, damage }) => [zxid, damage !== undefined]),
    [
      ['0x6', true],
      ['0x8', true],
      ['0x3a', false],
    ],
  );
  assert.deepEqual(found[2]?.changes, [
    { type: 'set', path: '/round-0/counted', data: '1234567', encoding: 'utf8', version: 1 },
  ]);
});

test('a log with zeros in the place of a record is printed up to them, and reported', async () => {
  const second = 16 + 12 + log.readInt32BE(16 + 8) + 1;
  const folder = folderWith({ log: Buffer.from(log).fill(0, second, second + 100) });
  const { code, stdout, stderr } = await meerkat('log log', folder);
  assert.match(stdout, /zxid 0x1 /);
  assert.match(
    stderr,
    new RegExp(`log is damaged at offset ${second}, and has later transactions`),
  );
  assert.equal(code, 1);
});

test('a failed repair or cut leaves no copy, and overwrites none', async () => {
  const folder = folderWith({ log: damaged, 'log.chopped2': log });
  for (const [line, message] of [
    ['log -r log', /Recovery aborted/],
    ['log -c -z 7 log', /record 5 has a wrong checksum/],
    ['log -c -z 2 log', /already exists/],
  ] as const) {
    const { code, stderr } = await meerkat(line, folder);
    assert.match(stderr, message);
    assert.equal(code, 1);
  }
  assert.deepEqual(readdirSync(folder).sort(), ['log', 'log.chopped2']);
  assert.deepEqual(readFileSync(join(folder, 'log.chopped2')), log);
});

test('a copy that a server would read as a log comes with a warning', async () => {
  const folder = folderWith({ 'log.1': log, plain: log });
  for (const [line, name] of [
    ['log -c -z 2 log.1', 'log.1.chopped2'],
    ['log -ry log.1', 'log.1.fixed'],
  ] as const) {
    const { code, stdout, stderr } = await meerkat(line, folder);
    assert.ok(stderr.startsWith(`Warning: a server reads ${name} as a log too.`), stderr);
    assert.doesNotMatch(stdout, /Warning/);
    assert.equal(code, 0);
  }
  assert.equal((await meerkat('log -c -z 2 plain', folder)).stderr, '');
});

test('a snapshot at a zxid has a znode that was deleted later', async () => {
  const [znode] = await objects('snapshot . --at 0xc --path /round-0/n3');
  assert.deepEqual([znode?.data, znode?.version, znode?.mzxid], ['value 3.1', 2, '0xc']);
});

test('a summary has the descendants and the data of each parent', async () => {
  const { stdout } = await meerkat('snapshot summary version-2/snapshot.d / 1');
  assert.equal(
    stdout,
    ' /\n   children: 9\n   data: 45\n' +
      '-- /zookeeper\n--   children: 2\n--   data: 0\n' +
      '-- /round-0\n--   children: 5\n--   data: 45\n\n',
  );
});
