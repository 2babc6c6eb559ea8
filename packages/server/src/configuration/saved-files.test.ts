import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { readProperties } from '@meerkat/engine';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { readConfigurationFile } from './read-configuration.ts';
import { moveMembersToDynamicFile } from './static-configuration.ts';

type Save = (text: string) => Buffer;

const windows = (text: string): string => `\ufeff${text.replaceAll('\n', '\r\n')}\r\n`;
const utf8: Save = (text) => Buffer.from(text);
const latin1: Save = (text) => Buffer.from(text, 'latin1');
const editors: Save[] = [
  utf8,
  (text) => Buffer.from(windows(text)),
  (text) => Buffer.from(windows(text), 'utf16le'),
];

const relative = 'pathsRelativeTo=file\nclientPort=2181\n';
const snapshot = 'version-2/snapshot.0';

/** Writes files into a new directory, and returns the path of its zoo.cfg. */
function saved(t: TestContext, files: Record<string, string>, save = utf8): string {
  const directory = temporaryDirectory(t);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), save(text));
  }
  return join(directory, 'zoo.cfg');
}

/** The name of the data directory of a zoo.cfg, and the warnings. */
function dataDirOf(path: string): [string, string] {
  const { config, notices } = readConfigurationFile(path);
  const name = config.replica.dataDir.slice(dirname(path).length + 1);
  return [name, notices.map(({ message }) => message).join('\n')];
}

function valuesInJava(path: string): Record<string, string> {
  const properties = readProperties(readFileSync(path, 'latin1'));
  return Object.fromEntries(properties.map(({ key, value }) => [key, value]));
}

test('zoo.cfg, the dynamic file and myid are read as Notepad and PowerShell save them', (t) => {
  const files = {
    'zoo.cfg': `dataDir=данные\n${relative}initLimit=9\nsyncLimit=5\nstandaloneEnabled=false\nadmin.clusterName=订单\ndynamicConfigFile=配置\n`,
    配置: 'server.7=127.0.0.1:2888:3888\n',
    'данные/myid': '7\n',
  };
  for (const save of editors) {
    const path = saved(t, files, save);
    const { admin, replica } = readConfigurationFile(path).config;
    assert.deepEqual([replica.serverId, admin.options.clusterName], [7, '订单']);
    assert.equal(dataDirOf(path)[0], 'данные');
  }
});

test('a java.env that requires authentication is noticed in every encoding', (t) => {
  const files = {
    'zoo.cfg': `${relative}dataDir=data\n`,
    'java.env': 'JVMFLAGS=-Dzookeeper.sessionRequireClientSASLAuth=true\n',
  };
  for (const save of editors)
    assert.throws(() => dataDirOf(saved(t, files, save)), /without the required authentication/);
});

test('a zoo.cfg in Latin-1 keeps its meaning, and a warning names the encoding of a new path', (t) => {
  const cfg = { 'zoo.cfg': `${relative}dataDir=données\n` };
  assert.deepEqual(dataDirOf(saved(t, { ...cfg, 'données/myid': '1' }, latin1)), ['données', '']);
  assert.match(dataDirOf(saved(t, cfg, latin1))[1], /:3: dataDir is read as .* not in UTF-8/);
});

test('a warning names the cause when a new path is probably not the one that was meant', (t) => {
  const warningOf = (path: string): string =>
    dataDirOf(saved(t, { 'zoo.cfg': `${relative}dataDir=${path}\n`, 'é/myid': '1' }))[1];
  for (const path of ['"data"', 'data # mine'])
    assert.match(warningOf(path), /quotes and a comment/);
  assert.match(warningOf('zk\\data'), /read as .*zkdata, .* a backslash begins an escape/);
  // The file systems of macOS do not tell the forms apart.
  if (process.platform === 'linux') assert.match(warningOf('e\u0301'), /Unicode form NFC/);
  for (const path of ['zk\\\\data', 'a#1', '\\u00e4']) assert.equal(warningOf(path), '');
});

test('a data directory under a garbled name is used if only it has data', (t) => {
  const choose = (...names: string[]): [string, string] => {
    const files = Object.fromEntries(names.map((name) => [name, '']));
    return dataDirOf(saved(t, { 'zoo.cfg': `${relative}dataDir=données\n`, ...files }));
  };
  assert.deepEqual(choose(), ['données', '']);
  assert.deepEqual(choose(`données/${snapshot}`, 'donnÃ©es/myid'), ['données', '']);
  assert.equal(choose('donnÃ©es/myid')[0], 'donnÃ©es');
  const [name, warning] = choose('données/myid', `donnÃ©es/${snapshot}`);
  assert.equal(name, 'donnÃ©es');
  assert.match(warning, /:3: dataDir is .*données, but .*donnÃ©es is used.* ISO 8859-1/);
  assert.throws(
    () => choose(`données/${snapshot}`, `donnÃ©es/${snapshot}`),
    /:3: Cannot choose dataDir: both .*données and .*donnÃ©es have data.* UTF-8/,
  );
});

test('a link between both names, or an escape in the name, leaves nothing to choose', (t) => {
  const data = { [`données/${snapshot}`]: '' };
  const linked = saved(t, { 'zoo.cfg': `${relative}dataDir=données\n`, ...data });
  symlinkSync(join(dirname(linked), 'données'), join(dirname(linked), 'donnÃ©es'), 'junction');
  assert.deepEqual(dataDirOf(linked), ['données', '']);
  const escaped = { 'zoo.cfg': `${relative}dataDir=donn\\u00e9es\n`, [`donnÃ©es/${snapshot}`]: '' };
  assert.deepEqual(dataDirOf(saved(t, { ...escaped, ...data })), ['données', '']);
});

test('Java reads the values in use from a zoo.cfg that the server has rewritten', (t) => {
  const files = {
    'zoo.cfg': `dataDir=配\\\n  \\置\\\\é\n${relative}dataLogDir=données\nssl.keyStore.password=ä\nserver.1=a:1:2\n`,
    [`donnÃ©es/${snapshot}`]: '',
  };
  for (const save of editors) {
    const path = saved(t, files, save);
    moveMembersToDynamicFile(path, join(dirname(path), 'иван.1'), []);
    assert.deepEqual(valuesInJava(path), {
      dataDir: '配置\\é',
      pathsRelativeTo: 'file',
      clientPort: '2181',
      dataLogDir: 'donnÃ©es',
      'ssl.keyStore.password': 'Ã¤',
      dynamicConfigFile: 'иван.1',
    });
  }
});

test('a zoo.cfg or myid above its limit is refused with the limit', (t) => {
  const member = `${relative}dataDir=.\ninitLimit=9\nsyncLimit=5\nstandaloneEnabled=false\nserver.1=a:1:2\n`;
  const path = saved(t, { 'zoo.cfg': member, myid: '1\n' });
  truncateSync(join(dirname(path), 'myid'), 65_537);
  assert.throws(() => dataDirOf(path), /myid: Cannot read the id .* more than 65536 bytes/);
  truncateSync(path, 4_194_305);
  assert.throws(() => dataDirOf(path), /zoo.cfg: Cannot read .* more than 4194304 bytes/);
});
