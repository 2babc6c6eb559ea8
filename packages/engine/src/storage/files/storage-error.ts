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
 * | `zxidMissing` | the files of a member lack a transaction that `historyId` has recorded |
 * | `chainLost` | the files have had a chain, and none can be read |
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
  | 'zxidMissing'
  | 'chainLost'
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
  /** The row of the table in `start-table.ts` that refuses the files. */
  readonly row?: string;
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
    const row = place.row === undefined ? '' : `; row ${place.row} of the start`;
    const fault = `${what} (${place.file}${offset}${record}${row})`;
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

  /** Returns the same fault as that of a row. */
  inRow(row: string, remedy: string = this.remedy): StorageError {
    return new StorageError(this.kind, { ...this.#place, row }, this.#what, remedy);
  }
}

/**
 * The faults that an operator can accept. With `tree`, the server keeps the recovered tree and its
 * files. With `salvage` there is none, so it makes one of all that can be read.
 */
const acceptances: Partial<Record<StorageErrorKind, 'tree' | 'salvage'>> = {
  digestMismatch: 'tree',
  logsMissing: 'tree',
  zxidMissing: 'tree',
  chainLost: 'tree',
  historyIdDamaged: 'tree',
  logGap: 'salvage',
  logHeaderDamaged: 'salvage',
  logRecordDamaged: 'salvage',
  logWithoutSnapshot: 'salvage',
  snapshotDamaged: 'salvage',
  historiesMixed: 'salvage',
};

/** Whether the files have changed since they were written, so that a leader can replace them. */
export function isDamage({ kind }: StorageError): boolean {
  return kind !== 'directoryMissing' && kind !== 'misplacedFiles' && kind !== 'formatUnknown';
}

/** Whether an operator can accept a database in spite of this error. */
export function isAcceptable({ kind }: StorageError): boolean {
  return acceptances[kind] !== undefined;
}

/** Whether the tree that an operator can accept comes from `salvage`. */
export function needsSalvage({ kind }: StorageError): boolean {
  return acceptances[kind] === 'salvage';
}
