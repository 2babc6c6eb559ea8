import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { badArgument } from '../../base/arguments.ts';
import { NodeExistsError, NoNodeError } from '../../base/errors.ts';
import { pathProblem, validatePath } from '../../base/paths.ts';
import type { Stat } from '../../base/stat.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { NodeData } from '../../operations/data.ts';
import { type Data, toBytes } from '../../operations/values.ts';
import { NameTakenError } from '../primitives/errors.ts';
import {
  abortable,
  isUnanswered,
  untilAnswered,
  type WaitOptions,
  withTimeout,
} from '../primitives/waiting.ts';
import { createParents, deleteOwn, syncAndRead, uuid } from '../primitives/znodes.ts';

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
  /** Frees the name. */
  unbind(): Promise<void>;
}

/**
 * A hierarchy of names, each bound to at most one value.
 *
 * Guarantee: if several clients bind the same name at once, one succeeds and the others fail with
 * `NameTakenError`. A name can have names below it, whether or not it is bound.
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
    const { lasts = 'session', acl = this.#zk.defaultAcl } = options;
    const mode = lasts === 'session' ? 'ephemeral' : 'persistent';
    return withTimeout(this.#zk, options, `Name ${name} was not bound`, async (signal) => {
      const id = uuid(this.#zk);
      const unbind = (): Promise<void> => {
        return deleteOwn(this.#zk, path, ({ data }) => decode(data).id === id);
      };
      try {
        const create = { data: encode(id, toBytes(value)), mode, acl, signal } as const;
        const { data, stat } = await this.#createOrFind(path, create);
        const read = { ...decode(data), stat };
        if (read.id === id) {
          return { ...toBoundName(name, read), unbind, [Symbol.asyncDispose]: unbind };
        }
        const owner = `0x${stat.ephemeralOwner.toString(16)}`;
        throw new NameTakenError(`Cannot bind ${name}: session ${owner} has bound it`);
      } catch (error) {
        if (!(error instanceof NameTakenError)) unbind().catch(() => {});
        throw error;
      }
    });
  }

  /**
   * Creates a znode unless it exists, and reads it. It may be this client's in either case, because
   * the answer to an earlier attempt may have been lost.
   */
  async #createOrFind(
    path: string,
    create: {
      readonly data: Uint8Array;
      readonly mode: 'ephemeral' | 'persistent';
      readonly acl: Acl;
      readonly signal: AbortSignal;
    },
  ): Promise<NodeData> {
    const { data, mode, acl, signal } = create;
    for (;;) {
      signal.throwIfAborted();
      try {
        await this.#zk.create(path, data, { mode, acl });
      } catch (error) {
        if (error instanceof NoNodeError) {
          await createParents(this.#zk, path, { acl, signal });
          continue;
        }
        if (isUnanswered(error)) {
          await this.#zk.connected({ signal });
          continue;
        }
        if (!(error instanceof NodeExistsError)) throw error;
      }
      try {
        return await abortable(syncAndRead(this.#zk, path), signal);
      } catch (error) {
        if (!(error instanceof NoNodeError)) throw error;
      }
    }
  }

  /** The value of a name; null if it is not bound. */
  async resolve(name: string, options: WaitOptions = {}): Promise<BoundName | null> {
    const path = this.#bindingPath(name);
    const read = await withTimeout(this.#zk, options, `Name ${name} was not resolved`, (signal) =>
      this.#read(path, signal),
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
    try {
      const read = (signal: AbortSignal): Promise<string[]> =>
        untilAnswered(this.#zk, () => this.#zk.getChildren(path), signal);
      const names = await withTimeout(
        this.#zk,
        options,
        `The names below ${path} were not listed`,
        read,
      );
      return names.filter((step) => step !== bindingName).sort();
    } catch (error) {
      if (error instanceof NoNodeError) return [];
      throw error;
    }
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

  async #read(path: string, signal: AbortSignal): Promise<StoredBinding | null> {
    try {
      const { data, stat } = await untilAnswered(this.#zk, () => this.#zk.getData(path), signal);
      return { ...decode(data), stat };
    } catch (error) {
      if (error instanceof NoNodeError) return null;
      throw error;
    }
  }
}

/** Splits the data of a binding into the line with its id and the value. */
function decode(data: Uint8Array | null): { readonly id: string; readonly value: Uint8Array } {
  const bytes = data ?? new Uint8Array(0);
  const lineEnd = bytes.indexOf(newline);
  const id = new TextDecoder().decode(bytes.subarray(0, Math.max(lineEnd, 0)));
  return { id, value: bytes.slice(lineEnd + 1) };
}

interface StoredBinding {
  readonly id: string;
  readonly value: Uint8Array;
  readonly stat: Stat;
}

function toBoundName(name: string, { value, stat }: StoredBinding): BoundName {
  return { name, value, token: stat.czxid, sessionId: stat.ephemeralOwner };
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
