// `npm run generate`: generates the record codecs from the schema, the WebAssembly module,
// the record of the help texts, and the pages of docs/reference that say "Generated".
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../shared/set-up.mjs';
import { compiledWatPath, compileWat } from './compile-wat.mjs';

// The other packages may load only with the new records, so they are imported afterwards.
const { generateRecords } = await import('../../packages/protocol/src/records/generator.ts');
const { generateErrorsPage } = await import('../../packages/protocol/src/errors-page.ts');
writeFileSync(join(root, 'packages/protocol/src/records/generated.ts'), generateRecords());
writeFileSync(join(root, 'docs/reference/errors.md'), generateErrorsPage());

writeFileSync(compiledWatPath, await compileWat());

const { renderConfigurationPage } = await import('@meerkat/server');
writeFileSync(join(root, 'docs/reference/configuration.md'), renderConfigurationPage());

const { helpRecord, renderHelpRecord } = await import(
  '../../tests/process/promises/surface/help-record.ts'
);
writeFileSync(join(root, helpRecord), await renderHelpRecord());

const { renderReferencePages } = await import('./reference/pages.ts');
for (const [path, text] of await renderReferencePages()) writeFileSync(join(root, path), text);
