/** A module hook that makes the packages report their branches to coverage.ts. */
import { createHash } from 'node:crypto';
import { registerHooks, stripTypeScriptTypes } from 'node:module';
import { type AnyNode, parse } from 'acorn';

/** A change to a source file, with which a test checks that the fuzzer finds faults. */
export interface PlantedFault {
  /** The end of the file's path. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

/** Instruments the packages that this thread loads from now on. */
export function instrumentPackages(faults: readonly PlantedFault[]): void {
  registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      const path = /\/packages\/((?!simulator)[\w-]+\/src\/.*)/.exec(url)?.[1];
      if (path === undefined || loaded.format !== 'module-typescript') return loaded;
      const source = Buffer.from(loaded.source as Uint8Array).toString();
      return { ...loaded, format: 'module', source: changed(path, source, faults) };
    },
  });
}

/** Returns a module as JavaScript, with its faults and the calls that report its branches. */
function changed(path: string, original: string, faults: readonly PlantedFault[]): string {
  let source = original;
  for (const { find, replace } of faults.filter(({ file }) => path.endsWith(file))) {
    if (!source.includes(find)) throw new Error(`Cannot plant a fault: ${path} lacks "${find}"`);
    source = source.replace(find, replace);
  }
  // Numbers that come from the path do not depend on the order in which modules are loaded.
  const firstBranch = createHash('sha1').update(path).digest().readUIntBE(0, 3);
  const coverage = JSON.stringify(new URL('coverage.ts', import.meta.url));
  const header = `import { onBranch as $branch } from ${coverage};`;
  // The parser reads only JavaScript. Types become spaces, so stack traces keep their lines.
  return header + instrument(stripTypeScriptTypes(source), firstBranch);
}

/**
 * Passes every condition through `$branch`, and calls it at the start of every block and case.
 * Line numbers stay the same.
 */
function instrument(source: string, firstBranch: number): string {
  const insertions: [offset: number, text: string][] = [];
  const call = (): string => ` $branch(${firstBranch + 2 * insertions.length},`;
  const visit = (node: AnyNode): void => {
    const first = firstStatementOf(node);
    if (first) insertions.push([first.start, `${call()} true);`]);
    const condition = conditionOf(node);
    if (condition) insertions.push([condition.start, `${call()} (`], [condition.end, '))']);
    for (const child of Object.values(node).flat()) if (isNode(child)) visit(child);
  };
  visit(parse(source, { ecmaVersion: 'latest', sourceType: 'module' }));
  // The sort is stable: at the same offset, an outer node comes before an inner one.
  insertions.sort(([a], [b]) => a - b);
  let result = '';
  let copied = 0;
  for (const [offset, text] of insertions) {
    result += source.slice(copied, offset) + text;
    copied = offset;
  }
  return result + source.slice(copied);
}

function firstStatementOf(node: AnyNode): AnyNode | undefined {
  if (node.type === 'SwitchCase') return node.consequent[0];
  return node.type === 'BlockStatement' ? node.body[0] : undefined;
}

function conditionOf(node: AnyNode): AnyNode | null | undefined {
  if (node.type === 'LogicalExpression') return node.left;
  return node.type !== 'SwitchCase' && 'test' in node ? node.test : null;
}

function isNode(value: unknown): value is AnyNode {
  return typeof value === 'object' && value !== null && 'type' in value;
}
