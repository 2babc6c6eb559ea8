import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigurationError, readConfigurationFile, type ServerConfig } from '@meerkat/server';
import { runJava } from '../../support/java-programs.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import {
  fileSettings,
  type KnownSetting,
  propertySettings,
  strictPropertySettings,
} from './settings/known-settings.ts';

/*
 * Every key of zoo.cfg must have the same effect as in the Java server for all notations of its
 * value: empty, with signs, units, or different case. Known differences are in the table of
 * settings.
 */

/** Notations of values, separated by bars. */
const values = [
  '|  | 5 |\t5\t|5\\u00a0|5|+5|-1|-5|0|00|010|08|0x10|-0X10|#10|1e3|5.5|.5|-0.5d|10s|10 s|1,000',
  '2147483647|2147483648|99999999999|3|+3|"5"|5 # five|5;|\\u0035|\\5|5\\',
  "true|TRUE| True |false|False|yes|no|Yes|No|on|'true'|gz|GZ|snappy|participant|Participant",
  '[::1]|::1|[::1|127.1|127.0.0.1|[127.0.0.1]|10.0.0.256|0.0.0.0|[::]|::|fe80::1%5',
].flatMap((line) => line.split('|'));

const java = ['java', 'javac', 'zookeeper.jar'] as const;

peerTest(
  'settings from Java system properties have the same effect as in Java',
  java,
  () => compare(values.map((value) => ({ settings: propertySettings, value }))),
  { timeoutMs: 600_000 },
);

peerTest(
  'settings from zoo.cfg have the same effect as in Java',
  java,
  () => {
    const each = [...Object.entries(fileSettings), ...Object.entries(strictPropertySettings)];
    return compare(
      each.flatMap(([key, known]) => {
        return values.map((value) => ({ settings: { [key]: known }, value }));
      }),
    );
  },
  { timeoutMs: 600_000 },
);

/** Lines before and after the required ones. The last occurrence of a key is used. */
const texts: readonly (readonly [before: string, after: string])[] = [
  ['', 'tickTime=1000\ntickTime=3000\n'],
  ['', 'tickTime=x\ntickTime=3000'],
  ['', 'tickTime=3000\ntickTime=x'],
  ['tickTime=x\n', ''],
  ['', 'TickTime=3000\nticktime=3000'],
  ['', '\\u0074ickTime=3000'],
  ['', ' \t\ftickTime : 3000 '],
  ['', 'tickTime 3000'],
  ['', 'tickTime==3000'],
  ['', 'tickTime=30\\\n  00'],
  ['', 'tickTime=3000\\\r\n\r\n'],
  ['', 'tickTime=3000\r\n! tickTime=1\r# tickTime=2'],
  ['', 'tickTime=3000 # ms'],
  ['', 'tick\\Time=3000'],
  ['', 'tickTime\\ =3000'],
  ['\u00ef\u00bb\u00bf', ''],
  ['\u00ef\u00bb\u00bf# a comment\n', ''],
  ['\u00ef\u00bb\u00bftickTime=x\n', ''],
  ['', 'dataLogDir=/x/a b\\u0041\\:\\=c  \t'],
  ['', 'dataLogDir=/x/\u00c3\u00a9/\\u20ac'],
  ['', 'dataLogDir=c:\\temp\\new'],
  ['', 'dataLogDir=/x/\\u00a0'],
  ['', 'dataLogDir="/x/y"'],
  ['', 'dataLogDir=/x\\u12'],
  ['', 'dataLogDir='],
  ['', 'dataDir='],
  ['', 'server.1=127.0.0.1:2888:3888;2181'],
  ['', 'server.1=127.0.0.1:2888:3888;2182'],
  ['', 'clientPortAddress=127.0.0.1\nserver.1=127.0.0.1:2888:3888;127.0.0.1:2181'],
  ['', 'clientPortAddress=127.0.0.1\nserver.1=127.0.0.1:2888:3888;2181'],
  ['', 'clientPortAddress=[::]\nserver.1=127.0.0.1:2888:3888;127.0.0.1:2181'],
  ['', 'clientPortAddress=0.0.0.0\nserver.1=127.0.0.1:2888:3888;[::1]:2181'],
  ['', 'clientPortAddress=::1\nserver.1=127.0.0.1:2888:3888;[::1]:2181'],
];

peerTest('the syntax of zoo.cfg is parsed like in Java', java, async () => {
  const wanted = ['tickTime', 'dataLogDir', 'clientPort', 'clientPortAddress'];
  const directory = temporaryDirectory('settings');
  writeFileSync(join(directory, 'myid'), '1\n');
  const files = texts.map(([before, after]) => {
    // A repeated `server.N` line is an error in Meerkat.
    const keys = after.includes('server.1=') ? ['server.1'] : [];
    return before + fileWith(directory, keys, null) + after;
  });
  // Meerkat also reads UTF-8, so Java gets the file without a byte order mark, and with escapes.
  const clean = files.map((file) =>
    file.replace(/^\u00ef\u00bb\u00bf/, '').replace('\u00c3\u00a9', '\\u00e9'),
  );
  const answers = await askJava(directory, clean, `shared ${wanted.join(' ')}`);
  for (const [at, file] of files.entries()) {
    const config = configOf(directory, file);
    const ours =
      config === null
        ? 'refused'
        : [
            '',
            config.replica.tickTimeMs,
            config.replica.dataLogDir.replace(/[^ -~]/g, (c) => `{${c.charCodeAt(0)}}`),
            config.listener.port,
            config.listener.host ?? 'any',
          ].join('\t');
    assert.equal(ours, answers[at], file);
  }
});

const members = 'server.1=127.0.0.1:2888:3888\nserver.2=127.0.0.2:2888:3888\n';

/** Dynamic configuration files with additional lines of zoo.cfg. */
const dynamicFiles: readonly (readonly [content: string, more: string])[] = [
  [members, ''],
  [`\r\n# members\r\n ${members}\n\n`, ''],
  [`${members}version=100000000`, ''],
  [`${members}tickTime=3000`, ''],
  [`${members}clientPort=2181`, ''],
  [`${members}group.1=1:2`, ''],
  [`${members}weight.1=1`, ''],
  [members, 'server.3=127.0.0.3:2888:3888'],
  [members, 'group.1=1:2'],
  [members, 'version=5'],
  [members, 'quorumListenOnAllIPs=true'],
  ['server.1=127.0.0.1:2888:3888;2181\nserver.2=127.0.0.2:2888:3888', ''],
  ['server.1=127.0.0.1:2888:3888;2182\nserver.2=127.0.0.2:2888:3888', ''],
  ['server.1 127.0.0.1:2888:3888\nserver.2 : 127.0.0.2:2888:3888', ''],
  ['server.1=127.0.0.1:2888:3888:observer\nserver.2=127.0.0.2:2888:3888', ''],
];

peerTest('dynamic configuration files are parsed like in Java', java, async () => {
  const directory = temporaryDirectory('settings');
  writeFileSync(join(directory, 'myid'), '1\n');
  const files = dynamicFiles.map(([content, more], at) => {
    const path = join(directory, `members${at}`);
    writeFileSync(path, content, 'latin1');
    return `${fileWith(directory, ['server.1', 'server.2', 'server.3'], null)}dynamicConfigFile=${path} \n${more}\n`;
  });
  const answers = await askJava(directory, files, 'shared tickTime clientPort');
  for (const [at, file] of files.entries()) {
    const config = configOf(directory, file);
    const ours =
      config === null ? 'refused' : `\t${config.replica.tickTimeMs}\t${config.listener.port}`;
    assert.equal(ours, answers[at], `${file}---\n${dynamicFiles[at]?.[0]}`);
  }
});

/** These settings have the same value in all files. */
interface Case {
  readonly settings: Readonly<Record<string, KnownSetting>>;
  readonly value: string;
}

async function compare(cases: readonly Case[]): Promise<void> {
  const directory = temporaryDirectory('settings');
  writeFileSync(join(directory, 'myid'), '1\n');
  const files = cases.map(({ settings, value }) =>
    fileWith(directory, Object.keys(settings), value),
  );
  const names = cases.map(({ settings }) => {
    const keys = Object.keys(settings);
    return `${keys.every((key) => key in fileSettings) ? 'shared ' : ''}${keys.join(' ')}`;
  });
  const answers = await askJava(directory, files, names);
  const differences: string[] = [];
  for (const [at, { settings, value }] of cases.entries()) {
    const config = configOf(directory, files[at] as string);
    const expected = (answers[at] ?? '').split('\t').slice(1);
    for (const [index, [key, known]] of Object.entries(settings).entries()) {
      const theirs = expectedOf(known, expected[index] ?? 'refused', key in propertySettings);
      const ours = config === null ? 'refused' : String(known.of(config));
      const same = theirs === 'default' ? String(known.of(defaults(directory))) : theirs;
      if (ours !== same)
        differences.push(`${key}=${JSON.stringify(value)}: ${ours}, Java has ${same}`);
    }
  }
  assert.deepEqual(differences, []);
}

/** The output of `EffectiveSettings` for each file. */
async function askJava(
  directory: string,
  files: readonly string[],
  names: string | readonly string[],
): Promise<readonly string[]> {
  const input = files.map((file, at) => {
    const base64 = Buffer.from(file, 'latin1').toString('base64');
    return `${typeof names === 'string' ? names : names[at]}\n${base64}\n`;
  });
  const { stdout } = await runJava('EffectiveSettings', [directory], {
    input: input.join(''),
    systemProperties: { 'jdk.net.hosts.file': '/dev/null' },
  });
  return stdout.split('\n');
}

/** The configuration of one of three members, with replaced keys; null removes a key. */
function fileWith(directory: string, keys: readonly string[], value: string | null): string {
  const needed = {
    dataDir: directory,
    clientPort: '2181',
    tickTime: '2000',
    initLimit: '10',
    syncLimit: '5',
    'server.1': '127.0.0.1:2888:3888',
    'server.2': '127.0.0.2:2888:3888',
    'server.3': '127.0.0.3:2888:3888',
  };
  const others = Object.entries(needed).filter(([key]) => !keys.includes(key));
  const given = value === null ? [] : keys.map((key) => [key, value]);
  const lines = [...others, ...given].map(([key, text]) => `${key}=${text}`);
  return `${lines.join('\n')}\n`;
}

/** The effective settings, or null when the file is rejected. */
function configOf(directory: string, text: string): ServerConfig | null {
  const path = join(directory, 'zoo.cfg');
  writeFileSync(path, text, 'latin1');
  try {
    return readConfigurationFile(path).config;
  } catch (error) {
    if (error instanceof ConfigurationError) return null;
    throw error;
  }
}

function defaults(directory: string): ServerConfig {
  return configOf(directory, fileWith(directory, [], '')) as ServerConfig;
}

/** The expected value in Meerkat for a value in Java. */
function expectedOf(known: KnownSetting, theirs: string, hasDefault: boolean): string {
  const number = Number(theirs);
  if (theirs === 'refused' || theirs === 'fails') return hasDefault ? 'default' : 'refused';
  if (Number.isNaN(number)) return theirs;
  const isOutside = number < (known.min ?? number) || number > (known.max ?? number);
  if (isOutside) return hasDefault ? 'default' : 'refused';
  return String(known.meaning?.(number) ?? number);
}
