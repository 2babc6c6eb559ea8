import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { readZooCfg } from '../testing/configuration-files.ts';
import { ConfigurationError } from './settings/configuration-error.ts';

const standalone = 'dataDir=$DIR\nclientPort=2181\n';
const member = `${standalone}standaloneEnabled=false\nserver.1=a:1:2\nsyncLimit=5\n`;

function refusalOf(t: TestContext, text: string, files = {}): ConfigurationError {
  try {
    readZooCfg(t, text, files);
  } catch (error) {
    if (error instanceof ConfigurationError) return error;
    throw error;
  }
  return assert.fail('the configuration is refused');
}

function warningsOf(t: TestContext, lines: string): string {
  const { notices } = readZooCfg(t, standalone + lines);
  return notices.map(({ message }) => message).join('\n');
}

test('the refusal for a missing key names the line that is meant to set it, and the cause', (t) => {
  for (const [line, cause] of [
    ['datadir=/a', /datadir is an unknown key; write dataDir/],
    ['data_dir=/a', /write dataDir/],
  ] as const) {
    const { message } = refusalOf(t, `clientPort=2181\n${line}\n`);
    assert.match(message, /zoo\.cfg:2: Cannot start without dataDir: /);
    assert.match(message, cause);
  }
  assert.match(refusalOf(t, 'dataDir=/a\nclientport=1').message, /:2: .* write clientPort/);
  assert.match(refusalOf(t, `${member}initlimit=5`).message, /:6: .* write initLimit/);
  assert.match(refusalOf(t, 'clientPort=1\n\u00a0#dataDir=/a').message, /add a line/);
});

test('the refusal for a missing key warns about a key with a pasted character', (t) => {
  for (const start of ['\u00a0dataDir=', 'dataDir\u00a0=', 'data\u200bDir=', 'dataDir\uff1dC:']) {
    const { message, warnings } = refusalOf(t, `clientPort=2181\n${start}/a\n`);
    assert.match(message, /Cannot start without dataDir/);
    assert.match(warnings.join('\n'), /:2: the line has no effect: .* outside ASCII/);
  }
});

test('a security key with a pasted character is refused', (t) => {
  for (const key of ['\u00a0sslQuorum', 'ssl\u200bQuorum', 'sessionRequireClientSASLAuth\u00a0'])
    assert.match(refusalOf(t, `${standalone}${key}=true`).message, /:3: .* may ask for security/);
});

test('a refusal has warnings about the unknown keys before and after its line', (t) => {
  const { message, warnings } = refusalOf(t, `foo=1\ntickTime=2\u00a0\nsnapcount=9\n${standalone}`);
  assert.match(message, /:2: Cannot start: tickTime .* an invisible character/);
  assert.match(warnings.join('\n'), /:1: foo is an unknown key.*\n.*:3: .* write snapCount/);
});

test('pasted characters in an optional line give a warning, and the server starts', (t) => {
  assert.match(warningsOf(t, '\u00a0server.1=a:1:2'), /:3: the line has no effect: .* no-break/);
  assert.match(warningsOf(t, 'dataLogDir=/a\u00a0'), /:3: the value of dataLogDir .* invisible/);
  assert.equal(warningsOf(t, 'admin.clusterName=a\u00a0b'), '');
});

test('a pasted line of the dynamic file is refused with its cause', (t) => {
  const text = `${standalone}dynamicConfigFile=$DIR/members`;
  const { message } = refusalOf(t, text, { members: '\u00a0server.1=a:1:2' });
  assert.match(message, /members:1: Cannot read the line: .* outside ASCII/);
});

test('a password after a pasted separator is in no message', (t) => {
  const keys = ['ssl.keyStore.password', 'metricsProvider.password'];
  for (const start of keys.flatMap((key) => [`${key}\uff1d`, `${key}\u00a0`])) {
    for (const password of ['hunter', 'hunter two', 'hunter=two']) {
      const line = `${start}${password}\n`.repeat(2);
      assert.doesNotMatch(readZooCfg(t, standalone + line).config.maskedText ?? '', /hunter/);
      const { message, warnings } = refusalOf(t, line);
      assert.doesNotMatch([message, ...warnings, warningsOf(t, line)].join(), /hunter/);
    }
  }
});

test('quotes, a comment or a missing comma in the whitelist of words give a warning', (t) => {
  const warningFor = (list: string): string => warningsOf(t, `4lw.commands.whitelist=${list}`);
  for (const list of ['"*"', "'ruok,mntr'", 'ruok # probes', 'ruok mntr', 'RUOK'])
    assert.match(warningFor(list), /:3: 4lw.commands.whitelist has entries that enable no word/);
  for (const list of ['*', 'ruok, mntr,', '']) assert.equal(warningFor(list), '');
});

test('a myid with an empty first line is not called empty', (t) => {
  const { message } = refusalOf(t, `${member}initLimit=5`, { myid: '\n1\n' });
  assert.match(message, /myid: .* its first line is empty; move the id/);
});
