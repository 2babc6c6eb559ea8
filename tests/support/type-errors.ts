import { join } from 'node:path';
import { API, formatDiagnostics } from 'typescript/sync';
import { repositoryRoot } from './paths.ts';

/**
 * Checks the types in some files with the options of the repository. `tsc` would also check all
 * sources that the files import, which takes several times as long.
 *
 * @param changedOptions options of the compiler that differ from those of the repository
 * @returns the messages as `tsc` prints them; empty when there are no errors
 */
export function typeErrorsIn(files: readonly string[], changedOptions: object = {}): string {
  using api = new API({ cwd: repositoryRoot });
  const { options } = api.parseConfigFile(join(repositoryRoot, 'tsconfig.json'));
  using program = api.createProgram(files, { ...options, ...changedOptions });
  const errors = [
    ...program.getProgramDiagnostics(),
    ...files.flatMap((file) => program.getSyntacticDiagnostics(file)),
    ...files.flatMap((file) => program.getSemanticDiagnostics(file)),
  ];
  return formatDiagnostics(errors, program);
}
