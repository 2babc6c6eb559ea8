import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, globSync } from 'node:fs';
import { createRequire } from 'node:module';
import { type TestContext, test } from 'node:test';
import {
  applicationPath,
  consumersPath,
  guestPath,
  porcupinePath,
  runnersPath,
  zooKeeperJarsPath,
  zooKeeperSourcePath,
} from './paths.ts';

/** The folders of tests/programs/applications. */
export type Application = 'kafka' | 'solr' | 'hbase' | 'hdfs' | 'dubbo' | 'curator' | 'chdb';

/**
 * The programs that the tests use, with their paths as installed by Debian or npm. A test names its
 * peers and is skipped when one is not installed.
 */
export type PeerName =
  | 'java'
  | 'javac'
  | 'zookeeper.jar'
  | 'zkCli.sh'
  | 'curator'
  | 'curator-x-discovery'
  | 'curl'
  | 'python'
  | 'kazoo'
  | 'pure-sasl'
  | 'krb5kdc'
  | 'kazoo-suite'
  | 'c-suite'
  | 'gcc'
  | 'spin'
  | 'porcupine'
  | 'libzookeeper_mt'
  | 'keytool'
  | 'chromium'
  | 'prometheus'
  | 'zip'
  | 'dpkg-deb'
  | 'qemu-user'
  | 'machine'
  | 'containers'
  | 'overlay-root'
  | 'systemd-analyze'
  | 'openssl'
  | 'jks-js'
  | 'node-zookeeper-client'
  | 'npm-consumers'
  | 'bash'
  | 'nc'
  | 'image-programs'
  | 'network-namespaces'
  | 'nft'
  | 'zsh'
  | 'fish'
  | 'util-linux'
  | 'vitest'
  | 'jest'
  | 'mariadb'
  | 'ansible'
  | `application ${Application}`;

const javaLibraries = '/usr/share/java';

/** Debian's Chromium, unless the variable `CHROMIUM` names another one. */
export const chromiumPath: string = process.env.CHROMIUM ?? '/usr/bin/chromium';

/** Debian's Python, which has Debian's kazoo, independent of the PATH. */
export const pythonPath = '/usr/bin/python3';

/** The programs of Debian's JDK 17, for the peers that cannot run on the Java of the PATH. */
export const java17Path: string = `/usr/lib/jvm/java-17-openjdk-${process.arch === 'x64' ? 'amd64' : process.arch}/bin`;

/** Whether `ZOOKEEPER` selects an earlier version than the reference. */
export const isEarlierZooKeeper: boolean = ['3.8', '3.9'].includes(process.env.ZOOKEEPER ?? '');

/** Whether `ZOOKEEPER=3.8` selects Debian's ZooKeeper instead of the reference version. */
export const isZooKeeper38: boolean = process.env.ZOOKEEPER === '3.8';

/** The class path of ZooKeeper, with slf4j-simple, which logs to stderr. */
export const zooKeeperClassPath: string =
  process.env.ZOOKEEPER_CLASSPATH ?? classPathOf(process.env.ZOOKEEPER);

/** The class path of ZooKeeper with Curator's recipes and service discovery. */
export const curatorClassPath: string = jars(
  'curator-x-discovery',
  'curator-recipes',
  'curator-framework',
  'curator-client',
  'guava',
  'jackson-databind',
  'jackson-core',
  'jackson-annotations',
  'zookeeper',
  'zookeeper-jute',
  'slf4j-simple',
);

const detectors: Record<PeerName, () => boolean> = {
  java: () => runs('java', ['-version']),
  javac: () => runs('javac', ['-version']),
  'zookeeper.jar': () =>
    zooKeeperClassPath.split(':').every((path) => existsSync(path.replace(/\*$/, ''))),
  'zkCli.sh': () => existsSync('/usr/share/zookeeper/bin/zkCli.sh'),
  curator: () => existsSync(`${javaLibraries}/curator-recipes.jar`),
  'curator-x-discovery': () => existsSync(`${javaLibraries}/curator-x-discovery.jar`),
  mariadb: () => existsSync('/usr/sbin/mariadbd'),
  curl: () => runs('curl', ['--version']),
  python: () => existsSync(pythonPath),
  kazoo: () => existsSync(pythonPath) && runs(pythonPath, ['-c', 'import kazoo']),
  'pure-sasl': () => runs(pythonPath, ['-c', 'import puresasl, kerberos']),
  krb5kdc: () =>
    ['/usr/sbin/krb5kdc', '/usr/sbin/kadmin.local', '/usr/bin/kinit'].every(existsSync) &&
    resolves('koffi'),
  'kazoo-suite': () =>
    runs(pythonPath, ['-c', 'import kazoo, pytest, mock, objgraph, puresasl, kerberos']),
  'c-suite': () =>
    existsSync(zooKeeperSourcePath) &&
    ['cppunit', 'openssl', 'sasl'].every((name) => existsSync(`/usr/include/${name}`)) &&
    ['make', 'g++'].every((program) => runs(program, ['--version'])),
  gcc: () => process.platform === 'linux' && runs('gcc', ['--version']),
  spin: () => runs('spin', ['-V']),
  porcupine: () => existsSync(porcupinePath),
  libzookeeper_mt: () =>
    existsSync('/usr/include/zookeeper/zookeeper.h') && runs('gcc', ['--version']),
  chromium: () => existsSync(chromiumPath),
  prometheus: () => ['prometheus', 'promtool'].every((program) => runs(program, ['--version'])),
  keytool: () => runs('keytool', ['-help']),
  zip: () => process.platform === 'linux' && runs('zip', ['-v']),
  'dpkg-deb': () => runs('dpkg-deb', ['--version']),
  'qemu-user': () => {
    const machine = process.arch === 'x64' ? 'aarch64' : 'x86_64';
    const libraries = ['libatomic.so.1', 'libstdc++.so.6'];
    return (
      existsSync(`/usr/bin/qemu-${machine}`) &&
      libraries.every((name) => existsSync(`/usr/${machine}-linux-gnu/lib/${name}`))
    );
  },
  machine: () => hasGuest('machine'),
  containers: () => hasGuest('containers'),
  // Only root may create these namespaces.
  'overlay-root': () => runs('unshare', ['--mount', '--net', '--pid', '--fork', 'ip', 'link']),
  'systemd-analyze': () => runs('systemd-analyze', ['--version']),
  openssl: () => runs('openssl', ['version']),
  'jks-js': () => resolves('jks-js'),
  'node-zookeeper-client': () => resolves('node-zookeeper-client'),
  'npm-consumers': () => existsSync(`${consumersPath}/node_modules/node-26-${process.arch}`),
  bash: () => runs('bash', ['--version']),
  nc: () => existsSync('/usr/bin/nc.openbsd'),
  'image-programs': () =>
    ['busybox', 'curl', 'dpkg-query', 'nc.openbsd', 'tini', 'wget'].every((name) =>
      existsSync(`/usr/bin/${name}`),
    ),
  'network-namespaces': () => runs('unshare', ['--net', 'ip', 'link', 'add', 'type', 'veth']),
  nft: () => existsSync('/usr/sbin/nft'),
  zsh: () => runs('zsh', ['--version']),
  fish: () => runs('fish', ['--version']),
  'util-linux': () => ['script', 'setpriv'].every((program) => runs(program, ['--version'])),
  vitest: () => existsSync(`${runnersPath}/node_modules/vitest`),
  ansible: () => existsSync('/usr/bin/ansible-playbook'),
  jest: () => existsSync(`${runnersPath}/node_modules/jest`),
  'application kafka': () => existsSync(applicationPath('kafka')),
  'application solr': () => existsSync(applicationPath('solr')),
  'application hbase': () => [applicationPath('hbase'), `${java17Path}/javac`].every(existsSync),
  'application hdfs': () => existsSync(applicationPath('hdfs')),
  'application dubbo': () => existsSync(applicationPath('dubbo')),
  'application curator': () => existsSync(applicationPath('curator')),
  'application chdb': () => existsSync(applicationPath('chdb')),
};

const detected = new Map<PeerName, boolean>();

/** Whether `peer` is installed. Checked once per process. */
export function hasPeer(peer: PeerName): boolean {
  let present = detected.get(peer);
  if (present === undefined) {
    present = detectors[peer]();
    detected.set(peer, present);
  }
  return present;
}

/** Options of a peer test. */
export interface PeerTestOptions {
  /** Timeout of the test. Default 120,000 ms. */
  readonly timeoutMs?: number;
}

/**
 * Registers a test that needs `peers`. The test is skipped when a peer is missing. With
 * `PEERS=required` in the environment it fails instead. `PEERS=none` allows no peer at all.
 */
export function peerTest(
  name: string,
  peers: readonly PeerName[],
  fn: (context: TestContext) => Promise<void> | void,
  options: PeerTestOptions = {},
): void {
  if (process.env.PEERS === 'none' && peers.length > 0) {
    throw new Error(
      `Cannot run "${name}": it needs ${peers.join(', ')}, and npm test may need only Node.js. Make it an integration test in tools/tests/levels.mjs.`,
    );
  }
  const missing = peers.filter((peer) => !hasPeer(peer));
  const timeout = options.timeoutMs ?? 120_000;
  if (missing.length === 0) {
    void test(name, { timeout }, fn);
    return;
  }
  const reason = `peer not installed: ${missing.join(', ')}`;
  if (process.env.PEERS === 'required') {
    void test(name, () => {
      throw new Error(
        `Cannot run "${name}": ${reason}, and PEERS=required. Install it with .ci/install-peers.`,
      );
    });
    return;
  }
  void test(name, { skip: reason }, () => {});
}

/** The version of the installed ZooKeeper, for diagnostics. */
export function javaZooKeeperVersion(): string {
  return execFileSync(
    'java',
    ['-cp', zooKeeperClassPath, 'org.apache.zookeeper.version.VersionInfoMain'],
    { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] },
  ).trim();
}

function classPathOf(version: string | undefined): string {
  switch (version) {
    case undefined:
      return `${zooKeeperJarsPath('zookeeper')}/*`;
    case '3.9':
      return `${zooKeeperJarsPath('zookeeper-3.9')}/*`;
    case '3.8':
      // The manifest of Debian's jar has all its dependencies except the two for TLS. Only Debian's
      // Java finds the native part of Debian's snappy, so that of the reference comes first.
      return [
        ...globSync(`${zooKeeperJarsPath('zookeeper')}/snappy-java*.jar`),
        jars('zookeeper', 'zookeeper-jute', 'slf4j-simple', 'netty-codec', 'netty-resolver'),
      ].join(':');
    default:
      throw new Error(`Cannot select ZooKeeper: ZOOKEEPER is ${version}, expected 3.8 or 3.9`);
  }
}

function jars(...names: readonly string[]): string {
  return names.map((name) => `${javaLibraries}/${name}.jar`).join(':');
}

function resolves(name: string): boolean {
  try {
    createRequire(import.meta.url).resolve(name);
    return true;
  } catch {
    return false;
  }
}

function runs(command: string, args: readonly string[]): boolean {
  return spawnSync(command, args, { stdio: 'ignore' }).status === 0;
}

/** Options of a JVM that starts quickly and needs little processor time. */
export const quickStart: readonly string[] = [
  '-Xmx512m',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
];

/** The arguments of `java` that start ZooKeeper's stock server, without the path of zoo.cfg. */
export function javaServerArguments(options: readonly string[] = quickStart): string[] {
  const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
  return [...options, '-cp', zooKeeperClassPath, main];
}

/** The arguments of `java` that start zkCli as its script does, but without a log. */
export function zkCliArguments(args: readonly string[]): string[] {
  const options = [...quickStart, '-Dorg.slf4j.simpleLogger.defaultLogLevel=off'];
  return [...options, '-cp', zooKeeperClassPath, 'org.apache.zookeeper.ZooKeeperMain', ...args];
}

function hasGuest(guest: 'machine' | 'containers'): boolean {
  return existsSync(`${guestPath(guest)}/built-by`) && runs('qemu-system-x86_64', ['--version']);
}
