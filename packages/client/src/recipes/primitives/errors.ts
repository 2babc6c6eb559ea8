import { hasInstance } from '../../base/shared-classes.ts';

/**
 * A call reached its `timeoutMs`. Its lock nodes and watches are removed in the background; a write
 * that was sent may still take effect. `cause` has the server's refusal or the error of the last
 * attempt to connect, if that was the reason.
 */
export class WaitTimeoutError extends Error {
  static override readonly [Symbol.hasInstance]: (value: unknown) => boolean = hasInstance;
  protected static readonly meerkatClass: string = 'WaitTimeoutError';
  override readonly name: string = 'WaitTimeoutError';
  /** True if an update of an atomic value or of a configuration was sent and may take effect. */
  declare readonly mayHaveHappened?: boolean;
}

/**
 * A lease is lost, or may be: the session ended, the connection was lost, or another client deleted
 * the znode. The reason of `Lease.lost`; `cause` has the underlying error, if there is one.
 */
export class LeaseLostError extends Error {
  static override readonly [Symbol.hasInstance]: (value: unknown) => boolean = hasInstance;
  protected static readonly meerkatClass: string = 'LeaseLostError';
  override readonly name: string = 'LeaseLostError';
}

/**
 * The numbers of a recipe are used up: the server's counter for sequential znodes, after 2^31
 * changes below one parent, or the ids of an `IdSequence`. The order of further znodes would be
 * undefined, so locks, elections and queues reject them. Delete the path of such a recipe while it
 * is not in use.
 */
export class NumbersUsedUpError extends Error {
  static override readonly [Symbol.hasInstance]: (value: unknown) => boolean = hasInstance;
  protected static readonly meerkatClass: string = 'NumbersUsedUpError';
  override readonly name: string = 'NumbersUsedUpError';
}

/** No instance of the service is available. */
export class NoInstanceError extends Error {
  static override readonly [Symbol.hasInstance]: (value: unknown) => boolean = hasInstance;
  protected static readonly meerkatClass: string = 'NoInstanceError';
  override readonly name: string = 'NoInstanceError';
}

/** Another client has bound the name. */
export class NameTakenError extends Error {
  static override readonly [Symbol.hasInstance]: (value: unknown) => boolean = hasInstance;
  protected static readonly meerkatClass: string = 'NameTakenError';
  override readonly name: string = 'NameTakenError';
}
