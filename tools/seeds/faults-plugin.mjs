// Puts several deliberate faults into the bundle of one worker. Each affected module is bundled in
// its original and its faulty versions, and the name of the worker selects one. So the engine needs
// no switches, and a fault adds a few kilobytes instead of another bundle.
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { mutants } from '#packages/simulator/src/mutants/mutants.ts';
import { faultySourceOf, sourceUrlOf } from '#packages/simulator/src/mutants/mutation.ts';

/**
 * @param {readonly string[]} names of the faults. A worker with another name fails to start
 * @returns {import('esbuild').Plugin}
 */
export function faultsPlugin(names) {
  const faults = mutants
    .filter(({ name }) => names.includes(name))
    .map((mutant) => ({ ...mutant, path: fileURLToPath(sourceUrlOf(mutant)) }));
  const known = JSON.stringify(faults.map(({ name }) => name));
  const filter = new RegExp(faults.map(({ path }) => `${basename(path)}$`).join('|'));
  return {
    name: 'deliberate faults',
    setup(build) {
      build.initialOptions.banner = {
        js: `if (!${known}.includes(self.name)) throw new Error('Unknown fault: ' + self.name);`,
      };
      build.onLoad({ filter }, ({ path, suffix }) => {
        const own = faults.filter((fault) => fault.path === path);
        if (own.length === 0 || suffix === '?original') return null;
        const fault = own.find(({ name }) => suffix === `?${name}`);
        const contents = fault ? faultySourceOf(fault) : selector(path, own);
        return { contents, loader: 'ts' };
      });
    },
  };
}

/**
 * Returns a module with the exports of the selected version of a module.
 * @param {string} path
 * @param {readonly { name: string }[]} faults
 */
function selector(path, faults) {
  const file = basename(path);
  const source = readFileSync(path, 'utf8');
  const exported = source.match(/(?<=^export (?:async )?(?:class|const|function\*?) )\w+/gm) ?? [];
  const choices = faults.map(({ name }, index) => `self.name === '${name}' ? faulty${index} : `);
  return [
    ...faults.map(({ name }, index) => `import * as faulty${index} from './${file}?${name}';`),
    `import * as original from './${file}?original';`,
    `export * from './${file}?original';`,
    `export const { ${exported.join(', ')} } = ${choices.join('')}original;`,
  ].join('\n');
}
