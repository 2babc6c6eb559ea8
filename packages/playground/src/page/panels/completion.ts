/**
 * Extends the path at the end of a line as far as it is unambiguous, by at most one level. Returns
 * the line itself if there is nothing to add.
 */
export function completePath(line: string, paths: Iterable<string>): string {
  const typed = /\s(\/\S*)$/.exec(line)?.[1];
  if (typed === undefined) return line;
  const endings = [...paths]
    .filter((path) => path !== '/' && path.startsWith(typed))
    .map((path) => path.slice(typed.length))
    .filter((ending) => !ending.includes('/'));
  let common = endings[0] ?? '';
  for (const ending of endings) while (!ending.startsWith(common)) common = common.slice(0, -1);
  return line + common;
}
