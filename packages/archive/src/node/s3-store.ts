import type { Readable } from 'node:stream';
import { DeleteObjectCommand, GetObjectCommand, ListObjectsV2Command } from '@aws-sdk/client-s3';
import { ArchiveError } from '../base/archive-error.ts';
import { storeLimits } from '../base/limits.ts';
import type { Chunks, ObjectStore } from '../store/ports.ts';
import { StoreError } from '../store/store-errors.ts';
import { S3Connection } from './s3-connection.ts';
import { answerOf, s3Error } from './s3-errors.ts';
import { readSettings } from './s3-settings.ts';
import { type S3Object, S3Uploader } from './s3-upload.ts';

/** A store in a bucket of S3 or of a compatible service. */
export class S3Store implements ObjectStore {
  readonly address: string;
  readonly #connection: S3Connection;
  readonly #uploader: S3Uploader;
  readonly #bucket: string;
  readonly #prefix: string;

  private constructor(connection: S3Connection, bucket: string, folders: readonly string[]) {
    this.address = `s3://${[bucket, ...folders].join('/')}`;
    this.#connection = connection;
    this.#uploader = new S3Uploader(connection);
    this.#bucket = bucket;
    this.#prefix = folders.map((folder) => `${folder}/`).join('');
  }

  /**
   * Returns a store with the settings of this process, without accessing it.
   *
   * @param address `s3://bucket`, or `s3://bucket/folder`
   */
  static async open(
    address: string,
    silenceMsMax: number = storeLimits.silenceMsMax,
  ): Promise<S3Store> {
    const [bucket, ...folders] = address.slice('s3://'.length).split('/').filter(Boolean);
    if (bucket === undefined) {
      throw new ArchiveError(
        `Cannot open the store: its address is ${address}, expected s3://bucket/folder`,
      );
    }
    // Amazon reserves these endings for directory buckets and their access points.
    if (/--xa?-s3$/.test(bucket)) {
      throw new ArchiveError(
        `Cannot open the store: ${bucket} is a directory bucket, which does not list its keys in order. Use a general purpose bucket`,
      );
    }
    return new S3Store(new S3Connection(await readSettings(bucket, silenceMsMax)), bucket, folders);
  }

  allowOverwriting(): void {
    this.#uploader.mayOverwrite = true;
  }

  async putIfAbsent(key: string, content: Chunks): Promise<boolean> {
    const { mayOverwrite } = this.#uploader;
    // Such a service would replace the object, or refuse an account that may not delete.
    if (mayOverwrite && (await this.#has(key))) return false;
    try {
      return await this.#uploader.upload(this.#object(key), content);
    } catch (cause) {
      // The SDK repeats a request whose answer was lost. Some services have forgotten the upload
      // by then, and some refuse to replace its result.
      const { code, status } = answerOf(cause);
      const mayBeRepeated = code === 'NoSuchUpload' || (mayOverwrite && status === 403);
      if (mayBeRepeated && (await this.#has(key))) return false;
      throw s3Error(`write ${this.address}/${key}`, cause);
    }
  }

  async get(key: string): Promise<Chunks | null> {
    try {
      return this.#download(key, await this.#request(key, 0));
    } catch (cause) {
      if (answerOf(cause).code === 'NoSuchKey') return null;
      throw s3Error(`read ${this.address}/${key}`, cause);
    }
  }

  async *list(prefix: string, afterKey = ''): AsyncGenerator<string> {
    let token: string | undefined;
    let lastKey = '';
    do {
      const page = await this.#page(prefix, afterKey, token).catch((cause: unknown) => {
        throw s3Error(`list ${this.address}`, cause);
      });
      // A caller may stop at the first key, so the whole page is checked before.
      for (const key of page.keys) {
        this.#requireOrder(lastKey, key);
        lastKey = key;
      }
      // A service may ignore `StartAfter`.
      yield* page.keys.filter((key) => key > afterKey);
      token = page.token;
    } while (token !== undefined);
  }

  async remove(key: string): Promise<void> {
    try {
      await this.#connection.send((s3) => s3.send(new DeleteObjectCommand(this.#object(key))));
    } catch (cause) {
      // Google's service reports a missing object, also to the repetition of a request.
      if (answerOf(cause).code !== 'NoSuchKey')
        throw s3Error(`remove ${this.address}/${key}`, cause);
    }
  }

  #object(key: string): S3Object {
    return { Bucket: this.#bucket, Key: this.#prefix + key };
  }

  /** With keys in another order, a prune would remove logs that a restore needs. */
  #requireOrder(earlier: string, later: string): void {
    if (Buffer.compare(Buffer.from(earlier), Buffer.from(later)) <= 0) return;
    throw new StoreError(
      `list ${this.address}`,
      `the service lists ${JSON.stringify(earlier)} before ${JSON.stringify(later)}`,
      'Use a bucket that lists its keys in order.',
    );
  }

  async #has(key: string): Promise<boolean> {
    for await (const first of this.list(key)) return first === key;
    return false;
  }

  async #page(prefix: string, afterKey: string, token: string | undefined): Promise<Page> {
    const input = {
      Bucket: this.#bucket,
      Prefix: this.#prefix + prefix,
      StartAfter: afterKey ? this.#prefix + afterKey : undefined,
      ContinuationToken: token,
      MaxKeys: storeLimits.keysPerPageMax,
    };
    const { Name, Contents, IsTruncated, NextContinuationToken } = await this.#connection.send(
      (s3) => s3.send(new ListObjectsV2Command(input)),
    );
    // The SDK reads any other page as an empty list.
    const isList = (Name ?? Contents ?? IsTruncated) !== undefined;
    if (!isList || (IsTruncated && !NextContinuationToken)) {
      throw new Error('the answer is not a complete list of S3');
    }
    const keys = (Contents ?? []).flatMap(({ Key }) => Key?.slice(this.#prefix.length) ?? []);
    return { keys, token: IsTruncated ? NextContinuationToken : undefined };
  }

  async #request(key: string, offset: number): Promise<Download> {
    const input = { ...this.#object(key), Range: offset > 0 ? `bytes=${offset}-` : undefined };
    const { Body, ContentRange } = await this.#connection.send((s3) =>
      s3.send(new GetObjectCommand(input)),
    );
    // A service may ignore the range.
    return { body: Body as Readable, offset: ContentRange === undefined ? 0 : offset };
  }

  /** The SDK does not repeat a request whose body breaks off. This continues at that byte. */
  async *#download(key: string, first: Download): AsyncGenerator<Uint8Array> {
    let { body, offset } = first;
    let doneBytes = 0;
    for (let attempts = 1; ; attempts++) {
      try {
        for await (const chunk of body as AsyncIterable<Uint8Array>) {
          const fresh = chunk.subarray(doneBytes - offset);
          offset += chunk.length;
          if (fresh.length === 0) continue;
          [doneBytes, attempts] = [offset, 0];
          yield fresh;
        }
        return;
      } catch (broken) {
        const fail = (cause: unknown): never => {
          throw s3Error(`read ${this.address}/${key}`, cause);
        };
        if (attempts === storeLimits.downloadAttemptsMax) fail(broken);
        ({ body, offset } = await this.#request(key, doneBytes).catch(fail));
      }
    }
  }
}

interface Page {
  readonly keys: readonly string[];
  /** Undefined on the last page. */
  readonly token: string | undefined;
}

interface Download {
  readonly body: Readable;
  /** The position of the body in the object. */
  readonly offset: number;
}
