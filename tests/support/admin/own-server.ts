import { writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { temporaryDirectory } from '../paths.ts';
import { freePort } from '../ports.ts';
import { meerkatCommand, RunningProgram } from '../running-program.ts';
import { configure } from './default-server.ts';

/** The server of `npm start` on free ports, run by an account with a list of servers of its own. */
export interface OwnServer {
  readonly server: string;
  readonly url: string;
  /** The variables of that account. */
  readonly env: Record<string, string>;
  /** Starts it, also again. Resolves with its process and the sign-in link that it has printed. */
  readonly start: () => Promise<{ program: RunningProgram; link: string }>;
}

/** @param edit changes the text of its zoo.cfg */
export async function ownServer(
  t: TestContext,
  edit: (text: string) => string = (text) => text,
): Promise<OwnServer> {
  const [port, adminPort] = [await freePort(), await freePort()];
  const file = configure([`admin.serverPort=${adminPort}`]);
  const text = await readFile(file, 'utf8');
  writeFileSync(file, edit(text.replace('clientPort=0', `clientPort=${port}`)));
  const env = otherAccount();
  const start = async () => {
    const args = ['server', '--log-format', 'pretty', file];
    const program = new RunningProgram(args, join(file, '..'), meerkatCommand, env);
    t.after(() => program.close());
    const [, link = ''] = await program.printed(/Console: \S+\n(?:.* superuser: (\S+)\n)?/);
    return { program, link };
  };
  return { server: `127.0.0.1:${port}`, url: `http://127.0.0.1:${adminPort}`, env, start };
}

/** Returns the variables of an account that runs no server. */
export function otherAccount(): Record<string, string> {
  return { XDG_STATE_HOME: temporaryDirectory('state') };
}

/** Returns the header with the key in the file of a sign-in link. */
export async function keyHeader(link: string): Promise<{ 'meerkat-local-key': string }> {
  const [, key = ''] = /#key=([\w-]+)/.exec(await readFile(fileURLToPath(link), 'utf8')) ?? [];
  return { 'meerkat-local-key': key };
}
