/**
 * Returns the rows or systems that an option names, or all without the option.
 * @template {{ name: string, kind?: string }} T
 * @param {string} option
 * @param {T[]} all
 * @param {string[] | undefined} names
 */
export function choose(option, all, names) {
  const known = new Set(all.flatMap(({ name, kind = name }) => [kind, name]));
  if (names?.some((name) => !known.has(name))) {
    throw new Error(
      `Cannot measure: ${option} is ${names.join(',')}, expected some of ${[...known].join(', ')}`,
    );
  }
  return all.filter(({ name, kind }) => names?.some((n) => n === name || n === kind) ?? true);
}
