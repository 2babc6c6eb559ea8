import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { badArgument } from '../../base/arguments.ts';
import { NodeExistsError, NoNodeError } from '../../base/errors.ts';
import { validateOptions } from '../../base/option-spellings.ts';
import { pathProblem, validatePath } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { NodeData } from '../../operations/data.ts';
import { type Data, toBytes } from '../../operations/values.ts';
import { isUnanswered, retry, untimed } from '../../requests/retry.ts';
import { LockNode } from '../locks/lock-node.ts';
import { NameTakenError } from '../primitives/errors.ts';
import { LeaseState } from '../primitives/lease-state.ts';
import { type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import {
  createParents,
  deleteOwn,
  readChildren,
  readZnode,
  syncAndRead,
  unlessMissing,
  uuid,
} from '../primitives/znodes.ts';

/** Options of `NameTree.bind`. */
export interface BindOptions extends WaitOptions {
  /**
   * `session` (default): until it is unbound or the session ends. `always`: until it is unbound.
   */
  readonly lasts?: 'session' | 'always';
  /** The ACL of the znodes. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
}

/** A name and its value. */
export interface BoundName {
  /** As in `eu/berlin/printer-3`. */
  readonly name: string;
  readonly value: Uint8Array;
  /** The zxid of the binding: later bindings of the same name have greater ones. */
  readonly token: bigint;
  /** The session that bound the name; 0n if it was bound with `lasts: 'always'`. */
  readonly sessionId: bigint;
}

/** A name that this client has bound. */
export interface NameBinding extends BoundName, AsyncDisposable {
  /**
   * Aborts with a `LeaseLostError` when another client may get the name: like that of a lock, as
   * soon as the connection is lost. Never aborts with `lasts: 'always'`.
   */
  readonly lost: AbortSignal;
  /** True until the name is unbound or `lost` aborts. */
  readonly isHeld: boolean;
  /** Frees the name, also after it was lost. */
  unbind(): Promise<void>;
}

/**
 * A hierarchy of names, each bound to at most one value.
 *
 * Guarantee: if several clients bind the same name at once, one succeeds and the others fail with
 * `NameTakenError`. A name can have names below it, whether or not it is bound. A binding for the
 * session is a lease: see `Lease` for its limits.
 *
 * ```ts
 * const names = new NameTree(zk, '/names');
 * await using printer = await names.bind('eu/berlin/printer-3', 'ipp://10.0.0.9');
 * const found = await names.resolve('eu/berlin/printer-3');
 * const nearest = await names.resolveNearest('eu/berlin/printer-9'); // eu/berlin, or eu, or null
 * ```
 *
 * Layout: a container per segment of a name. Its child `=` is the binding: a line with a unique id,
 * then the value.
 */
export class NameTree {
  readonly path: string;
  readonly #zk: ZooKeeper;

  /** Does not send a request. @throws BadArgumentsError if the path is invalid */
  constructor(zk: ZooKeeper, path: string) {
    validatePath(path, 'store names in');
    this.path = path;
    this.#zk = zk;
  }

  /**
   * Binds a name to a value.
   *
   * @throws NameTakenError if another client has bound it; BadArgumentsError if it is invalid;
   *   ZooKeeperError; or the signal's reason
   */
  bind(name: string, value: Data, options: BindOptions = {}): Promise<NameBinding> {
    const path = this.#bindingPath(name);
    validateOptions(options, ['lasts', 'acl']);
    const { lasts = 'session', acl = this.#zk.defaultAcl } = options;
    const mode = lasts === 'session' ? 'ephemeral' : 'persistent';
    const zk = this.#zk;
    const id = uuid(zk);
    const data = encode(id, toBytes(value));
    const isOwn = (znode: NodeData): boolean => decode(znode.data).id === id;
    const unbind = (): Promise<void> => deleteOwn(zk, path, isOwn);
    let mayExist = false;
    /** An existing znode may be this client's, if the answer to an earlier attempt was lost. */
    const createOrFind = async (signal: AbortSignal): Promise<NodeData | null> => {
      try {
        await zk.create(path, data, { ...untimed, mode, acl });
        mayExist = true;
      } catch (error) {
        mayExist ||= isUnanswered(error);
        if (error instanceof NoNodeError)
          return createParents(zk, path, { acl, signal }).then(() => null);
        if (!(error instanceof NodeExistsError)) throw error;
      }
      return await unlessMissing(syncAndRead(zk, path));
    };
    const bind = async (signal: AbortSignal): Promise<NameBinding> => {
      let znode: NodeData | null = null;
      try {
        while (znode === null) znode = await retry(zk, () => createOrFind(signal), signal);
      } catch (error) {
        if (mayExist) unbind().catch(() => {});
        throw error;
      }
      if (isOwn(znode)) {
        const node = lasts === 'session' ? new LockNode(zk, path, znode.stat.czxid) : null;
        return await hold(zk, toBoundName(name, znode), node, unbind, signal);
      }
      const owner = `0x${znode.stat.ephemeralOwner.toString(16)}`;
      throw new NameTakenError(`Cannot bind ${name}: session ${owner} has bound it`);
    };
    const undo = (binding: NameBinding): Promise<void> => binding.unbind();
    return withTimeout(zk, options, `Name ${name} was not bound`, bind, { undo });
  }

  /** The value of a name; null if it is not bound. */
  async resolve(name: string, options: WaitOptions = {}): Promise<BoundName | null> {
    const path = this.#bindingPath(name);
    const read = await withTimeout(this.#zk, options, `Name ${name} was not resolved`, (signal) =>
      readZnode(this.#zk, path, signal),
    );
    return read === null ? null : toBoundName(name, read);
  }

  /** The value of the name or of its nearest bound ancestor; null if there is none. */
  async resolveNearest(name: string, options: WaitOptions = {}): Promise<BoundName | null> {
    const steps = name.split('/');
    const names = steps.map((_, index) => steps.slice(0, steps.length - index).join('/'));
    const found = await Promise.all(names.map((one) => this.resolve(one, options)));
    return found.find((one) => one !== null) ?? null;
  }

  /** The next segments below a name, sorted; without a name those at the top. */
  async list(name?: string, options: WaitOptions = {}): Promise<string[]> {
    const path = name === undefined ? this.path : this.#pathOf(name);
    const read = (signal: AbortSignal): Promise<string[]> => readChildren(this.#zk, path, signal);
    const unfinished = `The names below ${path} were not listed`;
    const names = await withTimeout(this.#zk, options, unfinished, read);
    return names.filter((step) => step !== bindingName).sort();
  }

  #pathOf(name: string): string {
    const path = childPath(this.path, name);
    if (pathProblem(path) === null && !name.split('/').includes(bindingName)) return path;
    throw badArgument(
      'use a name',
      'name',
      name,
      `segments separated by /, other than ${bindingName}`,
    );
  }

  #bindingPath(name: string): string {
    return childPath(this.#pathOf(name), bindingName);
  }
}

/**
 * Watches the znode of a new binding, and deletes it if that fails.
 *
 * @param node null for a binding that outlasts the session
 */
async function hold(
  zk: ZooKeeper,
  bound: BoundName,
  node: LockNode | null,
  deleteZnode: () => Promise<void>,
  signal: AbortSignal,
): Promise<NameBinding> {
  let isBound = true;
  const unbind = (): Promise<void> => {
    isBound = false;
    node?.markReleased();
    return deleteZnode();
  };
  let lease = { lost: new AbortController().signal, isHeld: true };
  if (node !== null) {
    await retry(zk, () => node.watch(signal), signal).catch((error: unknown) => {
      unbind().catch(() => {});
      throw error;
    });
    const state = new LeaseState(zk, node.path, 'disconnected');
    node.attach(state);
    lease = state;
  }
  return {
    ...bound,
    get lost() {
      return lease.lost;
    },
    get isHeld() {
      return isBound && lease.isHeld;
    },
    unbind,
    [Symbol.asyncDispose]: unbind,
  };
}

/** Splits the data of a binding into the line with its id and the value. */
function decode(data: Uint8Array | null): { readonly id: string; readonly value: Uint8Array } {
  const bytes = data ?? new Uint8Array(0);
  const lineEnd = bytes.indexOf(newline);
  const id = new TextDecoder().decode(bytes.subarray(0, Math.max(lineEnd, 0)));
  return { id, value: bytes.slice(lineEnd + 1) };
}

function toBoundName(name: string, { data, stat }: NodeData): BoundName {
  return { name, value: decode(data).value, token: stat.czxid, sessionId: stat.ephemeralOwner };
}

function encode(id: string, value: Uint8Array | null): Uint8Array {
  const line = new TextEncoder().encode(`${id}\n`);
  const bytes = new Uint8Array(line.length + (value?.length ?? 0));
  bytes.set(line);
  if (value !== null) bytes.set(value, line.length);
  return bytes;
}

const bindingName = '=';
const newline = 10;
