import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type * as client from '../browser.ts';
import type * as recipes from '../recipes/index.ts';

/** Loads the client and the recipes once more, as in a program that mixes two packages. */
export async function loadSecondCopy(): Promise<typeof client & typeof recipes> {
  const folder = mkdtempSync(join(tmpdir(), 'meerkat-client-'));
  const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
  const load = <T>(file: string) => import(pathToFileURL(join(folder, file)).href) as Promise<T>;
  try {
    const filter = (path: string): boolean => !path.endsWith('.test.ts');
    cpSync(pathOf('..'), folder, { recursive: true, filter });
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    symlinkSync(pathOf('../../../../node_modules'), join(folder, 'node_modules'), 'junction');
    return {
      ...(await load<typeof client>('browser.ts')),
      ...(await load<typeof recipes>('recipes/index.ts')),
    };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
