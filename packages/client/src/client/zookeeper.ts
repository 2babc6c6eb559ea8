import { historyIdPath, type ReaderZone } from '@meerkat/protocol';
import { type Acl, openAcl } from '../base/acl.ts';
import { badArgument, oneOf } from '../base/arguments.ts';
import { NoNodeError, NoWatcherError } from '../base/errors.ts';
import type { SessionId, Zxid } from '../base/ids.ts';
import {
  createKeys,
  limitKeys,
  ofCreates,
  ofParts,
  ofTreeDeletions,
  ofUntimedCalls,
  ofWalks,
  validateOptions,
} from '../base/option-spellings.ts';
import { toServerPath, validatePath, validateSequentialPath } from '../base/paths.ts';
import type { ClientPorts } from '../base/ports.ts';
import type { Stat } from '../base/stat.ts';
import { type ConnectionState, isConnected } from '../base/states.ts';
import type { Watcher } from '../base/watch-events.ts';
import * as acls from '../operations/acls.ts';
import * as admin from '../operations/admin.ts';
import * as children from '../operations/children.ts';
import { type Created, createBody, createOperation, isSequential } from '../operations/create.ts';
import * as data from '../operations/data.ts';
import * as multis from '../operations/multi.ts';
import { anyVersion, type Data } from '../operations/values.ts';
import * as watching from '../operations/watching.ts';
import type {
  AddWatchOptions,
  CheckWatchesOptions,
  CreateOptions,
  DeleteTreeOptions,
  ReadOptions,
  RemoveWatchesOptions,
  VersionOptions,
  WalkOptions,
  WatchOptions,
} from '../requests/call-options.ts';
import type { Credential } from '../requests/credentials.ts';
import { noTarget, type RequestOptions } from '../requests/request.ts';
import type { Connection } from '../requests/waits.ts';
import { parseConnectString } from '../servers/connect-string.ts';
import type { SessionTicket } from '../session/handshake.ts';
import { Session } from '../session/session.ts';
import { waitForConnection } from '../session/wait-for-connection.ts';
import type { AccessNotices } from '../watches/access-notices.ts';
import { removeWatches } from '../watches/watch-removal.ts';
import {
  validateWatchStream,
  WatchStream,
  type WatchStreamOptions,
} from '../watches/watch-stream.ts';
import type { Codec } from '../znodes/codecs.ts';
import { deleteTree } from '../znodes/delete-tree.ts';
import { createWithParents, inSteps, protectedCreate } from '../znodes/protected-create.ts';
import { TypedZnodes } from '../znodes/typed-znodes.ts';
import { type WalkedZnode, walkZnodes } from '../znodes/walk-source.ts';
import { Calls } from './calls.ts';
import { createChroot } from './chroot.ts';
import { type ClientOptions, settingsOf, validateCredential } from './options.ts';

/**
 * A client of a ZooKeeper ensemble with one session. `connect` creates it.
 *
 * Calls are sent and answered in the order in which they are made. Calls of one turn of the event
 * loop leave in one write, so several cost little more than one. Every call settles exactly once:
 * with its result, with the server's error, with `ConnectionLossError` if the connection is lost
 * before the reply (the outcome is then unknown), or with `SessionExpiredError` after the end of
 * the session. A call made without a connection waits until a server is reached or all servers have
 * failed.
 *
 * Watchers and state listeners are called in the order of the events, and ahead of replies that
 * show the change.
 */
export class ZooKeeper implements AsyncDisposable {
  /**
   * The client's access to streams, time and randomness. Recipes use it, too, so they also run
   * under virtual time.
   */
  readonly ports: ClientPorts;
  /** The ACL of new znodes whose call or recipe has no `acl` (option `defaultAcl`). */
  readonly defaultAcl: Acl;
  /** Size of the largest request that the client sends (option `requestBytesMax`). */
  readonly requestBytesMax: number;
  readonly #session: Session;
  readonly #chroot: string;
  readonly #calls: Calls;
  readonly #watchLagMax: number;
  /** Resolves when the chroot exists; null without option `createChroot`. */
  readonly #chrootCreation: Promise<void> | null;

  /**
   * Starts to connect. Applications use `connect` or `open`, which supply the ports of Node.
   *
   * @throws BadArgumentsError when the connect string or an option is invalid
   */
  constructor(connectString: string, options: ClientOptions, ports: ClientPorts) {
    const settings = settingsOf(connectString, options);
    this.ports = ports;
    this.#chroot = settings.chroot;
    this.#watchLagMax = settings.limits.watchLagMax;
    this.requestBytesMax = settings.limits.requestBytesMax;
    this.#session = new Session(settings, ports);
    const { chroot } = settings;
    const { requestTimeoutMs, callerStacks = false, defaultAcl = openAcl } = options;
    this.defaultAcl = defaultAcl;
    const { clock } = ports;
    const callSettings = { chroot, defaultAcl, clock, requestTimeoutMs, callerStacks };
    this.#calls = new Calls(this.#session, callSettings);
    const needsChroot = settings.createChroot && chroot !== '';
    const callsWithoutChroot = new Calls(this.#session, { ...callSettings, chroot: '' });
    const connection: Connection = {
      connected: (limits = {}) => waitForConnection(this.#session, clock, limits),
      states: (limits) => this.states(limits),
    };
    this.#chrootCreation = needsChroot
      ? createChroot(callsWithoutChroot, chroot, defaultAcl, connection)
      : null;
    // `connected` reports the error.
    this.#chrootCreation?.catch(() => {});
  }

  /** The current state. */
  get state(): ConnectionState {
    return this.#session.state;
  }

  /** The session's id; 0n before the first connection. */
  get sessionId(): SessionId {
    return this.#session.ticket?.id ?? 0n;
  }

  /**
   * Id and password, with which another client can resume the session (option `session`); null
   * before the first connection.
   */
  get session(): SessionTicket | null {
    const ticket = this.#session.ticket;
    return ticket === null ? null : { id: ticket.id, password: ticket.password.slice() };
  }

  /**
   * The session timeout granted by the server, ms; before the first connection the requested one.
   */
  get sessionTimeoutMs(): number {
    return this.#session.sessionTimeoutMs;
  }

  /**
   * The time since a server has heard from the session, as far as its replies show, ms.
   * Unlike `state`, it also changes while the event loop is blocked. Infinity before the first
   * connection, and from the call of `close` or the end of the session on.
   */
  get sinceContactMs(): number {
    return this.#session.sinceContactMs;
  }

  /** The prefix of all paths; '/' when there is none. */
  get chroot(): string {
    return this.#chroot === '' ? '/' : this.#chroot;
  }

  /** Zxid of the newest reply. */
  get lastZxid(): Zxid {
    return BigInt(this.#session.lastZxid);
  }

  /** The error of the last connection attempt; null if it succeeded. */
  get lastDialError(): Error | null {
    return this.#session.lastDialError;
  }

  /** Number of calls sent and not answered. */
  get inFlight(): number {
    return this.#session.queue.inFlight;
  }

  /** Number of calls not sent yet: they wait for a connection, or because of a limit. */
  get waiting(): number {
    return this.#session.queue.waiting;
  }

  /** Calls `listener` with each later state. Returns a function that removes the listener. */
  onState(listener: (state: ConnectionState) => void): () => void {
    return this.#session.feed.listen(listener);
  }

  /**
   * `for await (const state of zk.states())` yields the current state and each later one, and ends
   * after a final one.
   */
  states(options?: {
    readonly signal?: AbortSignal;
  }): AsyncGenerator<ConnectionState, void, undefined> {
    validateOptions(options, ['signal'], ofUntimedCalls);
    return this.#session.feed.iterate(options?.signal);
  }

  /** Resolves when a new call would be sent at once. Await it between large batches of calls. */
  capacity(): Promise<void> {
    return this.#session.queue.capacity();
  }

  /**
   * Resolves when a server serves the session, and with option `createChroot` when the chroot
   * exists. Without any limit, it warns if a session timeout passes before the first connection.
   *
   * @throws ConnectionLossError after `timeoutMs`; `cause` is the error of the last attempt
   * @throws SessionExpiredError | AuthFailedError when the session has ended
   */
  connected(options?: RequestOptions): Promise<void> {
    const { clock, warn } = this.ports;
    return this.#calls.withValidOptions(options, () =>
      waitForConnection(this.#session, clock, options ?? {}, this.#chrootCreation, warn),
    );
  }

  /**
   * Creates a znode. Returns its path, which ends with ten digits for a sequential znode.
   *
   * @param value the data; zero bytes by default
   * @throws NodeExistsError | NoNodeError | NoAuthError | InvalidAclError |
   * NoChildrenForEphemeralsError | …
   */
  create(path: string, value?: Data, options?: CreateOptions): Promise<string> {
    if (options?.protection !== true)
      return this.#create(path, value, options, false) as Promise<string>;
    return this.#createInSteps(path, value, options, () =>
      protectedCreate(this, path, value, options),
    );
  }

  /** As `create`, but also returns the znode's Stat. */
  createWithStat(path: string, value?: Data, options?: CreateOptions): Promise<Created> {
    if (options?.protection === true) {
      const expected = 'false, since only create() supports it';
      return Promise.reject(badArgument(`create ${path}`, 'protection', true, expected, path));
    }
    return this.#create(path, value, options, true) as Promise<Created>;
  }

  /**
   * Deletes a znode that has no children.
   *
   * @throws NoNodeError | BadVersionError | NotEmptyError | NoAuthError
   */
  delete(path: string, options?: VersionOptions): Promise<void> {
    return this.#calls.call(data.deleteNode, path, options?.version ?? anyVersion, options);
  }

  /**
   * Deletes a znode and all znodes below it, including those that other clients create there
   * meanwhile. Succeeds also when another client deletes them.
   *
   * This is not one transaction: other clients see intermediate states, and an error leaves the
   * remaining znodes.
   *
   * @throws NotEmptyError when other clients keep creating znodes there; NoAuthError
   */
  deleteTree(path: string, options: DeleteTreeOptions = {}): Promise<void> {
    return this.#calls.withValidOptions(options, () => {
      validateOptions(options, ['atOnceMax'], ofTreeDeletions);
      validatePath(path, 'delete');
      const { atOnceMax = 1000 } = options;
      if (!Number.isInteger(atOnceMax) || atOnceMax < 1)
        throw badArgument(`delete ${path}`, 'atOnceMax', atOnceMax, 'a whole number from 1');
      if (path === '/' && this.#chroot === '')
        throw badArgument('delete a tree', 'path', path, 'a path below the root');
      return inSteps(this, `delete ${path}`, options, ({ signal }) =>
        deleteTree(this, path, { atOnceMax, signal }),
      );
    });
  }

  /** Returns the Stat of a znode; null when it does not exist. The watch is set in either case. */
  exists(path: string, options?: WatchOptions): Promise<Stat | null> {
    return this.#calls.read(data.exists, path, options);
  }

  /**
   * Returns a znode's data, as bytes and as text, and its Stat. @throws NoNodeError | NoAuthError
   */
  getData(path: string, options?: WatchOptions): Promise<data.NodeData> {
    return this.#calls.read(data.getData, path, options);
  }

  /**
   * Replaces a znode's data. Returns the new Stat. @throws NoNodeError | BadVersionError |
   * NoAuthError
   */
  setData(path: string, value: Data, options?: VersionOptions): Promise<Stat> {
    const body = { data: value, version: options?.version ?? anyVersion };
    return this.#calls.call(data.setData, path, body, options);
  }

  /**
   * Returns an object that reads and writes znodes with values of one type instead of bytes.
   *
   * ```ts
   * const users = zk.typed(json<User>());
   * const { value, stat } = await users.getData('/users/42');
   * await users.setData('/users/42', { ...value, name: 'Ada' }, { version: stat.version });
   * ```
   */
  typed<Value, Input = Value>(codec: Codec<Value, Input>): TypedZnodes<Value, Input> {
    return new TypedZnodes(this, codec);
  }

  /** Returns a znode's ACL and Stat. @throws NoNodeError | NoAuthError */
  getAcl(path: string, options?: ReadOptions): Promise<acls.AclAndStat> {
    return this.#calls.call(acls.getAcl, path, null, options);
  }

  /** @internal For Meerkat's tools. */
  getAclAndKind(path: string): Promise<acls.AclAndKind> {
    return this.#calls.call(acls.getAclAndKind, path, null, undefined);
  }

  /** @internal For Meerkat's tools. @throws NoNodeError from ZooKeeper */
  getReaderZones(path: string): Promise<ReaderZone[]> {
    return this.#calls.call(acls.getReaderZones, path, null, undefined);
  }

  /**
   * Replaces a znode's ACL. Option `version` is compared with `Stat.aversion`. Returns the new
   * Stat.
   *
   * @throws NoNodeError | BadVersionError | NoAuthError | InvalidAclError
   */
  setAcl(path: string, acl: Acl, options?: VersionOptions & multis.WithExpectation): Promise<Stat> {
    const body = { acl, version: options?.version ?? anyVersion, expect: options?.expect };
    return this.#calls.call(acls.setAcl, path, body, options);
  }

  /**
   * Returns the names of a znode's children, in no particular order. @throws NoNodeError |
   * NoAuthError
   */
  getChildren(path: string, options?: WatchOptions): Promise<string[]> {
    return this.#calls.read(children.getChildren, path, options);
  }

  /** Returns the names of a znode's children, and its Stat. @throws NoNodeError | NoAuthError */
  getChildrenWithStat(path: string, options?: WatchOptions): Promise<children.ChildrenAndStat> {
    return this.#calls.read(children.getChildrenWithStat, path, options);
  }

  /**
   * Returns a page of a znode's children, so that a list of any length can be read. The pages have
   * each child that exists throughout. From ZooKeeper, the first one has all.
   *
   * @param after the field `next` of the page before
   * @throws NoNodeError | NoAuthError
   */
  getChildrenPage(
    path: string,
    after: children.ChildCursor | null = null,
    options?: ReadOptions,
  ): Promise<children.ChildrenPage> {
    return this.#calls.call(children.getChildrenPage, path, after, options);
  }

  /**
   * Yields a subtree of any size: parents before their children, and siblings sorted. This is no
   * snapshot. It has each znode that exists throughout, as it was at some moment.
   *
   * ```ts
   * for await (const { path, data } of zk.walk('/app', { withData: true })) print(path, data);
   * ```
   *
   * @throws NoNodeError if the root is missing
   */
  async *walk(
    path: string,
    options: WalkOptions = {},
  ): AsyncGenerator<WalkedZnode, void, undefined> {
    validateOptions(options, ['depthMax', 'withData', 'withAcl', 'signal'], ofWalks);
    validatePath(path, 'walk');
    const { depthMax = Infinity } = options;
    if (depthMax !== Infinity && !(Number.isInteger(depthMax) && depthMax >= 0))
      throw badArgument(`walk ${path}`, 'depthMax', depthMax, 'a whole number from 0');
    yield* walkZnodes(this, path, options);
  }

  /**
   * Returns the number of znodes below this one, at all levels. @throws NoNodeError | NoAuthError
   */
  getAllChildrenNumber(path: string, options?: ReadOptions): Promise<number> {
    return this.#calls.call(children.getAllChildrenNumber, path, null, options);
  }

  /** Returns the paths of this session's ephemeral znodes under `path`, by default of all. */
  getEphemerals(path = '/', options?: ReadOptions): Promise<string[]> {
    return this.#calls.call(children.getEphemerals, path, null, options);
  }

  /**
   * Waits until the server has caught up with the leader. Later reads see all writes that completed
   * before this call.
   */
  sync(path = '/', options?: RequestOptions): Promise<void> {
    return this.#calls.call(data.sync, path, null, options);
  }

  /**
   * Applies several writes in one transaction: either all of them or none.
   *
   * @throws ZooKeeperError of the failed operation; its property `multi` has the code of each
   * operation
   */
  multi(
    operations: readonly multis.MultiOperation[],
    options?: RequestOptions,
  ): Promise<multis.MultiResult[]> {
    return this.#calls.batch(multis.multi, operations, options);
  }

  /**
   * Reads several znodes in one request. Each read succeeds or fails independently (servers from
   * 3.6 on).
   *
   * @throws BadArgumentsError above a limit of the server. By default, Meerkat and ZooKeeper 3.10
   * allow 1,000 reads and 64 MiB.
   */
  multiRead(
    operations: readonly multis.MultiReadOperation[],
    options?: ReadOptions,
  ): Promise<multis.MultiReadResult[]> {
    return this.#calls.batch(multis.multiRead, operations, options);
  }

  /**
   * Watches a znode until `removeWatches`, whether it exists or not (servers from 3.6 on). Mode
   * `persistent` reports changes of the znode and of the list of its children,
   * `persistentRecursive` changes of the znode and of all znodes below it.
   */
  async addWatch(path: string, watcher: Watcher, options?: AddWatchOptions): Promise<void> {
    validateOptions(options, ['mode']);
    const mode = options?.mode ?? 'persistentRecursive';
    if (!Object.hasOwn(watching.addWatch, mode))
      throw badArgument(`watch ${path}`, 'mode', mode, oneOf(watching.addWatch));
    if (typeof watcher !== 'function')
      throw badArgument(`watch ${path}`, 'watcher', watcher, 'a function');
    await this.#calls.call(watching.addWatch[mode], path, null, options, watcher);
  }

  /**
   * Watches a znode and returns its events as a stream, which survives lost connections and reports
   * when events may have been missed. Resolves when the server has set the watch, so that a later
   * read misses no change.
   *
   * ```ts
   * await using changes = await zk.watch('/config');
   * await load();
   * for await (const change of changes) {
   *   if (change.type === 'gap') await load();
   *   else await update(change.path);
   * }
   * ```
   *
   * @throws BadArgumentsError | UnimplementedError (a persistent mode, and a server before 3.6) |
   * NoAuthError
   */
  async watch(path: string, options: WatchStreamOptions = {}): Promise<WatchStream> {
    validateOptions(options, [...limitKeys, 'mode', 'lagMax']);
    validatePath(path, 'watch');
    validateWatchStream(path, options);
    const { signal, timeoutMs } = options;
    signal?.throwIfAborted();
    const stream = new WatchStream(this, path, options, this.#watchLagMax);
    return stream.start(this.#session.watches, {
      ...(signal === undefined ? {} : { signal }),
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
    });
  }

  /** @internal For the recipes. */
  get accessNotices(): AccessNotices {
    return this.#session.watches.accessNotices;
  }

  /** Whether watches are set again after a reconnect (option `rearmWatches`). */
  get rearmsWatches(): boolean {
    return this.#session.rearmsWatches;
  }

  /**
   * Removes watches of this client. Their watchers receive a `…WatchRemoved` event.
   *
   * @throws NoWatcherError when there is no such watch
   */
  async removeWatches(path: string, options: RemoveWatchesOptions = {}): Promise<void> {
    validateOptions(options, [...limitKeys, 'type', 'watcher', 'local']);
    const { type = 'any', watcher = null, local = false } = options;
    if (!Object.hasOwn(watching.watchKindsByType, type))
      throw badArgument(
        `remove watches from ${path}`,
        'type',
        type,
        oneOf(watching.watchKindsByType),
      );
    validatePath(path, 'remove watches from');
    const serverPath = toServerPath(this.#chroot, path);
    await removeWatches(this.#session.watches, {
      path,
      serverPath,
      type,
      watcher,
      isLocal: local && !isConnected(this.state),
      toleratesLoss: local,
      request: (operation, selection) => this.#calls.call(operation, path, selection, options),
    });
  }

  /** Returns whether the server has a watch of this type for this session on the path. */
  async checkWatches(path: string, options?: CheckWatchesOptions): Promise<boolean> {
    validateOptions(options, ['type']);
    const type = options?.type ?? 'any';
    if (!Object.hasOwn(watching.watchKindsByType, type))
      throw badArgument(
        `look for watches on ${path}`,
        'type',
        type,
        oneOf(watching.watchKindsByType),
      );
    try {
      await this.#calls.call(watching.checkWatches, path, type, options);
      return true;
    } catch (error) {
      if (error instanceof NoWatcherError) return false;
      throw error;
    }
  }

  /**
   * Returns the identities that the server has authenticated for this connection (servers from 3.7
   * on).
   */
  whoAmI(options?: RequestOptions): Promise<acls.ClientIdentity[]> {
    return this.#calls.submit(acls.whoAmI, noTarget, null, null, options);
  }

  /**
   * Authenticates the client, now and on every later connection. Settles when a server has
   * answered.
   *
   * @throws AuthFailedError when the server rejects the credentials, which also ends the session
   */
  addAuth(scheme: string, auth: Credential['auth'], options?: RequestOptions): Promise<void> {
    return this.#calls.withValidOptions(options, () => {
      validateCredential({ scheme, auth }, this.requestBytesMax);
      const request = this.#session.addAuth({ scheme, auth });
      this.#calls.setLimits(request, options);
      return request.promise;
    });
  }

  /**
   * Returns the ensemble's configuration in `text`. Its path is independent of the chroot.
   */
  getConfig(options?: WatchOptions): Promise<data.NodeData> {
    const target = { path: configPath, serverPath: configPath, chroot: '' };
    const watcher = options?.watch ?? null;
    return this.#calls.submit(data.getData, target, watcher !== null, watcher, options);
  }

  /** @internal The history id of the ensemble; null from a server without one, like ZooKeeper. */
  async historyId(): Promise<string | null> {
    const target = { path: historyIdPath, serverPath: historyIdPath, chroot: '' };
    try {
      return (await this.#calls.submit(data.getData, target, false, null, undefined)).text;
    } catch (error) {
      if (error instanceof NoNodeError) return null;
      throw error;
    }
  }

  /**
   * Changes the ensemble's membership. Returns the new configuration.
   *
   * @throws ReconfigDisabledError | UnimplementedError | NewConfigNoQuorumError |
   * ReconfigInProgressError | BadVersionError | NoAuthError
   */
  reconfig(change: admin.Reconfiguration, options?: RequestOptions): Promise<data.NodeData> {
    return this.#calls.submit(admin.reconfig, noTarget, change, null, options);
  }

  /**
   * Replaces the list of servers. The session moves to another server if its own is not on the
   * list, and otherwise with the probability that balances the load (ZOOKEEPER-1355). It moves when
   * the calls in flight are answered.
   *
   * @param connectString as for `connect`; the chroot must be omitted or unchanged
   * @returns whether the session moves
   * @throws BadArgumentsError when the connect string is invalid or has another chroot
   */
  updateServerList(connectString: string): boolean {
    const { servers, srvName, chroot } = parseConnectString(connectString);
    if (chroot !== '' && chroot !== this.#chroot) {
      const expected = `${this.chroot}, which cannot change`;
      throw badArgument('update the list of servers', 'the chroot', chroot, expected);
    }
    return this.#session.updateServers(servers, srvName);
  }

  /** Sends a ping and returns the time until its reply, ms. @throws ConnectionLossError */
  ping(options?: RequestOptions): Promise<number> {
    return this.#calls.withValidOptions(options, () => {
      const request = this.#session.ping();
      this.#calls.setLimits(request, options);
      return request.promise;
    });
  }

  /**
   * Closes the session after the calls made before, which deletes its ephemeral znodes at once.
   * Also resolves when no server can be reached. Later calls fail with `SessionExpiredError`.
   *
   * @param options with `keepSession` only the connection is closed: another client can resume the
   * session until it expires. That also ends an earlier `close` that waits for a silent server
   */
  close(options?: { readonly keepSession?: boolean }): Promise<void> {
    // As a listener of an event, it gets an argument that is not its options.
    if (options?.constructor === Object) validateOptions(options, ['keepSession'], ofParts);
    return this.#session.close(options?.keepSession === true);
  }

  /** `await using zk = await connect(…)`: closes at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #create(
    path: string,
    value: Data | undefined,
    options: CreateOptions | undefined,
    withStat: boolean,
  ): Promise<Created | string> {
    if (options?.parents !== undefined) {
      return this.#createInSteps(path, value, options, () =>
        inSteps(this, `create ${path}`, options, (limited) =>
          createWithParents(this, path, limited, (one) => this.#create(path, value, one, withStat)),
        ),
      );
    }
    const body = createBody(value, options, this.defaultAcl);
    return this.#calls.call(
      createOperation(body.mode, withStat),
      path,
      body,
      options,
      null,
      isSequential(body.mode),
    );
  }

  /** Checks the arguments of a create that takes several requests, before the first one is sent. */
  #createInSteps<T>(
    path: string,
    value: Data | undefined,
    options: CreateOptions,
    create: () => Promise<T>,
  ): Promise<T> {
    return this.#calls.withValidOptions(options, () => {
      validateOptions(options, createKeys, ofCreates);
      const { mode } = createBody(value, options, this.defaultAcl);
      if (isSequential(mode)) validateSequentialPath(path, 'create');
      else validatePath(path, 'create');
      const { parents = 'container' } = options;
      if (parents !== 'container' && parents !== 'persistent')
        throw badArgument(`create ${path}`, 'parents', parents, 'container or persistent');
      return create();
    });
  }
}

/** The znode with the ensemble's configuration (`ZooDefs.CONFIG_NODE`). */
const configPath = '/zookeeper/config';
