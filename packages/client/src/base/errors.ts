import { ErrorCode, errorTable } from '@meerkat/protocol';
import { hasInstance } from './shared-classes.ts';

/** Details of a `ZooKeeperError` besides its code. */
export interface ZooKeeperErrorDetails {
  /** The failed action, as in "get the data of". */
  readonly action?: string;
  /** The path as the caller gave it. */
  readonly path?: string;
  /** Replaces the meaning of the code in the error table. */
  readonly meaning?: string;
  /** Replaces the whole message, which by default consists of `action`, `path` and the code. */
  readonly message?: string;
  /** The underlying error: for a lost connection, why it was lost. */
  readonly cause?: unknown;
  /** True when the request never left this client. */
  readonly neverSent?: boolean;
  /** For a failed `multi`: the failed operation, and the code of each one. */
  readonly multi?: FailedMulti;
}

/** How the operations of a failed `multi` ended. */
export interface FailedMulti {
  /** The operation that failed, counted from 0; the error's code is its code. */
  readonly index: number;
  /**
   * One per operation: 0 before `index` (rolled back), the reason at `index`, -2 after it (not
   * run).
   */
  readonly codes: readonly number[];
}

/**
 * An operation failed. Every code of ZooKeeper's error table has a subclass: test for the class
 * (`error instanceof NoNodeError`) or the code (`error.code === ErrorCode.noNode`), not for the
 * message.
 */
export class ZooKeeperError extends Error {
  static override readonly [Symbol.hasInstance]: (value: unknown) => boolean = hasInstance;
  protected static readonly meerkatClass: string = 'ZooKeeperError';
  override readonly name: string = 'ZooKeeperError';
  /** ZooKeeper's code, `KeeperException.Code`. */
  readonly code: number;
  /** The path of the failed operation as the caller gave it, null when it has none. */
  readonly path: string | null;
  /**
   * True when the outcome is unknown: the connection was lost, the call timed out, or the client
   * ended, after the request was sent. Read the znode to find out.
   */
  readonly mayHaveHappened: boolean;
  /** For a failed `multi`, how each operation ended; else null. */
  readonly multi: FailedMulti | null;

  constructor(code: number, details: ZooKeeperErrorDetails = {}) {
    super(
      formatMessage(code, details),
      details.cause === undefined ? {} : { cause: details.cause },
    );
    this.code = code;
    this.path = details.path ?? null;
    this.mayHaveHappened = unknownOutcomeCodes.has(code) && details.neverSent !== true;
    this.multi = details.multi ?? null;
  }
}

/** SYSTEMERROR (-1): the server failed for a reason without a code. */
export class SystemError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'SystemError';
  override readonly name: string = 'SystemError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-1, details);
  }
}

/** RUNTIMEINCONSISTENCY (-2): not executed, because another operation of the multi failed. */
export class RuntimeInconsistencyError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'RuntimeInconsistencyError';
  override readonly name: string = 'RuntimeInconsistencyError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-2, details);
  }
}

/** DATAINCONSISTENCY (-3): the data on the server is inconsistent. */
export class DataInconsistencyError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'DataInconsistencyError';
  override readonly name: string = 'DataInconsistencyError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-3, details);
  }
}

/** CONNECTIONLOSS (-4): the connection was lost; the operation may have been executed. */
export class ConnectionLossError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'ConnectionLossError';
  override readonly name: string = 'ConnectionLossError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-4, details);
  }
}

/** MARSHALLINGERROR (-5): the request or the reply is too large, or could not be decoded. */
export class MarshallingError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'MarshallingError';
  override readonly name: string = 'MarshallingError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-5, details);
  }
}

/** UNIMPLEMENTED (-6): the server does not support this operation. */
export class UnimplementedError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'UnimplementedError';
  override readonly name: string = 'UnimplementedError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-6, details);
  }
}

/** OPERATIONTIMEOUT (-7): the operation took too long. */
export class OperationTimeoutError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'OperationTimeoutError';
  override readonly name: string = 'OperationTimeoutError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-7, details);
  }
}

/** BADARGUMENTS (-8): an argument of the request is not valid. */
export class BadArgumentsError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'BadArgumentsError';
  override readonly name: string = 'BadArgumentsError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-8, details);
  }
}

/** UNKNOWNSESSION (-12): the session is not known to this server. */
export class UnknownSessionError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'UnknownSessionError';
  override readonly name: string = 'UnknownSessionError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-12, details);
  }
}

/** NEWCONFIGNOQUORUM (-13): no quorum of the new configuration is connected and synchronised. */
export class NewConfigNoQuorumError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'NewConfigNoQuorumError';
  override readonly name: string = 'NewConfigNoQuorumError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-13, details);
  }
}

/** RECONFIGINPROGRESS (-14): another reconfiguration is in progress. */
export class ReconfigInProgressError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'ReconfigInProgressError';
  override readonly name: string = 'ReconfigInProgressError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-14, details);
  }
}

/** APIERROR (-100): marks the beginning of the errors of operations. */
export class ApiError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'ApiError';
  override readonly name: string = 'ApiError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-100, details);
  }
}

/** NONODE (-101): the znode does not exist. */
export class NoNodeError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'NoNodeError';
  override readonly name: string = 'NoNodeError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-101, details);
  }
}

/** NOAUTH (-102): the session does not have the required permission. */
export class NoAuthError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'NoAuthError';
  override readonly name: string = 'NoAuthError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-102, details);
  }
}

/** BADVERSION (-103): the znode has another version. */
export class BadVersionError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'BadVersionError';
  override readonly name: string = 'BadVersionError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-103, details);
  }
}

/** NOCHILDRENFOREPHEMERALS (-108): an ephemeral znode may not have children. */
export class NoChildrenForEphemeralsError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'NoChildrenForEphemeralsError';
  override readonly name: string = 'NoChildrenForEphemeralsError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-108, details);
  }
}

/** NODEEXISTS (-110): the znode already exists. */
export class NodeExistsError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'NodeExistsError';
  override readonly name: string = 'NodeExistsError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-110, details);
  }
}

/** NOTEMPTY (-111): the znode has children. */
export class NotEmptyError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'NotEmptyError';
  override readonly name: string = 'NotEmptyError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-111, details);
  }
}

/** SESSIONEXPIRED (-112): the session has expired. */
export class SessionExpiredError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'SessionExpiredError';
  override readonly name: string = 'SessionExpiredError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-112, details);
  }
}

/** INVALIDCALLBACK (-113): the callback is not valid. */
export class InvalidCallbackError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'InvalidCallbackError';
  override readonly name: string = 'InvalidCallbackError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-113, details);
  }
}

/** INVALIDACL (-114): the ACL is not valid. */
export class InvalidAclError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'InvalidAclError';
  override readonly name: string = 'InvalidAclError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-114, details);
  }
}

/** AUTHFAILED (-115): authentication failed. */
export class AuthFailedError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'AuthFailedError';
  override readonly name: string = 'AuthFailedError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-115, details);
  }
}

/** SESSIONMOVED (-118): the session has moved to another server. */
export class SessionMovedError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'SessionMovedError';
  override readonly name: string = 'SessionMovedError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-118, details);
  }
}

/** NOTREADONLY (-119): a read-only server does not accept writes. */
export class NotReadOnlyError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'NotReadOnlyError';
  override readonly name: string = 'NotReadOnlyError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-119, details);
  }
}

/** EPHEMERALONLOCALSESSION (-120): a local session may not own ephemeral znodes. */
export class EphemeralOnLocalSessionError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'EphemeralOnLocalSessionError';
  override readonly name: string = 'EphemeralOnLocalSessionError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-120, details);
  }
}

/** NOWATCHER (-121): there is no such watch. */
export class NoWatcherError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'NoWatcherError';
  override readonly name: string = 'NoWatcherError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-121, details);
  }
}

/** REQUESTTIMEOUT (-122): no reply arrived in time. */
export class RequestTimeoutError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'RequestTimeoutError';
  override readonly name: string = 'RequestTimeoutError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-122, details);
  }
}

/** RECONFIGDISABLED (-123): reconfiguration is disabled. */
export class ReconfigDisabledError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'ReconfigDisabledError';
  override readonly name: string = 'ReconfigDisabledError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-123, details);
  }
}

/** SESSIONCLOSEDREQUIRESASLAUTH (-124): the session was closed because it had not authenticated. */
export class SessionClosedRequireSaslAuthError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'SessionClosedRequireSaslAuthError';
  override readonly name: string = 'SessionClosedRequireSaslAuthError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-124, details);
  }
}

/** QUOTAEXCEEDED (-125): the write would exceed a znode quota, the memory quota, or a limit. */
export class QuotaExceededError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'QuotaExceededError';
  override readonly name: string = 'QuotaExceededError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-125, details);
  }
}

/** THROTTLEDOP (-127): the server is overloaded and dropped the request. */
export class ThrottledOpError extends ZooKeeperError {
  protected static override readonly meerkatClass: string = 'ThrottledOpError';
  override readonly name: string = 'ThrottledOpError';
  constructor(details?: ZooKeeperErrorDetails) {
    super(-127, details);
  }
}

/** A class of `errorClasses`. */
export type ZooKeeperErrorClass = new (details?: ZooKeeperErrorDetails) => ZooKeeperError;

/** The class of each code of the protocol's error table. */
export const errorClasses: ReadonlyMap<number, ZooKeeperErrorClass> = new Map<
  number,
  ZooKeeperErrorClass
>([
  [-1, SystemError],
  [-2, RuntimeInconsistencyError],
  [-3, DataInconsistencyError],
  [-4, ConnectionLossError],
  [-5, MarshallingError],
  [-6, UnimplementedError],
  [-7, OperationTimeoutError],
  [-8, BadArgumentsError],
  [-12, UnknownSessionError],
  [-13, NewConfigNoQuorumError],
  [-14, ReconfigInProgressError],
  [-100, ApiError],
  [-101, NoNodeError],
  [-102, NoAuthError],
  [-103, BadVersionError],
  [-108, NoChildrenForEphemeralsError],
  [-110, NodeExistsError],
  [-111, NotEmptyError],
  [-112, SessionExpiredError],
  [-113, InvalidCallbackError],
  [-114, InvalidAclError],
  [-115, AuthFailedError],
  [-118, SessionMovedError],
  [-119, NotReadOnlyError],
  [-120, EphemeralOnLocalSessionError],
  [-121, NoWatcherError],
  [-122, RequestTimeoutError],
  [-123, ReconfigDisabledError],
  [-124, SessionClosedRequireSaslAuthError],
  [-125, QuotaExceededError],
  [-127, ThrottledOpError],
]);

/**
 * Creates the error of a code: of its own class, or a `ZooKeeperError` when the code is unknown.
 */
export function errorOf(code: number, details?: ZooKeeperErrorDetails): ZooKeeperError {
  const known = errorClasses.get(code);
  return known === undefined ? new ZooKeeperError(code, details) : new known(details);
}

/**
 * The server violated the protocol or refused to set the watches again, so the connection was
 * dropped. The cause of a `ConnectionLossError`.
 */
export class ProtocolError extends Error {
  static override readonly [Symbol.hasInstance]: (value: unknown) => boolean = hasInstance;
  protected static readonly meerkatClass: string = 'ProtocolError';
  override readonly name: string = 'ProtocolError';
}

/**
 * The server sent nothing in time, so the connection was dropped. The cause of a
 * `ConnectionLossError`.
 */
export class ConnectionTimeoutError extends Error {
  static override readonly [Symbol.hasInstance]: (value: unknown) => boolean = hasInstance;
  protected static readonly meerkatClass: string = 'ConnectionTimeoutError';
  override readonly name: string = 'ConnectionTimeoutError';
}

/** The queue of waiting requests is full, so this one was not sent. Wait for `capacity()`. */
export class RequestQueueFullError extends Error {
  static override readonly [Symbol.hasInstance]: (value: unknown) => boolean = hasInstance;
  protected static readonly meerkatClass: string = 'RequestQueueFullError';
  override readonly name: string = 'RequestQueueFullError';
}

const unknownOutcomeCodes: ReadonlySet<number> = new Set<number>([
  ErrorCode.connectionLoss,
  ErrorCode.requestTimeout,
]);

function formatMessage(code: number, details: ZooKeeperErrorDetails): string {
  if (details.message !== undefined) return details.message;
  const row = errorTable.find((entry) => entry.code === code);
  const known =
    details.neverSent === true ? 'the request was not sent' : lowerFirst(row?.meaning ?? '');
  const meaning = details.meaning ?? known;
  const reason = row === undefined ? `code ${code}` : `${row.name}, ${meaning}`;
  const { action } = details;
  if (action === undefined) return reason;
  return `Cannot ${action}${details.path === undefined ? '' : ` ${details.path}`}: ${reason}`;
}

function lowerFirst(text: string): string {
  return text.slice(0, 1).toLowerCase() + text.slice(1);
}
