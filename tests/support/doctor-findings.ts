import { runMeerkat } from './meerkat.ts';
import type { ServerProcess } from './server-process.ts';

interface Finding {
  readonly check: string;
  readonly level: string;
  readonly measured: string;
}

/** Runs `meerkat doctor` for a server, and returns the texts of critical findings in its files. */
export async function damageOf({ configPath }: ServerProcess): Promise<string[]> {
  const args = ['doctor', configPath, '--json'];
  const { stdout, stderr } = await runMeerkat(args);
  const lines = stdout.split('\n').filter((line) => line !== '');
  const findings = lines.map((line) => JSON.parse(line) as Finding);
  const ofFiles = findings.filter(({ check }) => check === 'data files');
  if (ofFiles.length === 0) throw new Error(`The doctor has read no files\n${stdout}${stderr}`);
  return ofFiles.filter(({ level }) => level === 'critical').map(({ measured }) => measured);
}
