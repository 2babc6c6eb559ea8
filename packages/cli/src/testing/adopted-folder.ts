import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type Adoption, adoptEnsemble } from '../init/adopt-ensemble.ts';
import { InitFolder } from '../init/init-folder.ts';

interface AdoptedFolder extends Adoption {
  readonly folder: InitFolder;
  /** The zoo.cfg of member 1. */
  readonly file: string;
}

/** Adopts the members zk1 to zk3, which do not run, with further lines in their zoo.cfg. */
export async function adoptedFolder(t: TestContext, ...lines: string[]): Promise<AdoptedFolder> {
  const root = mkdtempSync(join(tmpdir(), 'meerkat-adopt-'));
  t.after(() => rmSync(root, { recursive: true }));
  const [file, data] = [join(root, 'zoo.cfg'), join(root, 'data')];
  mkdirSync(join(data, 'version-2'), { recursive: true });
  writeFileSync(join(data, 'myid'), '1');
  writeFileSync(join(data, 'version-2/currentEpoch'), '3');
  const members = [1, 2, 3].map((id) => `server.${id}=zk${id}:2888:3888`);
  const usual = [`dataDir=${data}`, 'initLimit=10', 'syncLimit=5', 'clientPort=2181'];
  writeFileSync(file, [...usual, ...members, ...lines, ''].join('\n'));
  const folder = new InitFolder(join(root, 'cluster'));
  const adoption = await adoptEnsemble(folder, file, undefined, () => {});
  return { ...adoption, folder, file };
}
