import {
  type ProgramOptions,
  type ProgramResult,
  runProgram,
  runProgramOk,
} from './child-processes.ts';
import { meerkatPath } from './shipped-command.ts';

/** Runs the command `meerkat` of this clone. */
export function runMeerkat(
  args: readonly string[],
  options?: ProgramOptions,
): Promise<ProgramResult> {
  return runProgram(process.execPath, [meerkatPath, ...args], options);
}

/** Runs the command `meerkat` of this clone, which must exit with 0. */
export function runMeerkatOk(
  args: readonly string[],
  options?: ProgramOptions,
): Promise<ProgramResult> {
  return runProgramOk(process.execPath, [meerkatPath, ...args], options);
}
