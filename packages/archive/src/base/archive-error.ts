/** A failure that the operator can act on. The message says what failed, why, and what to do. */
export class ArchiveError extends Error {
  override readonly name: string = 'ArchiveError';
}

/** A file of a source cannot be used, and another attempt would not help. */
export class DamagedFileError extends ArchiveError {}
