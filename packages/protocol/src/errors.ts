/**
 * The one table of ZooKeeper's error codes (`KeeperException.Code`): wire code, name, and what it
 * means. The server's replies, the client's classes and `docs/reference/errors.md` all come from
 * it.
 */
export const errorTable: readonly ErrorRow[] = [
  row(0, 'OK', 'The operation succeeded'),
  row(-1, 'SYSTEMERROR', 'The server failed for a reason without a code'),
  row(-2, 'RUNTIMEINCONSISTENCY', 'Not executed, because another operation of the multi failed'),
  row(-3, 'DATAINCONSISTENCY', 'The data on the server is inconsistent'),
  row(-4, 'CONNECTIONLOSS', 'The connection was lost; the operation may have been executed'),
  row(-5, 'MARSHALLINGERROR', 'The request or the reply is too large, or could not be decoded'),
  row(-6, 'UNIMPLEMENTED', 'The server does not support this operation'),
  row(-7, 'OPERATIONTIMEOUT', 'The operation took too long'),
  row(-8, 'BADARGUMENTS', 'An argument of the request is not valid'),
  row(-12, 'UNKNOWNSESSION', 'The session is not known to this server'),
  row(-13, 'NEWCONFIGNOQUORUM', 'No quorum of the new configuration is connected and synchronised'),
  row(-14, 'RECONFIGINPROGRESS', 'Another reconfiguration is in progress'),
  row(-100, 'APIERROR', 'Meerkat has no room for the write; its client reports QUOTAEXCEEDED'),
  row(-101, 'NONODE', 'The znode does not exist'),
  row(-102, 'NOAUTH', 'The session does not have the required permission'),
  row(-103, 'BADVERSION', 'The znode has another version'),
  row(-108, 'NOCHILDRENFOREPHEMERALS', 'An ephemeral znode may not have children'),
  row(-110, 'NODEEXISTS', 'The znode already exists'),
  row(-111, 'NOTEMPTY', 'The znode has children'),
  row(-112, 'SESSIONEXPIRED', 'The session has expired'),
  row(-113, 'INVALIDCALLBACK', 'The callback is not valid'),
  row(-114, 'INVALIDACL', 'The ACL is not valid'),
  row(-115, 'AUTHFAILED', 'Authentication failed'),
  row(-118, 'SESSIONMOVED', 'The session has moved to another server'),
  row(-119, 'NOTREADONLY', 'A read-only server does not accept writes'),
  row(-120, 'EPHEMERALONLOCALSESSION', 'A local session may not own ephemeral znodes'),
  row(-121, 'NOWATCHER', 'There is no such watch'),
  row(-122, 'REQUESTTIMEOUT', 'No reply arrived in time'),
  row(-123, 'RECONFIGDISABLED', 'Reconfiguration is disabled'),
  row(
    -124,
    'SESSIONCLOSEDREQUIRESASLAUTH',
    'The session was closed because it had not authenticated',
  ),
  row(-125, 'QUOTAEXCEEDED', 'The write would exceed a znode quota, the memory quota, or a limit'),
  row(-127, 'THROTTLEDOP', 'The server is overloaded and dropped the request'),
];

/** A row of the error table. */
export interface ErrorRow {
  readonly code: number;
  readonly name: string;
  readonly meaning: string;
}

/** Wire codes by name. */
export const ErrorCode = {
  ok: 0,
  systemError: -1,
  runtimeInconsistency: -2,
  dataInconsistency: -3,
  connectionLoss: -4,
  marshallingError: -5,
  unimplemented: -6,
  operationTimeout: -7,
  badArguments: -8,
  unknownSession: -12,
  newConfigNoQuorum: -13,
  reconfigInProgress: -14,
  apiError: -100,
  noNode: -101,
  noAuth: -102,
  badVersion: -103,
  noChildrenForEphemerals: -108,
  nodeExists: -110,
  notEmpty: -111,
  sessionExpired: -112,
  invalidCallback: -113,
  invalidAcl: -114,
  authFailed: -115,
  sessionMoved: -118,
  notReadOnly: -119,
  ephemeralOnLocalSession: -120,
  noWatcher: -121,
  requestTimeout: -122,
  reconfigDisabled: -123,
  sessionClosedRequireSaslAuth: -124,
  quotaExceeded: -125,
  throttledOp: -127,
} as const;

/** One of the wire codes. */
export type ErrorCode = (typeof ErrorCode)[keyof typeof ErrorCode];

/**
 * The answer to a write for which the memory or a limit has no room. Every client library knows
 * this code, and ZooKeeper never sends it. QUOTAEXCEEDED would end the session of kazoo before
 * 2.10, and THROTTLEDOP that of kazoo before 2.11.
 */
export const noRoomCode: ErrorCode = ErrorCode.apiError;

/** Returns the code that Meerkat's client reports for that of a reply. */
export function reportedCode(code: number): number {
  return code === noRoomCode ? ErrorCode.quotaExceeded : code;
}

/** The name ZooKeeper gives a code, or the number itself when it is not in the table. */
export function errorName(code: number): string {
  return errorTable.find((entry) => entry.code === code)?.name ?? String(code);
}

function row(code: number, name: string, meaning: string): ErrorRow {
  return { code, name, meaning };
}
