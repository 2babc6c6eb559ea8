import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { connect, type ZooKeeper } from '@meerkat/client';
import { temporaryDirectory } from '../paths.ts';
import { type ServerOptions, ServerProcess } from '../server-process.ts';
import { backup } from './backup-commands.ts';

/** The part of `backup list --json` that tests look at. */
export interface ListedLine {
  readonly reason: string;
  readonly gaps: readonly { after: string; before: string }[];
  readonly ranges: readonly { from: string; through: string; fullBackups: unknown[] }[];
}

/** Returns the lines of a store. */
export async function listedLines(
  store: string,
  env: Record<string, string> = {},
): Promise<ListedLine[]> {
  const output = await backup(['list', '--json', '--store', store], env);
  return (JSON.parse(output) as { lines: ListedLine[] }).lines;
}

/** A standalone server with a client. */
export interface ConnectedServer {
  readonly server: ServerProcess;
  readonly configuration: string;
  readonly zk: ZooKeeper;
}

/** Starts a server and connects to it. Both are closed after the test. */
export async function connectedServer(
  t: TestContext,
  options: ServerOptions = {},
): Promise<ConnectedServer> {
  // A copy of the data has this session without its client. An expiry would add a transaction.
  const sessionTimeoutMs = 600_000;
  const config = { maxSessionTimeout: sessionTimeoutMs, ...options.config };
  const server = await ServerProcess.start({ ...options, config });
  const zk = await connect(server.connectString, { sessionTimeoutMs });
  t.after(async () => {
    await zk.close();
    await server.kill();
  });
  return { server, configuration: join(server.directory, 'zoo.cfg'), zk };
}

/** Runs `backup get`, and returns a directory for a `ServerProcess`. */
export async function fetchedDirectory(
  args: readonly string[],
  env: Record<string, string> = {},
): Promise<string> {
  const directory = temporaryDirectory('fetched');
  await backup(['get', join(directory, 'data'), ...args], env);
  return directory;
}

/** Creates children of the root, and returns the zxid of the last one. */
export async function createZnodes(
  zk: ZooKeeper,
  count: number,
  data: string | Uint8Array = 'data',
): Promise<number> {
  await Promise.all(
    Array.from({ length: count }, () => zk.create('/n-', data, { mode: 'persistentSequential' })),
  );
  return Number((await zk.getData('/')).stat.pzxid);
}
