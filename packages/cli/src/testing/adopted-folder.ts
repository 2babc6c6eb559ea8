import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { Change } from '../base/change.ts';
import { type Adoption, adoptEnsemble } from '../folder/adopt-ensemble.ts';
import { InitFolder } from '../folder/init-folder.ts';
import { environmentPath, parseService, type Service } from '../machine/unit-properties.ts';
import { unitText } from '../machine/unit-text.ts';

interface AdoptedFolder extends Adoption {
  readonly folder: InitFolder;
  /** The zoo.cfg of member 1. */
  readonly file: string;
}

/** Adopts the members zk1 to zk3, which do not run, with further lines in their zoo.cfg. */
export function adoptedFolder(t: TestContext, ...lines: string[]): Promise<AdoptedFolder> {
  return adopt(memberFile(t, ...lines));
}

/** Writes the files of zk1, and returns its zoo.cfg. */
export function memberFile(t: TestContext, ...lines: string[]): string {
  const root = mkdtempSync(join(tmpdir(), 'meerkat-adopt-'));
  t.after(() => rmSync(root, { recursive: true }));
  const [file, data] = [join(root, 'zoo.cfg'), join(root, 'data')];
  mkdirSync(join(data, 'version-2'), { recursive: true });
  writeFileSync(join(data, 'myid'), '1');
  writeFileSync(join(data, 'version-2/currentEpoch'), '3');
  const members = [1, 2, 3].map((id) => `server.${id}=zk${id}:2888:3888`);
  const usual = [`dataDir=${data}`, 'initLimit=10', 'syncLimit=5', 'clientPort=2181'];
  writeFileSync(file, [...usual, ...members, ...lines, ''].join('\n'));
  return file;
}

/** Writes the folder beside that file. */
export async function adopt(file: string, service: Service | null = null): Promise<AdoptedFolder> {
  const folder = new InitFolder(join(dirname(file), 'cluster'));
  const adoption = await adoptEnsemble(
    folder,
    file,
    undefined,
    new Change(false, () => {}),
    service,
  );
  return { ...adoption, folder, file };
}

/** The usual unit, with this zoo.cfg, a text in /etc/default/meerkat, and further lines. */
export function serviceWith(file: string, environment: string, dropIn = ''): Service {
  const read = (path: string): string => (path === environmentPath ? environment : '');
  return { ...parseService(unitText(['meerkat']) + dropIn, read), file };
}
