import { ErrorCode, errorName, errorText, SaslError } from '@meerkat/protocol';

/** A failed command: the message is printed to stderr, the code becomes the shell's exit status. */
export class CliError extends Error {
  override readonly name: string = 'CliError';
  readonly exitCode: number;

  constructor(message: string, exitCode = 1, cause?: unknown) {
    super(message, { cause });
    this.exitCode = exitCode;
  }
}

/** The words of a command do not have its syntax. */
export class UsageError extends CliError {
  /** The mistake in plain words. The message is that of zkCli. */
  readonly problem: string;

  constructor(problem: string, message: string = problem) {
    super(message);
    this.problem = problem;
  }
}

/** The common fields of the client's errors. */
export interface CodedError extends Error {
  readonly code: number;
  readonly path: string | null;
}

/** Whether a thrown value is an error of the client with a ZooKeeper error code. */
export function isCodedError(error: unknown): error is CodedError {
  return error instanceof Error && 'code' in error && typeof error.code === 'number';
}

/** Whether a thrown value is a NoNodeError. */
export function isNoNode(error: unknown): boolean {
  return isCodedError(error) && error.code === ErrorCode.noNode;
}

/** Formats an error of the client as zkCli does (`CliWrapperException.java`). */
export function describeError(error: unknown): string {
  if (!isCodedError(error)) return errorText(error);
  const withPath = phrases.get(error.code);
  // Errors of the client itself, such as an invalid connect string, have no path.
  if (withPath !== undefined) return error.path === null ? error.message : withPath + error.path;
  const message = wholeMessages.get(error.code) ?? keeperMessage(error.code, error.path);
  const { cause } = error;
  if (cause instanceof SaslError) return `${message} (${cause.message})`;
  const isLoss = error.code === ErrorCode.connectionLoss;
  return isLoss && cause instanceof Error ? `${message} (${reasonOf(cause)})` : message;
}

/** The message of Java's `KeeperException`. */
export function keeperMessage(code: number, path: string | null): string {
  const text = codeTexts.get(code) ?? `Unknown error ${errorName(code)}`;
  return path === null || path === '' || path === undefined
    ? `KeeperErrorCode = ${text}`
    : `KeeperErrorCode = ${text} for ${path}`;
}

/** The error for a host name with several addresses is an AggregateError without a message. */
export function reasonOf(cause: Error): string {
  return cause.message || String('code' in cause ? cause.code : cause.name);
}

const phrases: ReadonlyMap<number, string> = new Map<number, string>([
  [ErrorCode.noNode, 'Node does not exist: '],
  [ErrorCode.noChildrenForEphemerals, 'Ephemerals cannot have children: '],
  [ErrorCode.nodeExists, 'Node already exists: '],
  [ErrorCode.notEmpty, 'Node not empty: '],
  [ErrorCode.notReadOnly, 'Not a read-only call: '],
  [ErrorCode.invalidAcl, 'Acl is not valid : '],
  [ErrorCode.noAuth, 'Insufficient permission : '],
  [ErrorCode.badArguments, 'Arguments are not valid : '],
  [ErrorCode.badVersion, 'version No is not valid : '],
  [ErrorCode.quotaExceeded, 'Quota has exceeded : '],
]);

const wholeMessages: ReadonlyMap<number, string> = new Map<number, string>([
  [
    ErrorCode.reconfigInProgress,
    'Another reconfiguration is in progress -- concurrent reconfigs not supported (yet)',
  ],
  [
    ErrorCode.newConfigNoQuorum,
    'No quorum of new config is connected and up-to-date with the leader of last committed config' +
      ' - try invoking reconfiguration after new servers are connected and synced',
  ],
]);

const codeTexts: ReadonlyMap<number, string> = new Map<number, string>([
  [ErrorCode.ok, 'ok'],
  [ErrorCode.systemError, 'SystemError'],
  [ErrorCode.runtimeInconsistency, 'RuntimeInconsistency'],
  [ErrorCode.dataInconsistency, 'DataInconsistency'],
  [ErrorCode.connectionLoss, 'ConnectionLoss'],
  [ErrorCode.marshallingError, 'MarshallingError'],
  [ErrorCode.newConfigNoQuorum, 'NewConfigNoQuorum'],
  [ErrorCode.reconfigInProgress, 'ReconfigInProgress'],
  [ErrorCode.unimplemented, 'Unimplemented'],
  [ErrorCode.operationTimeout, 'OperationTimeout'],
  [ErrorCode.badArguments, 'BadArguments'],
  [ErrorCode.apiError, 'APIError'],
  [ErrorCode.noNode, 'NoNode'],
  [ErrorCode.noAuth, 'NoAuth'],
  [ErrorCode.badVersion, 'BadVersion'],
  [ErrorCode.noChildrenForEphemerals, 'NoChildrenForEphemerals'],
  [ErrorCode.nodeExists, 'NodeExists'],
  [ErrorCode.invalidAcl, 'InvalidACL'],
  [ErrorCode.authFailed, 'AuthFailed'],
  [ErrorCode.notEmpty, 'Directory not empty'],
  [ErrorCode.sessionExpired, 'Session expired'],
  [ErrorCode.invalidCallback, 'Invalid callback'],
  [ErrorCode.sessionMoved, 'Session moved'],
  [ErrorCode.notReadOnly, 'Not a read-only call'],
  [ErrorCode.ephemeralOnLocalSession, 'Ephemeral node on local session'],
  [ErrorCode.noWatcher, 'No such watcher'],
  [ErrorCode.reconfigDisabled, 'Reconfig is disabled'],
  [ErrorCode.sessionClosedRequireSaslAuth, 'Session closed because client failed to authenticate'],
  [ErrorCode.quotaExceeded, 'Quota has exceeded'],
  [ErrorCode.throttledOp, 'Op throttled due to high load'],
]);

/** The exit code for an invalid command line (`ExitCode.INVALID_INVOCATION`). */
export const invalidInvocation = 2;
