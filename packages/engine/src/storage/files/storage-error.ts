/**
 * The faults of a data directory:
 *
 * | kind | meaning |
 * |---|---|
 * | `directoryMissing` | a data directory is missing and must not be created |
 * | `databaseMissing` | there are no files, and nothing says that this is intended |
 * | `misplacedFiles` | snapshots in the log directory, or logs in the snapshot directory |
 * | `fileNameDamaged` | the zxid in a file name is beyond 2^53 |
 * | `logHeaderDamaged` | a log file does not start with a log header |
 * | `logRecordDamaged` | a record has a wrong checksum, or is no transaction |
 * | `logGap` | transactions are missing between two others |
 * | `logWithoutSnapshot` | there are logs, but no snapshot to replay them on |
 * | `snapshotDamaged` | no snapshot can be used together with the logs |
 * | `epochsDisagree` | `currentEpoch`, `acceptedEpoch` and the last transaction contradict each
 * other |
 * | `digestMismatch` | the recovered tree has another digest than its last transaction |
 * | `logsMissing` | `dataLogDir` is not that of the last start, or the newest logs are gone |
 * | `historiesMixed` | the two data directories have different history ids |
 * | `historyIdDamaged` | the files of a member have a `historyId`, but none that can be read |
 * | `filesOfMember` | a standalone server has the files of a member of an ensemble |
 * | `formatUnknown` | a later release has written a file in a format of its own |
 * | `foundingRefused` | the server is empty, and its store has a backup or cannot be read |
 * | `truncateImpossible` | the log cannot be cut after the requested transaction |
 */
export type StorageErrorKind =
  | 'directoryMissing'
  | 'databaseMissing'
  | 'misplacedFiles'
  | 'fileNameDamaged'
  | 'logHeaderDamaged'
  | 'logRecordDamaged'
  | 'logGap'
  | 'logWithoutSnapshot'
  | 'snapshotDamaged'
  | 'epochsDisagree'
  | 'digestMismatch'
  | 'logsMissing'
  | 'historiesMixed'
  | 'historyIdDamaged'
  | 'filesOfMember'
  | 'formatUnknown'
  | 'foundingRefused'
  | 'truncateImpossible';

/** The place of a fault. Fields that do not apply are absent. */
export interface StorageErrorPlace {
  readonly file: string;
  /** Offset in the uncompressed file. */
  readonly offset?: number;
  /** Number of the record in its file, starting at 0. */
  readonly record?: number;
}

/**
 * A data directory that cannot be trusted as it is. A standalone server refuses to start with it; a
 * member of an ensemble gets its state from the leader. The message contains the place and the
 * remedy.
 */
export class StorageError extends Error {
  override readonly name: string = 'StorageError';
  readonly kind: StorageErrorKind;
  readonly file: string;
  readonly offset: number | null;
  readonly record: number | null;
  /** The message without the remedy. */
  readonly fault: string;
  /** The remedy for the operator, as a sentence. */
  readonly remedy: string;
  readonly #place: StorageErrorPlace;
  readonly #what: string;

  constructor(kind: StorageErrorKind, place: StorageErrorPlace, what: string, remedy: string) {
    const offset = place.offset === undefined ? '' : `, offset ${place.offset}`;
    const record = place.record === undefined ? '' : `, record ${place.record}`;
    const fault = `${what} (${place.file}${offset}${record})`;
    super(`${fault}. ${remedy}`);
    this.fault = fault;
    this.kind = kind;
    this.file = place.file;
    this.offset = place.offset ?? null;
    this.record = place.record ?? null;
    this.remedy = remedy;
    this.#place = place;
    this.#what = what;
  }

  /** Returns the same fault with another remedy. */
  withRemedy(remedy: string): StorageError {
    return new StorageError(this.kind, this.#place, this.#what, remedy);
  }
}
