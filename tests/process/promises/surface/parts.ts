import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/paths.ts';
import { commandFacts } from './commands.ts';
import { declarationFacts } from './declarations.ts';
import { keyFacts, serverFacts } from './server.ts';

/** A part of the public surface, with its record. */
export interface SurfacePart {
  readonly name: string;
  readonly recordPath: string;
  /** Finds the facts of a built checkout. */
  readonly factsOf: (root: string, recorded: ReadonlySet<string>) => Promise<string[]>;
}

/** All parts of the public surface. */
export const surfaceParts: readonly SurfacePart[] = Object.entries({
  declarations: declarationFacts,
  commands: commandFacts,
  keys: keyFacts,
  server: serverFacts,
}).map(([name, factsOf]) => {
  const recordPath = join(repositoryRoot, 'tests/process/promises/records', `${name}.txt`);
  return { name, recordPath, factsOf };
});
