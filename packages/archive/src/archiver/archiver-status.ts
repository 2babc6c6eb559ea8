import { field, type Shape } from '../store/documents.ts';

/** The result of an archiver's last round. Times are in ms since 1970. */
export interface ArchiverStatus {
  /**
   * | state | meaning |
   * |---|---|
   * | `archiving` | it has stored the member's new transactions, if there were any |
   * | `standby` | another archiver goes first |
   * | `waiting` | the member or its files do not allow progress |
   * | `spooling` | the store is down |
   */
  readonly state: 'archiving' | 'standby' | 'waiting' | 'spooling';
  /**
   * The reason for `waiting` or `spooling`. In the other states, a warning that another ensemble
   * has the newest line of the store, or null.
   */
  readonly problem: string | null;
  readonly updatedMs: number;
  /** The end of the backup; null while it is unknown. */
  readonly storedZxid: number | null;
  /** The number of the line that has `storedZxid`. Earlier releases do not write it. */
  readonly storedLine?: number | null;
  /**
   * The backup has reached the zxid that the member had at this time. Its age is counted from here,
   * so it does not grow while there are no writes. Null until that is known.
   */
  readonly completeMs: number | null;
  readonly spoolBytes: number;
  /** Whether the store is down and the spool takes no more transactions. */
  readonly isSpoolFull: boolean;
}

/** The fields of `ArchiverStatus`. */
export const archiverStatusShape: Shape<ArchiverStatus> = {
  state: field.oneOf('archiving', 'standby', 'waiting', 'spooling'),
  problem: field.orNull(field.text),
  updatedMs: field.natural,
  storedZxid: field.orNull(field.natural),
  storedLine: field.optional(field.orNull(field.natural)),
  completeMs: field.orNull(field.natural),
  spoolBytes: field.natural,
  isSpoolFull: field.flag,
};
