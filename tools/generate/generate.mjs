// `npm run generate`: generates the record codecs from the schema, the WebAssembly module, and the
// pages that are derived from the sources: docs/reference/errors.md,
// docs/reference/configuration.md and docs/reference/commands.md.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root, runTool } from '../shared/set-up.mjs';
import { compiledWatPath, compileWat } from './compile-wat.mjs';

// The other packages may compile only with the new records, so their pages come second.
compile('packages/protocol');
const { generateRecords } = await import('../../packages/protocol/dist/records/generator.js');
const { generateErrorsPage } = await import('../../packages/protocol/dist/errors-page.js');
writeFileSync(join(root, 'packages/protocol/src/records/generated.ts'), generateRecords());
writeFileSync(join(root, 'docs/reference/errors.md'), generateErrorsPage());

writeFileSync(compiledWatPath, await compileWat());

compile('packages/server');
const { renderConfigurationPage } = await import('@meerkat/server');
writeFileSync(join(root, 'docs/reference/configuration.md'), renderConfigurationPage());

compile('tests');
const commandsPage = join(root, 'tests/dist/process/promises/surface/commands-page.js');
const { renderCommandsPage } = /** @type {{ renderCommandsPage: () => Promise<string> }} */ (
  await import(pathToFileURL(commandsPage).href)
);
writeFileSync(join(root, 'docs/reference/commands.md'), await renderCommandsPage());

/** @param {string} project */
function compile(project) {
  if (runTool('tsc', ['-b', project]) !== 0) process.exit(1);
}
