import { dirname, join } from 'node:path';
import {
  concernsSecurity,
  FileContentError,
  fileLimits,
  plainBytes,
  readBytesSync,
} from '@meerkat/protocol/node';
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
 * Finds the settings that Java's server would get as `-Dkey=value`. They are not applied: clients
 * and brokers share these variables, and only a shell can evaluate the scripts.
 *
 * @returns a warning for each variable or script with such keys. Values may be passwords, and are
 *   never shown.
 * @throws ConfigurationError when a flag restricts access and zoo.cfg lacks that restriction
 */
export function checkJavaFlags({ file, environment, isMissing }: FlagCheck): string[] {
  const sources = new Map(variables.map((name) => [name, environment[name] ?? '']));
  const paths = file === null ? [] : scripts.map((name) => join(dirname(file), name));
  for (const path of paths) sources.set(path, readScript(path));
  const isRestriction = (whole: string): boolean => {
    const [, prefix] = serverTrustStore.exec(whole) ?? [];
    if (prefix === undefined) return requiresAuthentication.test(whole);
    // The common store would take its place.
    return !isMissing(`${prefix}trustStore.location`);
  };
  return [...sources].flatMap(([source, text]) => {
    const flags = [...text.matchAll(flag)].filter(
      ([, key = '']) => isMissing(key) || isUnknownSecurityKey(key),
    );
    if (flags.length === 0) return [];
    const keys = [...new Set(flags.map(([, key]) => key))].join(', ');
    const problem = `the -D flags in ${source} have no effect on the server; write these keys as key=value in zoo.cfg: ${keys}`;
    if (!flags.some(([whole]) => isRestriction(whole))) return [problem];
    throw new ConfigurationError(
      { file: file ?? 'arguments', line: 0 },
      `Cannot start without the required authentication: ${problem}`,
    );
  });
}

/** Other programs share the variables, so only keys with the prefix are meant for ZooKeeper. */
function isUnknownSecurityKey(key: string): boolean {
  return key.startsWith('zookeeper.') && isUnknown(key) && concernsSecurity(key);
}

/**
 * Returns a script without comments and without the flags for clients; empty if it cannot be
 * opened.
 */
function readScript(path: string): string {
  try {
    // Only the keys of flags are used, so values and comments may be in any encoding.
    const text = plainBytes(readBytesSync(path, fileLimits.settingsBytesMax)).toString();
    return text.replace(/^[ \t]*#.*|\bCLIENT_JVMFLAGS="[^"]*"/gm, '');
  } catch (error) {
    if (!(error instanceof FileContentError)) return '';
    // The script may require authentication.
    throw new ConfigurationError(
      { file: path, line: 0 },
      `Cannot check the flags of Java: ${error.message}`,
    );
  }
}

/** Read by the start scripts of ZooKeeper, Kafka, HBase and Debian, and by the JVM itself. */
const variables = [
  'SERVER_JVMFLAGS',
  'JVMFLAGS',
  'KAFKA_OPTS',
  'EXTRA_ARGS',
  'HBASE_ZOOKEEPER_OPTS',
  'JAVA_OPTS',
  'JAVA_TOOL_OPTIONS',
  'JDK_JAVA_OPTIONS',
];
/** The scripts beside zoo.cfg that `zkEnv.sh` and Debian's service run. */
const scripts = ['java.env', 'zookeeper-env.sh', 'environment'];
const flag = /(?<![\w-])-D([\w.-]+)=\S*/g;
/** Only a server reads these keys, so they cannot be meant for another program. */
const requiresAuthentication =
  /^-Dzookeeper\.(?:sessionRequireClientSASLAuth|enforce\.auth\.enabled)=(?!["']?false)/i;
const serverTrustStore = /^-Dzookeeper\.(ssl\.(?:quorum\.)?)server\.trustStore\.location=./;
