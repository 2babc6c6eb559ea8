import { dirname, join } from 'node:path';
import { errorText } from '@meerkat/protocol';
import {
  concernsSecurity,
  FileContentError,
  fileLimits,
  plainBytes,
  readBytesSync,
} from '@meerkat/protocol/node';
import { type JavaProperty, propertiesIn, wordsOf } from './java-arguments.ts';
import { ConfigurationError } from './settings/configuration-error.ts';
import { isUnknown } from './unknown-security-keys.ts';

/** The configuration to compare the flags with. */
export interface FlagCheck {
  /** The path of zoo.cfg; null without one. */
  readonly file: string | null;
  /** The environment variables of the server. */
  readonly environment: NodeJS.ProcessEnv;
  /** Whether a key would have an effect in zoo.cfg, but is not there. */
  readonly isMissing: (key: string) => boolean;
}

/**
 * Finds the settings that Java's server would get as `-Dkey=value`, and that this server lacks.
 * Only the image applies them: elsewhere, clients and brokers share these variables, and only a
 * shell can evaluate the scripts.
 *
 * @returns a warning for each variable or script with such keys. Values may be passwords, and are
 *   never shown.
 * @throws ConfigurationError when a flag restricts access and zoo.cfg lacks that restriction
 */
export function checkJavaFlags({ file, environment, isMissing }: FlagCheck): string[] {
  // Scripts of other distributions, and edited ones, pass further variables to Java.
  const others = Object.keys(environment).filter((name) => otherVariables.test(name));
  const names = [...imageVariables, ...serverVariables, ...others];
  const sources = new Map(names.map((name) => [name, environment[name] ?? '']));
  const paths = file === null ? [] : scripts.map((name) => join(dirname(file), name));
  for (const path of paths) sources.set(path, readScript(path));
  const isRestriction = ([key, value]: JavaProperty): boolean => {
    const [, prefix] = serverTrustStore.exec(key) ?? [];
    // The common store would take its place.
    if (prefix !== undefined) return value !== '' && !isMissing(`${prefix}trustStore.location`);
    return restrictions.test(key) && !/^(false|$)/i.test(value);
  };
  return [...sources].flatMap(([source, text]) => {
    const words = paths.includes(source) ? wordsOfScript(text) : wordsOf(text);
    const flags = propertiesIn(words, readFlagFile).filter(
      ([key]) => isMissing(key) || isUnknownSecurityKey(key),
    );
    const keys = [...new Set(flags.map(([key]) => key))].join(', ');
    const problem = `the -D flags in ${source} have no effect on the server; write these keys as key=value in zoo.cfg: ${keys}`;
    if (flags.some(isRestriction)) {
      throw new ConfigurationError(
        { file: file ?? 'arguments', line: 0 },
        `Cannot start without the required authentication: ${problem}`,
      );
    }
    const isOfServer = [...imageVariables, ...serverVariables, ...paths].includes(source);
    return flags.length > 0 && isOfServer ? [problem] : [];
  });
}

/**
 * Returns the system properties that Java's server would get and read, if a script of the image has
 * started this process; otherwise none.
 *
 * @param file the zoo.cfg, for a command. Unlike `zkServer.sh`, that has not run the scripts beside
 *   the file, so it takes those of their flags that need no shell.
 * @throws ConfigurationError when a file with flags cannot be read, with which Java fails too
 */
export function propertiesOfImage(
  environment: NodeJS.ProcessEnv,
  file?: string,
): Record<string, string> {
  if (environment.MEERKAT_APPLY_JAVA_FLAGS !== 'true') return {};
  const words = imageVariables.flatMap((name) => wordsOf(environment[name] ?? ''));
  const properties = propertiesIn(words, (path) => readFlagFile(path, true));
  for (const path of file === undefined ? [] : scripts.map((name) => join(dirname(file), name))) {
    const flags = propertiesIn(wordsOfScript(readScript(path)), readFlagFile);
    properties.push(...flags.filter(([, value]) => !/[$`]/.test(value)));
  }
  return Object.fromEntries(properties.filter(([key]) => keysOfServer.test(key)));
}

/** Other programs share the variables, so only keys with the prefix are meant for ZooKeeper. */
function isUnknownSecurityKey(key: string): boolean {
  return key.startsWith('zookeeper.') && isUnknown(key) && concernsSecurity(key);
}

/** Returns a script without comments and without the flags for clients. */
function readScript(path: string): string {
  return readFlagFile(path).replace(/^[ \t]*#.*|\bCLIENT_JVMFLAGS="[^"]*"/gm, '');
}

/** A script has its flags within the quotes of assignments. */
function wordsOfScript(text: string): string[] {
  return text.replace(/["']/g, '').match(/(?<![\w-])(-D|-XX:|@)[^\s;]+/g) ?? [];
}

/** Returns an empty text for a file that cannot be opened, unless it is required. */
function readFlagFile(path: string, isRequired = false): string {
  try {
    // Comments, and values that are not used, may be in any encoding.
    return plainBytes(readBytesSync(path, fileLimits.settingsBytesMax)).toString();
  } catch (error) {
    if (!(error instanceof FileContentError || isRequired)) return '';
    // The file may require authentication.
    const remedy = isRequired ? '; correct the file, or remove its name from the flags' : '';
    throw new ConfigurationError(
      { file: path, line: 0 },
      `Cannot check the flags of Java: ${errorText(error)}${remedy}`,
    );
  }
}

/**
 * In the order in which Java gets them, so that a later one prevails: the first two and the last
 * are read by the JVM, the others by `kafka-run-class.sh` and `zkServer.sh`.
 */
const imageVariables = [
  'JAVA_TOOL_OPTIONS',
  'JDK_JAVA_OPTIONS',
  'KAFKA_HEAP_OPTS',
  'KAFKA_JVM_PERFORMANCE_OPTS',
  'KAFKA_GC_LOG_OPTS',
  'KAFKA_JMX_OPTS',
  'KAFKA_LOG4J_OPTS',
  'KAFKA_OPTS',
  'EXTRA_ARGS',
  'SERVER_JVMFLAGS',
  'JVMFLAGS',
  '_JAVA_OPTIONS',
];
/** Read by the start scripts of HBase and Debian. */
const serverVariables = ['HBASE_ZOOKEEPER_OPTS', 'JAVA_OPTS'];
const otherVariables = /^(?!MEERKAT_|CLIENT_JVMFLAGS$).*(OPTS|OPTIONS|FLAGS|ARGS)$/;
/** The scripts beside zoo.cfg that `zkEnv.sh` and Debian's service run. */
const scripts = ['java.env', 'zookeeper-env.sh', 'environment'];
const keysOfServer =
  /^((zookeeper|jute|znode|fsync)\.|(readonlymode\.enabled|com\.sun\.net\.ssl\.checkRevocation|java\.security\.(auth\.login\.config|krb5\.conf))$)/;
/** Only a server reads these keys, so they cannot be meant for another program. */
const restrictions =
  /^zookeeper\.(sessionRequireClientSASLAuth|enforce\.auth\.enabled|admin\.(forceHttps|needClientAuth))$/i;
const serverTrustStore = /^zookeeper\.(ssl\.(?:quorum\.)?)server\.trustStore\.location$/;
