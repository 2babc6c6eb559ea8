/**
 * Returns the seeds of a test: 1 to `lastByDefault`, or `first..last` from an environment variable.
 * For example, `MODEL_SEEDS=17..17` runs one seed that has failed.
 */
export function seedRange(variable: string, lastByDefault: number) {
  const text = process.env[variable] ?? `1..${lastByDefault}`;
  const [first = 1, last = first] = text.split('..').map(Number);
  return { first, last, count: last - first + 1 };
}
