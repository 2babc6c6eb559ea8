import { BadVersionError, NoNodeError } from '../base/errors.ts';
import type { Stat } from '../base/stat.ts';
import type { NodeData } from '../operations/data.ts';
import type { Data } from '../operations/values.ts';
import type { CreateOptions, VersionOptions, WatchOptions } from '../requests/call-options.ts';
import type { RequestOptions } from '../requests/request.ts';
import { type Codec, CodecError } from './codecs.ts';

/** A znode's value and Stat. */
export interface ValueAndStat<Value> {
  readonly value: Value;
  readonly stat: Stat;
}

/** The part of a client that `TypedZnodes` needs. */
export interface ZnodeAccess {
  create(path: string, value?: Data, options?: CreateOptions): Promise<string>;
  getData(path: string, options?: WatchOptions): Promise<Omit<NodeData, 'text'>>;
  setData(path: string, value: Data, options?: VersionOptions): Promise<Stat>;
}

/**
 * Reads and writes znodes with values of one type instead of bytes; `zk.typed(codec)` creates it.
 * The methods throw the errors of the client's methods, and `CodecError`.
 */
export class TypedZnodes<Value, Input = Value> {
  readonly codec: Codec<Value, Input>;
  readonly #zk: ZnodeAccess;

  constructor(zk: ZnodeAccess, codec: Codec<Value, Input>) {
    this.#zk = zk;
    this.codec = codec;
  }

  /** As `ZooKeeper.create`. */
  async create(path: string, value: Input, options?: CreateOptions): Promise<string> {
    return this.#zk.create(path, await this.encode(path, value), options);
  }

  /** As `ZooKeeper.getData`. */
  async getData(path: string, options?: WatchOptions): Promise<ValueAndStat<Value>> {
    const { data, stat } = await this.#zk.getData(path, options);
    return { value: await this.decode(path, data), stat };
  }

  /** As `getData`, but returns null when the znode does not exist. In that case no watch is set. */
  async find(path: string, options?: WatchOptions): Promise<ValueAndStat<Value> | null> {
    try {
      return await this.getData(path, options);
    } catch (error) {
      if (error instanceof NoNodeError) return null;
      throw error;
    }
  }

  /** As `ZooKeeper.setData`. */
  async setData(path: string, value: Input, options?: VersionOptions): Promise<Stat> {
    return this.#zk.setData(path, await this.encode(path, value), options);
  }

  /**
   * Reads a value, changes it and writes it back. Starts again when another client has written in
   * between, so `change` may be called several times, and no write of other clients is lost. The
   * options apply to each request.
   *
   * @returns the written value and its Stat
   * @throws ConnectionLossError when the connection is lost; if `mayHaveHappened` is true, the
   * value may have been written
   */
  async update(
    path: string,
    change: (value: Value) => Input | Promise<Input>,
    options?: RequestOptions,
  ): Promise<ValueAndStat<Input>> {
    for (;;) {
      const { value, stat } = await this.getData(path, options);
      const changed = await change(value);
      try {
        const written = await this.setData(path, changed, { ...options, version: stat.version });
        return { value: changed, stat: written };
      } catch (error) {
        if (!(error instanceof BadVersionError)) throw error;
      }
    }
  }

  /** Encodes a value, for example for a `multi`. @throws CodecError */
  async encode(path: string, value: Input): Promise<Data> {
    try {
      return await this.codec.encode(value);
    } catch (cause) {
      throw new CodecError({ action: 'encode', path, cause });
    }
  }

  /** Decodes bytes, for example of a `multiRead`. @throws CodecError */
  async decode(path: string, data: Uint8Array | null): Promise<Value> {
    try {
      return await this.codec.decode(data);
    } catch (cause) {
      throw new CodecError({ action: 'decode', path, data, cause });
    }
  }
}
