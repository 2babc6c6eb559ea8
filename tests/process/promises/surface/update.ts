/* `npm run surface`: adds new routes, fields and metrics to the record, and drops none. */

import { writeFileSync } from 'node:fs';
import { readRecord, recordPath } from './record.ts';
import { serverFacts } from './server.ts';

const recorded = readRecord();
const facts = new Set([...recorded, ...(await serverFacts(recorded))]);
writeFileSync(recordPath, `${[...facts].sort().join('\n')}\n`);
console.log(`Recorded ${facts.size - recorded.size} new facts.`);
