/** Clients that sign in with SASL. Each returns the id that the server has given it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SaslCredential } from '@meerkat/client';
import { runProgramOk } from '../child-processes.ts';
import { withClient } from '../clients.ts';
import { programsDirectory, temporaryDirectory } from '../paths.ts';
import { pythonPath, zooKeeperClassPath } from '../peers.ts';
import { meerkatPath } from '../shipped-command.ts';

type Properties = Readonly<Record<string, string>>;

/** Writes a JAAS file, and returns the property that names it. */
export function jaasProperty(text: string): Properties {
  const path = join(temporaryDirectory('jaas'), 'jaas.conf');
  writeFileSync(path, text, { mode: 0o600 });
  return { 'java.security.auth.login.config': path };
}

export async function signInWithClient(
  server: string,
  sasl: SaslCredential,
): Promise<string | undefined> {
  const identities = await withClient({ connectString: server }, (zk) => zk.whoAmI(), { sasl });
  return identities.find(({ scheme }) => scheme === 'sasl')?.user;
}

export function signInWithShell(server: string, properties: Properties): Promise<string> {
  return run(process.execPath, [
    meerkatPath,
    'shell',
    ...flags(properties),
    '-server',
    server,
    'whoami',
  ]);
}

export function signInWithJava(server: string, properties: Properties): Promise<string> {
  const jvm = ['-XX:TieredStopAtLevel=1', '-cp', zooKeeperClassPath, ...flags(properties)];
  return run('java', [...jvm, 'org.apache.zookeeper.ZooKeeperMain', '-server', server, 'whoami']);
}

export function signInWithKazoo(server: string, options: Properties): Promise<string> {
  return run(pythonPath, [
    join(programsDirectory, 'kazoo_sasl.py'),
    server,
    JSON.stringify(options),
  ]);
}

function flags(properties: Properties): string[] {
  return Object.entries(properties).map(([key, value]) => `-D${key}=${value}`);
}

/** Returns the whole output if it has no id, so that a failed comparison shows it. */
async function run(command: string, args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await runProgramOk(command, args);
  return /^sasl: (.*)$/m.exec(stdout)?.[1] ?? stdout + stderr;
}
