import { decodeUtf8, formatOfText, unknownFormatText } from '@meerkat/protocol';
import type { Disk } from '../../base/ports.ts';
import { StorageError } from './storage-error.ts';

/**
 * Reads a small text file of Meerkat's own.
 *
 * @returns null when it is missing
 * @throws StorageError `formatUnknown`
 */
export function readSideFile(disk: Pick<Disk, 'readSmallFile'>, file: string): string | null {
  const bytes = disk.readSmallFile(file);
  if (bytes === null) return null;
  const text = decodeUtf8(bytes, 0, bytes.length);
  requireKnownFormat(file, formatOfText(text));
  return text;
}

/** @throws StorageError `formatUnknown` when a later release has written the file */
export function requireKnownFormat(file: string, format: unknown): void {
  const problem = unknownFormatText(format);
  if (problem === null) return;
  throw new StorageError(
    'formatUnknown',
    { file },
    `The file ${problem}`,
    'Start the release that has written it.',
  );
}
