import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../../support/paths.ts';

/**
 * The routes, the fields of `/api/v1/` and the metrics that a server offers: a sorted list with
 * one fact on each line. No compiler tells a dashboard or a script that one of them is gone.
 */
export const recordPath: string = join(repositoryRoot, 'tests/process/promises/records/server.txt');

/** Reads the facts of the record. */
export function readRecord(): Set<string> {
  return new Set(readFileSync(recordPath, 'utf8').match(/.+/g));
}
