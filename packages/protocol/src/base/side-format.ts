/**
 * The version of the files that Meerkat keeps beside those of ZooKeeper
 * (docs/internals/formats.md). JSON has it in the field `format`, other text in a first line such
 * as `format 1`. Without a marker it is 1.
 */
export const sideFormat = 1;

/** The first line of a text that is not JSON. */
export const formatLine: string = `format ${sideFormat}\n`;

/** Returns the version in the first line of a text; undefined without one. */
export function formatOfText(text: string): number | undefined {
  const digits = /^format (\d+)/.exec(text)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/**
 * Returns why this release cannot read a version, to follow the name of a file; null if it can.
 *
 * @param newest a later version that this file can have too
 */
export function unknownFormatText(format: unknown, newest: number = sideFormat): string | null {
  if (format === undefined || format === sideFormat || format === newest) return null;
  return `has format ${JSON.stringify(format)}, but this release reads format ${newest}`;
}
