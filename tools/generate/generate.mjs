// `npm run generate`: generates the record codecs from the schema, the WebAssembly module,
// docs/reference/errors.md, docs/reference/configuration.md, and the record of the help texts.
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
const helpModule = join(root, 'tests/dist/process/promises/surface/help-record.js');
const { helpRecord, renderHelpRecord } =
  /** @type {{ helpRecord: string, renderHelpRecord: () => Promise<string> }} */ (
    await import(pathToFileURL(helpModule).href)
  );
writeFileSync(join(root, helpRecord), await renderHelpRecord());

/** @param {string} project */
function compile(project) {
  if (runTool('tsc', ['-b', project]) !== 0) process.exit(1);
}
