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
const utf16: Save = (text) => Buffer.from(windows(text), 'utf16le');
const editors: Save[] = [utf8, (text) => Buffer.from(windows(text))];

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

test('zoo.cfg, the dynamic file and myid are read as Notepad saves them', (t) => {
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

test('a java.env that requires authentication is noticed or refused in every encoding', (t) => {
  const files = {
    'zoo.cfg': `${relative}dataDir=data\n`,
    'java.env': 'JVMFLAGS=-Dzookeeper.sessionRequireClientSASLAuth=true\n',
  };
  for (const save of [...editors, (text: string) => latin1(text.replace(/true$/m, 'true # ä'))])
    assert.throws(() => dataDirOf(saved(t, files, save)), /without the required authentication/);
  const path = saved(t, files);
  writeFileSync(join(dirname(path), 'java.env'), utf16(files['java.env']));
  assert.throws(() => dataDirOf(path), /java.env: Cannot check .* as in UTF-16/);
});

test('zoo.cfg, myid and the oracle are refused in UTF-16', (t) => {
  const members = 'initLimit=9\nsyncLimit=5\nserver.1=a:1:2\nserver.2=b:1:2\noraclePath=oracle\n';
  const files = { 'zoo.cfg': `${relative}dataDir=.\n${members}`, myid: '1\n', oracle: '1\n' };
  for (const [name, text] of Object.entries(files)) {
    const path = saved(t, files);
    writeFileSync(join(dirname(path), name), utf16(text));
    assert.throws(() => dataDirOf(path), new RegExp(`${name}: Cannot read .* line 1 .* UTF-16`));
  }
});

test('in Latin-1, a comment is harmless, and a password is refused without being shown', (t) => {
  const cfg = (line: string): string =>
    saved(t, { 'zoo.cfg': `${relative}${line}\ndataDir=data\n` }, latin1);
  assert.deepEqual(dataDirOf(cfg('# données')), ['data', '']);
  for (const line of ['ssl.keyStore.password=hünter', 'dataLogDir=ü\\\nssl.password=hunter']) {
    assert.throws(() => dataDirOf(cfg(line)), {
      message:
        /zoo.cfg: Cannot read the configuration: line 3 is not in UTF-8; save the file as UTF-8$/,
    });
  }
});

test('the refusal of a path in Latin-1 or GBK offers the line that keeps its directory', (t) => {
  for (const name of ['données', '\xca\xfd\xbe\xdd']) {
    const files = { 'zoo.cfg': `${relative}admin.clusterName=é\ndataDir=${name}\n` };
    const path = saved(t, { ...files, [`${name}/${snapshot}`]: '' }, latin1);
    assert.throws(
      () => dataDirOf(path),
      ({ message }: Error) => {
        const offered = /zoo.cfg:4: .* not in UTF-8; .* write (.*?);/.exec(message)?.[1];
        writeFileSync(path, `${relative}${offered}\n`);
        return true;
      },
    );
    assert.deepEqual(dataDirOf(path), [name, '']);
  }
});

test('a new dataDir that is probably not the one that was meant is refused with the cause', (t) => {
  const start = (path: string): [string, string] =>
    dataDirOf(saved(t, { 'zoo.cfg': `${relative}dataDir=${path}\n`, 'é/myid': '1', 'a #/b': '' }));
  for (const path of ['"data"', '\u201cdata\u201d', 'data # mine', 'data ; mine'])
    assert.throws(() => start(path), /:3: Cannot start: .* quotes and a comment/);
  for (const path of ['data\u00a0', '\u00a0data', 'da\u200bta'])
    assert.throws(() => start(path), /an invisible character/);
  assert.throws(() => start('zk\\data'), /read as .*zkdata, .* a backslash begins an escape/);
  assert.throws(() => start('d\ufffdta'), /an editor has replaced/);
  for (const end of ['\n', '\r\n']) {
    const refusal = /^(?!.*secret).*a backslash at the end joins the next line/s;
    assert.throws(() => start(`data\\${end}ssl.keyStore.password=secret`), refusal);
  }
  // The file systems of macOS do not tell the forms apart.
  if (process.platform === 'linux') assert.throws(() => start('e\u0301'), /Unicode form NFC/);
  for (const path of ['zk\\\\data', 'a#1', '\\u00e4', 'a #']) assert.equal(start(path)[1], '');
});

test('such a dataLogDir is refused if the server has data, and else gives a warning', (t) => {
  const cfg = { 'zoo.cfg': `${relative}dataDir=data\ndataLogDir="log"\n` };
  assert.match(dataDirOf(saved(t, cfg))[1], /:4: dataLogDir is read as .* quotes/);
  assert.throws(() => dataDirOf(saved(t, { ...cfg, [`data/${snapshot}`]: '' })), /:4: Cannot/);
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
      'ssl.keyStore.password': 'ä',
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
