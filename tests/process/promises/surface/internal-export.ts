import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Imports a value that a package does not export, from whichever of its files declares it. */
export async function internalExport<Value>(
  root: string,
  owner: string,
  name: string,
): Promise<Value> {
  const folder = join(root, 'packages', owner);
  const declaration = new RegExp(`^export (const|(async )?function) ${name}\\b`, 'm');
  const files = readdirSync(join(folder, 'src'), { recursive: true, encoding: 'utf8' }).filter(
    (file) =>
      file.endsWith('.ts') && declaration.test(readFileSync(join(folder, 'src', file), 'utf8')),
  );
  const [file] = files;
  if (file === undefined || files.length > 1) {
    throw new Error(
      `Cannot import ${name}: ${files.length} files of packages/${owner} export it, expected one; if it has a new name, use that in the caller`,
    );
  }
  const module = pathToFileURL(join(folder, 'dist', file.replace(/ts$/, 'js')));
  return ((await import(module.href)) as Record<string, Value>)[name] as Value;
}
