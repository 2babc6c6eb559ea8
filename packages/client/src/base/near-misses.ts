/**
 * Whether a key is a misspelling of a name: in another case, without its unit, with `max` or `min`
 * in front, or with one wrong, missing, further or swapped letter. A long name may have two.
 */
export function isNearMiss(key: string, name: string): boolean {
  const given = key.toLowerCase().replace(/[-_]/g, '');
  const right = name.toLowerCase();
  if (`${given}ms` === right || given.replace(/^(max|min)(.+)/, '$2$1') === right) return true;
  const editsMax = right.length < 3 ? 0 : right.length < 8 ? 1 : 2;
  return isWithin(given, right, editsMax);
}

function isWithin(a: string, b: string, edits: number): boolean {
  if (a === b) return true;
  if (edits === 0 || Math.abs(a.length - b.length) > edits) return false;
  let at = 0;
  while (a[at] === b[at]) at++;
  const after = (inA: number, inB: number): boolean =>
    isWithin(a.slice(at + inA), b.slice(at + inB), edits - 1);
  const isSwap = a[at] === b[at + 1] && a[at + 1] === b[at];
  return after(1, 1) || after(1, 0) || after(0, 1) || (isSwap && after(2, 2));
}
