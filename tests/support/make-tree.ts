import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { track } from './child-processes.ts';
import { javaArguments } from './java-programs.ts';
import type { ServerProcess } from './server-process.ts';

/**
 * Runs TreeMaker.java, which creates nodes of all kinds under `/name`. Kills the server while one
 * of the two sessions is open, so that sessions and ephemeral nodes are also on disk.
 */
export async function makeTreeAndKill(server: ServerProcess, name: string): Promise<void> {
  const args = await javaArguments('TreeMaker');
  const maker = track(
    spawn('java', [...args, server.connectString, name], { stdio: ['pipe', 'pipe', 'inherit'] }),
  );
  const lines: string[] = [];
  for await (const line of createInterface({ input: maker.stdout })) {
    lines.push(line);
    if (line.startsWith('READY')) break;
  }
  await server.kill();
  maker.stdin.end();
  if (lines.length === 0) throw new Error(`TreeMaker failed\n${server.logTail()}`);
}
