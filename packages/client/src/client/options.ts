import { utf8Bytes } from '@meerkat/protocol';
import { type Acl, aclProblem } from '../base/acl.ts';
import { badArgument, isWholeNumber, wholeNumberFrom } from '../base/arguments.ts';
import { isBytes } from '../base/bytes.ts';
import { BadArgumentsError } from '../base/errors.ts';
import { type ClientLimits, defaultLimits } from '../base/limits.ts';
import type { ListenerErrorHandler } from '../base/listeners.ts';
import { ofClients, ofParts, validateOptions } from '../base/option-spellings.ts';
import type { Credential } from '../requests/credentials.ts';
import type { ClientHooks } from '../requests/hooks.ts';
import type { SaslCredential } from '../sasl/mechanism.ts';
import { parseConnectString } from '../servers/connect-string.ts';
import type { SessionTicket } from '../session/handshake.ts';
import type { SessionSettings } from '../session/session-settings.ts';

/** Options of a client. All have defaults. */
export interface ClientOptions extends Partial<ClientLimits> {
  /** The requested session timeout, ms; the server may grant another one. Default 30,000. */
  readonly sessionTimeoutMs?: number;
  /**
   * Whether a missing chroot of the connect string is created, with its parents, as persistent
   * znodes with `defaultAcl`. `connect` and `connected` wait for it; earlier calls fail with
   * `NoNodeError`. Default false.
   */
  readonly createChroot?: boolean;
  /**
   * The ACL of the znodes that calls and recipes without an own `acl` create, including missing
   * parents. Default `openAcl`: all permissions for every client.
   */
  readonly defaultAcl?: Acl;
  /**
   * An existing session to resume, from `ZooKeeper.session` of another client. Default: a new
   * session.
   */
  readonly session?: SessionTicket;
  /**
   * Whether the client may connect to a server without a quorum, which serves only reads. Default
   * false.
   */
  readonly canBeReadOnly?: boolean;
  /** Credentials, sent at the start of every connection. `addAuth` adds more. */
  readonly auth?: readonly Credential[];
  /**
   * Password or Kerberos credentials, proved at the start of every connection. Default: no SASL.
   * A password uses DIGEST-MD5, and the server has to prove that it knows the password, too.
   * Kerberos needs the package `koffi`. A server without SASL causes the state `authFailed`.
   */
  readonly sasl?: SaslCredential;
  /**
   * Time limit of calls without an own `timeoutMs`, ms; `timeoutMs: Infinity` lifts it for one
   * call. Recipes ignore it. Default: no limit.
   */
  readonly requestTimeoutMs?: number;
  /**
   * Whether watches are set again after a reconnect. Default true (the opposite of Java's
   * `disableAutoWatchReset`). Streams and recipes always set theirs again.
   */
  readonly rearmWatches?: boolean;
  /**
   * Whether reads are sent again after a lost connection instead of failing with
   * `ConnectionLossError`. They still fail when no server can be reached. Default false.
   */
  readonly retryReads?: boolean;
  /** Pause after all servers have failed, ms. Default 1,000. */
  readonly retryDelayMs?: number;
  /**
   * Interval between DNS lookups for `dns-srv://`, ms. The client also looks up the list when all
   * servers have failed. A changed list is used from the next connection on. Default 60,000.
   */
  readonly srvRefreshMs?: number;
  /**
   * Maximum of the random delay before a reconnect, ms. It spreads the load of many clients.
   * Default 1,000.
   */
  readonly reconnectJitterMs?: number;
  /**
   * Receives the errors that listeners, watchers and hooks throw. By default they surface as
   * uncaught exceptions, after the other listeners were called.
   */
  readonly onListenerError?: ListenerErrorHandler;
  /**
   * Whether the stack of an error shows the line that made the call, instead of the code that read
   * the reply. Costs 15 to 30 µs per call, also if it succeeds. Default false.
   */
  readonly callerStacks?: boolean;
  /** Callbacks for metrics and traces: your own, or `openTelemetryHooks`. Default: none. */
  readonly hooks?: ClientHooks;
}

/**
 * Builds the settings of a session from a connect string and options, with all defaults.
 *
 * @throws BadArgumentsError when the connect string or an option is invalid
 */
export function settingsOf(connectString: string, options: ClientOptions): SessionSettings {
  validateOptions(options, clientKeys, ofClients);
  const { servers, srvName, chroot } = parseConnectString(connectString);
  const numbers = { ...defaultLimits, ...defaultTimes, ...validNumbers(options) };
  const { sessionTimeoutMs, retryDelayMs, reconnectJitterMs, srvRefreshMs, ...limits } = numbers;
  const problem = options.defaultAcl === undefined ? null : aclProblem(options.defaultAcl);
  if (problem !== null)
    throw new BadArgumentsError({ message: `Cannot connect: defaultAcl ${problem}` });
  for (const credential of options.auth ?? [])
    validateCredential(credential, limits.requestBytesMax ?? defaultLimits.requestBytesMax);
  return {
    servers,
    srvName,
    chroot,
    createChroot: options.createChroot ?? false,
    sessionTimeoutMs,
    session: options.session === undefined ? null : validSession(options.session),
    canBeReadOnly: options.canBeReadOnly ?? false,
    credentials: options.auth ?? [],
    sasl: options.sasl === undefined ? null : validSasl(options.sasl),
    rearmWatches: options.rearmWatches ?? true,
    retryReads: options.retryReads ?? false,
    retryDelayMs,
    reconnectJitterMs,
    srvRefreshMs,
    limits,
    hooks: options.hooks === undefined ? null : validHooks(options.hooks),
    onListenerError: options.onListenerError,
  };
}

/**
 * Checks a credential before it is sent.
 *
 * @param bytesMax of one request, since a server would close every connection with a larger one
 * @throws BadArgumentsError when the scheme is empty, or `auth` is neither text nor bytes, or too
 * long
 */
export function validateCredential(credential: Credential, bytesMax: number): void {
  const { scheme, auth } = credential;
  if (typeof scheme !== 'string' || scheme === '')
    throw badArgument('authenticate', 'scheme', scheme, 'the name of a scheme');
  // The credentials are a secret and must not appear in the message.
  if (typeof auth !== 'string' && !isBytes(auth)) {
    throw badArgument('authenticate', 'the type of auth', typeof auth, 'a string or a Uint8Array');
  }
  const bytes = credentialHeadBytes + utf8Bytes(scheme);
  const length = bytes + (typeof auth === 'string' ? utf8Bytes(auth) : auth.length);
  if (length > bytesMax)
    throw badArgument(
      'authenticate',
      'the size of the request',
      length,
      `at most ${bytesMax} bytes`,
    );
}

/** Size of an auth packet without scheme and credentials: xid, opcode, type, and two lengths. */
const credentialHeadBytes = 20;

const defaultTimes = {
  sessionTimeoutMs: 30_000,
  retryDelayMs: 1000,
  reconnectJitterMs: 1000,
  srvRefreshMs: 60_000,
};

/** With those of `connect`, except `ports`: a key `port` is no misspelling of it. */
const clientKeys = [
  ...Object.keys({ ...defaultLimits, ...defaultTimes }),
  'createChroot',
  'defaultAcl',
  'session',
  'canBeReadOnly',
  'auth',
  'sasl',
  'requestTimeoutMs',
  'rearmWatches',
  'retryReads',
  'onListenerError',
  'callerStacks',
  'hooks',
  'connectTimeoutMs',
  'signal',
  'tls',
];

type NumberName = keyof ClientLimits | keyof typeof defaultTimes;

/** Returns the given options that are numbers, after checking them. */
function validNumbers(options: ClientOptions): Partial<Record<NumberName, number>> {
  const given: Partial<Record<NumberName, number>> = {};
  for (const name of Object.keys({ ...defaultLimits, ...defaultTimes }) as NumberName[]) {
    const value = options[name];
    if (value === undefined) continue;
    const min = name === 'retryDelayMs' || name === 'reconnectJitterMs' ? 0 : 1;
    if (!isWholeNumber(value, min)) throw badOption(name, value, wholeNumberFrom(min));
    given[name] = value;
  }
  const { requestTimeoutMs } = options;
  if (requestTimeoutMs !== undefined && !isWholeNumber(requestTimeoutMs, 1))
    throw badOption('requestTimeoutMs', requestTimeoutMs, wholeNumberFrom(1));
  return given;
}

function validHooks(hooks: ClientHooks): ClientHooks {
  validateOptions(hooks, ['onCall', 'onDial', 'onState', 'onWatchEvent'], ofParts);
  const { onCall, onDial, onState, onWatchEvent } = hooks;
  for (const [name, hook] of Object.entries({ onCall, onDial, onState, onWatchEvent })) {
    if (hook !== undefined && typeof hook !== 'function')
      throw badOption(`hooks.${name}`, hook, 'a function');
  }
  return hooks;
}

function validSasl(sasl: SaslCredential): SaslCredential {
  if (sasl.mechanism === 'GSSAPI') {
    validateOptions(
      sasl,
      ['principal', 'keytab', 'ticketCache', 'service', 'serverPrincipal'],
      ofParts,
    );
    for (const [name, value] of Object.entries(sasl)) {
      if (value !== undefined && (typeof value !== 'string' || value === ''))
        throw badOption(`sasl.${name}`, value, 'a string that is not empty');
    }
    return { ...sasl };
  }
  const { mechanism = 'DIGEST-MD5', username, password } = sasl;
  if (mechanism !== 'DIGEST-MD5')
    throw badOption('sasl.mechanism', mechanism, 'DIGEST-MD5 or GSSAPI');
  if (typeof username !== 'string' || username === '')
    throw badOption('sasl.username', username, 'a user name');
  // The password is a secret and must not appear in the message.
  if (typeof password !== 'string')
    throw badOption('the type of sasl.password', typeof password, 'a string');
  return { username, password };
}

function validSession(session: SessionTicket): SessionTicket {
  const { id, password } = session;
  if (typeof id !== 'bigint' || BigInt.asIntN(64, id) !== id)
    throw badOption('session.id', id, 'a signed 64-bit bigint');
  if (!isBytes(password) || password.length > passwordBytesMax)
    throw badOption('the type of session.password', typeof password, 'a Uint8Array of 16 bytes');
  return { id, password: password.slice() };
}

const passwordBytesMax = 1024;

function badOption(name: string, value: unknown, expected: string): BadArgumentsError {
  return badArgument('connect', name, value, expected);
}
