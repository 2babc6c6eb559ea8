// Compiles the engine's WebAssembly text into a TypeScript module, so that the engine reads no
// file.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import loadWabt from 'wabt';
import { root } from '../shared/set-up.mjs';

/** The path of the generated module. */
export const compiledWatPath = join(root, 'packages/engine/src/simd/generated.ts');

/** Returns the text of the generated module. */
export async function compileWat() {
  const text = readFileSync(join(root, 'packages/engine/src/simd/checksums.wat'), 'utf8');
  const module = (await loadWabt()).parseWat('checksums.wat', text, { simd: true });
  module.validate();
  const hex = Buffer.from(module.toBinary({}).buffer).toString('hex');
  return [
    '// Generated from checksums.wat by `npm run generate`. Do not edit.',
    '',
    '/** The compiled module. */',
    'export const checksumsModuleHex: string = `',
    ...(hex.match(/.{1,96}/g) ?? []),
    '`;',
    '',
  ].join('\n');
}
