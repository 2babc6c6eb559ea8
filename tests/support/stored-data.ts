/** The common part of the capture of a release's files and of the test that opens them. */

import { mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { ConnectOptions, StandardSchema, ZooKeeper } from '@meerkat/client';
import { runProgramOk } from './child-processes.ts';
import { digestId } from './clients.ts';
import { filesIn, temporaryDirectory } from './paths.ts';
import { freePort } from './ports.ts';
import type { Command } from './running-program.ts';
import type { Config } from './server-process.ts';

/** A znode as a client reads it. The data is in Latin-1, which has a character for each byte. */
export interface Znode {
  readonly path: string;
  readonly data: string | null;
  readonly acl: string;
  /** The values of `statFields`. */
  readonly stat: string;
}

const statFields = [
  'czxid',
  'mzxid',
  'pzxid',
  'ctimeMs',
  'mtimeMs',
  'version',
  'cversion',
  'aversion',
  'ephemeralOwner',
  'dataLength',
  'numChildren',
] as const;

/** The file `expected.json` of a folder: what the release has reported about these files. */
export interface Expected {
  readonly tree?: readonly Znode[];
  /** The open sessions, with their passwords in hexadecimal. */
  readonly sessions?: readonly { readonly id: string; readonly password: string }[];
  /** Commands that read the files, and the lines of JSON that they have printed. */
  readonly outputs?: Readonly<Record<string, readonly unknown[]>>;
  /** The last transaction. */
  readonly zxid?: number;
  /** Further facts, which depend on the format. */
  readonly facts?: unknown;
}

/** The name and password of the superuser. */
export const superuser = 'super:secret';

/** Signs in as the superuser. The session outlives every test, since a start renews its time. */
export const clientOptions: ConnectOptions = {
  auth: [{ scheme: 'digest', auth: superuser }],
  sessionTimeoutMs: 3_600_000,
};

/** The keys of zoo.cfg for writing and for reading. */
export const serverConfig: Config = {
  preAllocSize: 1,
  maxSessionTimeout: 3_600_000,
  extendedTypesEnabled: 'true',
  enforceQuota: 'true',
  'znode.container.checkIntervalMs': 100,
  'DigestAuthenticationProvider.superDigest': digestId(superuser),
};

/** The keys of zoo.cfg for an audit log in JSON, in the server's directory. */
export const auditConfig: Config = {
  'audit.enable': 'true',
  'audit.file': 'audit.json',
  'audit.format': 'json',
};

/** Makes changes whose audit lines have all fields, and closes the session. */
export async function writeAudited(zk: ZooKeeper): Promise<void> {
  await zk.create('/a');
  await zk.setData('/a', 'changed');
  await zk.setAcl('/a', [{ scheme: 'ip', id: '10.0.0.0/8', perms: 1 }]);
  await zk.delete('/missing').catch(() => {});
  await zk.close();
}

const anyValue: StandardSchema<unknown, unknown> = {
  '~standard': { version: 1, vendor: 'tests', validate: (value) => ({ value }) },
};

/** The keys of the configuration recipe. */
export const configKeys = { pool: { schema: anyValue }, greeting: { schema: anyValue } };

/** Reads a subtree, parents first. */
export async function readTree(zk: ZooKeeper, path = '/'): Promise<Znode[]> {
  const { data, stat } = await zk.getData(path);
  const entries = (await zk.getAcl(path)).acl;
  const acl = entries.map(({ scheme, id, perms }) => `${scheme}:${id}:${perms}`).join();
  const text = data === null ? null : Buffer.from(data).toString('latin1');
  // A member writes its present ports and the time into this znode at each start.
  const isConfig = path === '/zookeeper/config';
  const znode = {
    path,
    data: isConfig ? (text?.replace(ports, 'port') ?? null) : text,
    acl,
    stat: statFields.map((name) => (isConfig && name === 'mtimeMs' ? 0 : stat[name])).join(' '),
  };
  const names = (await zk.getChildren(path)).sort();
  const below = names.map((name) => readTree(zk, `${path === '/' ? '' : path}/${name}`));
  return [znode, ...(await Promise.all(below)).flat()];
}

/** Runs a command in a folder as the superuser, with the folder's key, and returns its output. */
export async function runIn(
  folder: string,
  [program, ...args]: Command,
  line: string,
): Promise<string> {
  const hasKey = readdirSync(folder).includes('backup.key');
  const env = {
    MEERKAT_AUTH: `digest ${superuser}`,
    ...(hasKey && { MEERKAT_KEY_FILE: 'backup.key' }),
  };
  const options = { cwd: folder, env };
  return (await runProgramOk(program, [...args, ...line.split(' ')], options)).stdout;
}

/** Runs a command with `--json`, and returns its lines without the path of the folder. */
export async function outputOf(folder: string, command: Command, line: string): Promise<unknown[]> {
  const text = (await runIn(folder, command, `${line} --json`)).replaceAll(folder, '.');
  return text
    .trim()
    .split('\n')
    .map((json) => JSON.parse(json) as unknown);
}

/** Returns the loopback address with free ports, as in a line of a member. */
export async function addressWithPorts(count: number): Promise<string> {
  let address = '127.0.0.1';
  for (let i = 0; i < count; i++) address += `:${await freePort()}`;
  return address;
}

/** Reads the certificates of a user in a folder of `meerkat init`. */
export function tlsOfUser(cluster: string, user: string): Record<'ca' | 'cert' | 'key', string> {
  const pem = (name: string): string => readFileSync(join(cluster, 'clients', user, name), 'utf8');
  return { ca: pem('ca.pem'), cert: pem('client.pem'), key: pem('client.pem') };
}

/** Creates a temporary directory, and returns its path without symbolic links. */
export function workFolder(): string {
  return realpathSync(temporaryDirectory('stored'));
}

/** The files that name their machine. In test data, they have placeholders instead. */
const localFiles = /^(zoo\.cfg.*|backup\.id|backup\.status|ensemble\.json|client\.properties)$/;

/** The range of `freePort`. */
const ports = /\b[12]\d{4}\b/g;

/** Copies files to the test data, with placeholders for the folder, the host name and the ports. */
export function saveFiles(from: string, to: string): void {
  copyFiles(from, to, (text) =>
    text
      .replaceAll(from, '{folder}')
      .replace(`"host": "${hostname()}"`, '"host": "{host}"')
      .replace(/(?<=:|Port=|Port": )[12]\d{4}\b/g, '{port $&}'),
  );
}

/** Copies test data to a temporary directory, fills in the placeholders, and returns its path. */
export async function openFiles(from: string): Promise<string> {
  const to = workFolder();
  const texts = filesIn(from).map((file) => readFileSync(join(from, file), 'latin1'));
  const newPorts = new Map<string, number>();
  for (const port of new Set(texts.join().match(/\{port \d+}/g))) {
    newPorts.set(port, await freePort());
  }
  copyFiles(from, to, (text) =>
    text
      .replaceAll('{folder}', to)
      .replace('{host}', hostname())
      .replace(/\{port \d+}/g, (port) => `${newPorts.get(port)}`),
  );
  return to;
}

/** The archives keep no modes, so all files get those of keys. */
function copyFiles(from: string, to: string, relocate: (text: string) => string): void {
  for (const file of filesIn(from)) {
    const bytes = readFileSync(join(from, file));
    const content = localFiles.test(basename(file)) ? relocate(bytes.toString()) : bytes;
    mkdirSync(dirname(join(to, file)), { recursive: true, mode: 0o700 });
    writeFileSync(join(to, file), content, { mode: 0o600 });
  }
}
