import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { API, type Checker, SymbolFlags, type Type } from 'typescript/unstable/sync';
import { type ExportedType, TypeFacts } from './type-facts.ts';

/** The packages whose entry points programs import. */
const packages = ['client', 'testing', 'server'];

/**
 * Entry points for other packages of this repository, which docs/reference/upgrading.md does not
 * cover.
 */
const internalEntries = [
  ...['kit', 'members', 'offline', 'record', 'static'].map((name) => `@meerkat/server/${name}`),
  '@meerkat/testing/hooks',
];

/** The simulator's entry point: it exposes the inside of the client, so only its names count. */
const namesOnly = ['@meerkat/client/core'];

interface EntryPoint {
  readonly name: string;
  readonly owner: string;
  readonly module: string;
  readonly declarations: string;
}

/**
 * The facts of all exports of a built checkout.
 *
 * @param recorded the facts of the record, which decide where a type is described in place
 */
export async function declarationFacts(
  root: string,
  recorded: ReadonlySet<string>,
): Promise<string[]> {
  const entries = packages.flatMap((owner) => entryPointsOf(root, owner));
  // The compiler reads this file from memory.
  const project = join(root, 'tsconfig.surface.json');
  const configuration = JSON.stringify({
    extends: './tsconfig.base.json',
    compilerOptions: { types: ['node'], composite: false, noEmit: true },
    files: entries.map(({ declarations }) => declarations),
  });
  const readFile = (path: string) => (join(path) === project ? configuration : undefined);
  const api = new API({ cwd: root, fs: { readFile } });
  try {
    const [{ program, checker } = fail(`open ${project}`)] = api
      .updateSnapshot({ openProjects: [project] })
      .getProjects();
    const facts: string[] = [];
    const exported: ExportedType[] = [];
    for (const { name, owner, module, declarations } of entries) {
      const file = program.getSourceFile(declarations) ?? fail(`read ${declarations}`);
      const values = (await import(pathToFileURL(module).href)) as object;
      const symbols = checker.getExportsOfModule(checker.getSymbolAtLocation(file) ?? fail(name));
      for (const symbol of symbols) {
        for (const { kind, type } of meaningsOf(checker, symbol, symbol.name in values)) {
          facts.push(`export ${name} ${kind} ${symbol.name}`);
          if (!namesOnly.includes(name)) exported.push({ owner, name: symbol.name, kind, type });
        }
      }
    }
    return [...facts, ...new TypeFacts(checker, exported, recorded).collect()];
  } finally {
    api.close();
  }
}

function entryPointsOf(root: string, owner: string): EntryPoint[] {
  const folder = join(root, 'packages', owner);
  const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
    exports: Record<string, { types: string; default: string }>;
  };
  const entries = Object.entries(exports).map(([subpath, files]) => ({
    name: `@meerkat/${owner}${subpath.slice(1)}`,
    owner,
    module: join(folder, files.default),
    declarations: join(folder, files.types),
  }));
  return entries.filter(({ name }) => !internalEntries.includes(name));
}

/** A class is a value and a type, unless it is exported with `export type`. */
function meaningsOf(
  checker: Checker,
  exported: Parameters<Checker['getAliasedSymbol']>[0],
  isValue: boolean,
): Pick<ExportedType, 'kind' | 'type'>[] {
  const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  const value: Type | undefined = isValue ? checker.getTypeOfSymbol(symbol) : undefined;
  const type =
    symbol.flags & SymbolFlags.Type ? checker.getDeclaredTypeOfSymbol(symbol) : undefined;
  return [
    ...(value === undefined ? [] : [{ kind: 'value', type: value } as const]),
    ...(type === undefined ? [] : [{ kind: 'type', type } as const]),
  ];
}

function fail(action: string): never {
  throw new Error(`Cannot ${action}; run npm run build`);
}
