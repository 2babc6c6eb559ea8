import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as client from '@meerkat/client';
import * as opentelemetry from '@meerkat/client/opentelemetry';
import * as recipes from '@meerkat/client/recipes';
import * as testing from '@meerkat/testing';
import { repositoryRoot } from '../paths.ts';
import { typeErrorsIn } from '../type-errors.ts';
import type { ExampleBlock } from './example-blocks.ts';
import { surroundingsDeclarations } from './surroundings.ts';

/** An example as a module. */
export interface CompiledExample extends ExampleBlock {
  /** The URL of the module, which exports the function `example`. */
  readonly module: URL;
}

/** The compiled examples, or the messages of the compiler. */
export interface Compilation {
  readonly examples: readonly CompiledExample[];
  /** Names in doc comments that are declared without a type. */
  readonly undeclared: readonly string[];
  /**
   * The compiler's messages with the positions in the documents; empty when there are no errors.
   */
  readonly problems: string;
}

/**
 * The module that replaces `@meerkat/client`. It connects to the ensemble of the test instead of
 * any server.
 */
const clientOfExamples = `
import * as client from '@meerkat/client';
import type { TestEnsemble } from '@meerkat/testing';
export * from '@meerkat/client';
declare const ensemble: TestEnsemble;
export const connect: typeof client.connect = (_servers, options) => {
  return client.connect(ensemble.connectString, { ...options, ports: ensemble.ports });
};
export const open: typeof client.open = (_servers, options) => {
  return client.open(ensemble.connectString, { ...options, ports: ensemble.ports });
};
export const runWithSession: typeof client.runWithSession = (_servers, work, options) => {
  const { connectString, ports } = ensemble;
  return client.runWithSession(connectString, work, { ...options, ports });
};
`;

/**
 * Writes each example as a module into a folder of `.build`, and checks its types. Node.js runs the
 * modules as they are.
 *
 * @param surroundings declares the names that the examples use
 */
export function compileExamples(
  folderName: string,
  blocks: readonly ExampleBlock[],
  surroundings = surroundingsDeclarations,
): Compilation {
  const folder = join(repositoryRoot, '.build', folderName);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'surroundings.ts'), surroundings);
  writeFileSync(join(folder, 'client-of-examples.ts'), clientOfExamples);
  for (const [index, { code }] of blocks.entries()) {
    writeFileSync(join(folder, `example-${index}.ts`), moduleOf(code));
  }
  let messages = compile(folder);
  const undeclared = undeclaredIn(messages, blocks);
  if (undeclared.length > 0) {
    const declarations = undeclared.map((name) => `declare const ${name}: any;\n`);
    writeFileSync(join(folder, 'undeclared.d.ts'), declarations.join(''));
    messages = compile(folder);
  }
  const problems = messages.replaceAll(exampleName, (name, index: string) => {
    return blocks[Number(index)]?.where ?? name;
  });
  const examples = blocks.map((block, index) => {
    return { ...block, module: pathToFileURL(join(folder, `example-${index}.ts`)) };
  });
  return { examples, problems, undeclared };
}

const exampleName = /^.*?example-(\d+)[.]ts/gm;

function compile(folder: string): string {
  const files = readdirSync(folder).map((name) => join(folder, name));
  return typeErrorsIn(files, { noUnusedLocals: false });
}

/**
 * Finds undeclared functions and values in the examples of doc comments, which stand for parts of a
 * program. Undeclared types are errors.
 */
function undeclaredIn(messages: string, blocks: readonly ExampleBlock[]): string[] {
  const missing = messages.matchAll(/example-(\d+)[.]ts.* TS2304: Cannot find name '([a-z]\w*)'/g);
  const names = [...missing].filter(([, index]) => blocks[Number(index)]?.isEndless === true);
  return [...new Set(names.map(([, , name = '']) => name))];
}

/** Converts an example to a module: its own imports, the missing imports, then the rest. */
function moduleOf(code: string): string {
  const imports = /^import\b[^;]*;\n/gm;
  const own = code.match(imports)?.join('') ?? '';
  const names = new Set(code.match(/\b[A-Za-z]\w*\b/g));
  const imported = new Set(own.match(/\b[A-Za-z]\w*\b/g));
  const missing = (library: object): string =>
    Object.keys(library)
      .filter((name) => names.has(name) && !imported.has(name))
      .join(', ');
  return `${own.replaceAll(/'@?meerkat\/client'/g, "'./client-of-examples.ts'")}
import { ${missing(client)} } from './client-of-examples.ts';
import { ${missing(recipes)} } from '@meerkat/client/recipes';
import { ${missing(opentelemetry)} } from '@meerkat/client/opentelemetry';
import { ${missing(testing)} } from '@meerkat/testing';
export async function example(): Promise<void> {
${code.replaceAll(imports, '')}
}
`;
}
