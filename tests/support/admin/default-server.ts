import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { repositoryRoot, temporaryDirectory } from '../paths.ts';
import { RunningProgram } from '../running-program.ts';

/** Writes the configuration of `npm start` with a free client port and further lines. */
export function configure(lines: readonly string[]): string {
  const directory = temporaryDirectory('admin');
  const text = readFileSync(join(repositoryRoot, 'conf/standalone.cfg'), 'utf8')
    .replace('clientPort=2181', 'clientPort=0')
    .replace('./data', directory);
  writeFileSync(join(directory, 'zoo.cfg'), text + lines.join('\n'));
  return join(directory, 'zoo.cfg');
}

export function run(
  t: TestContext,
  lines: readonly string[],
  options: string[] = [],
): RunningProgram {
  const server = new RunningProgram(['server', ...options, configure(lines)], repositoryRoot);
  t.after(() => server.close());
  return server;
}

/** Takes a port, unless another program has it. */
export async function occupy(t: TestContext, port: number): Promise<number> {
  const other = createServer().listen(port, '127.0.0.1');
  t.after(() => other.close());
  await once(other, 'listening').catch(() => {});
  return (other.address() as AddressInfo | null)?.port ?? port;
}
