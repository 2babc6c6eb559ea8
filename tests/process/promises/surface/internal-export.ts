import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/**
 * Imports a value that a package does not export, from whichever of its files declares it.
 *
 * @param owners the packages that have had the value in some release
 */
export async function internalExport<Value>(
  root: string,
  owners: readonly string[],
  name: string,
): Promise<Value> {
  const declaration = new RegExp(`^export (const|(async )?function) ${name}\\b`, 'm');
  const modules = owners.flatMap((owner) => {
    const source = join(root, 'packages', owner, 'src');
    return (existsSync(source) ? readdirSync(source, { recursive: true, encoding: 'utf8' }) : [])
      .filter(
        (file) =>
          file.endsWith('.ts') && declaration.test(readFileSync(join(source, file), 'utf8')),
      )
      .map((file) => join(source, file));
  });
  const [module] = modules;
  if (module === undefined || modules.length > 1) {
    throw new Error(
      `Cannot import ${name}: ${modules.length} files of ${owners.join(' and ')} export it, expected one; if it has a new name, use that in the caller`,
    );
  }
  return ((await import(pathToFileURL(module).href)) as Record<string, Value>)[name] as Value;
}
