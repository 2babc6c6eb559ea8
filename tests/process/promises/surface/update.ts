/* `npm run surface`: adds new facts to the records of the public surface, and never drops one. */

import { repositoryRoot } from '../../../harness/paths.ts';
import { surfaceParts } from './parts.ts';
import { readRecord, updateRecord } from './record.ts';

for (const { name, recordPath, factsOf } of surfaceParts) {
  try {
    // The facts depend on the record, so new ones can lead to further ones.
    for (let count = -1; count !== 0; ) {
      const facts = await factsOf(repositoryRoot, readRecord(recordPath));
      count = updateRecord(recordPath, facts).added.length;
      console.log(`${name}: ${count === 0 ? 'up to date' : `${count} new facts`}`);
    }
  } catch (error) {
    console.error(`Cannot update the record of ${name}: ${(error as Error).message}`);
    process.exitCode = 1;
  }
}
