import { adminLimits } from '../base/limits.ts';

/**
 * Cuts a list of names or paths after `listedPathBytesMax`. A single one can have a megabyte.
 *
 * @param extraLength is added to the length of each
 */
export function firstNames(names: readonly string[], extraLength = 0): string[] {
  let length = 0;
  return names.filter((name) => {
    const hasRoom = length < adminLimits.listedPathBytesMax;
    length += name.length + extraLength;
    return hasRoom;
  });
}
