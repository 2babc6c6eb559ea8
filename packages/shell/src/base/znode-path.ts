import { checkStringPath, PathFault, pathFaultOf, pathFaultOffsetOf } from '@meerkat/protocol';
import { CliError } from './cli-error.ts';

/**
 * Validates a path, with the error messages of zkCli (`common/PathUtils.java`).
 *
 * @throws CliError with exit code 1
 */
export function checkPath(path: string): void {
  const result = checkStringPath(path);
  if (result === 0) return;
  const fault = pathFaultOf(result);
  const reason = `${faultTexts[fault]} @${pathFaultOffsetOf(result)}`;
  throw new CliError(endTexts[fault] ?? `Invalid path string "${path}" caused by ${reason}`);
}

/** Validates the path of a sequential znode, to which a number will be appended. */
export function checkSequentialPath(path: string): void {
  checkPath(`${path}1`);
}

/** The faults at the ends of a path, which have no offset. */
const endTexts: Partial<Record<PathFault, string>> = {
  [PathFault.empty]: 'Path length must be > 0',
  [PathFault.noLeadingSlash]: 'Path must start with / character',
  [PathFault.trailingSlash]: 'Path must not end with / character',
};

const faultTexts: Partial<Record<PathFault, string>> = {
  [PathFault.nullCharacter]: 'null character not allowed',
  [PathFault.emptyName]: 'empty node name specified',
  [PathFault.relativeName]: 'relative paths not allowed',
  [PathFault.invalidCharacter]: 'invalid character',
};
