import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import type { Client } from 'minio';
import { ArchiveError } from '../base/archive-error.ts';
import { storeLimits } from '../base/limits.ts';
import type { Chunks, ObjectStore } from '../store/ports.ts';
import { StoreError } from '../store/store-errors.ts';
import { download, hasCode } from './failures.ts';
import { s3Client } from './s3-client.ts';

/** A store in a bucket of S3 or of a compatible service. */
export class S3Store implements ObjectStore {
  readonly address: string;
  readonly #client: Client;
  readonly #bucket: string;
  readonly #prefix: string;

  /** @param address `s3://bucket`, or `s3://bucket/folder` */
  constructor(
    address: string,
    environment: NodeJS.ProcessEnv,
    silenceMsMax: number = storeLimits.silenceMsMax,
  ) {
    const [bucket, ...folders] = address.slice('s3://'.length).split('/').filter(Boolean);
    if (bucket === undefined) {
      throw new ArchiveError(
        `Cannot open the store: its address is ${address}, expected s3://bucket/folder`,
      );
    }
    this.address = `s3://${[bucket, ...folders].join('/')}`;
    this.#client = s3Client(environment, silenceMsMax);
    this.#bucket = bucket;
    this.#prefix = folders.map((folder) => `${folder}/`).join('');
  }

  async putIfAbsent(key: string, content: Chunks): Promise<boolean> {
    try {
      await this.#upload(this.#prefix + key, content);
      return true;
    } catch (cause) {
      if (hasCode(cause, 'PreconditionFailed')) return false;
      throw new StoreError(`write ${this.address}/${key}`, cause);
    }
  }

  async get(key: string): Promise<Chunks | null> {
    const address = `${this.address}/${key}`;
    try {
      return download(address, await this.#client.getObject(this.#bucket, this.#prefix + key));
    } catch (cause) {
      if (hasCode(cause, 'NoSuchKey')) return null;
      throw new StoreError(`read ${address}`, cause);
    }
  }

  async *list(prefix: string, afterKey = ''): AsyncGenerator<string> {
    const [wanted, after] = [this.#prefix + prefix, afterKey && this.#prefix + afterKey];
    let token = '';
    do {
      const page = await this.#client
        .listObjectsV2Query(this.#bucket, wanted, token, '', storeLimits.keysPerPageMax, after)
        .catch((cause: unknown) => {
          throw new StoreError(`list ${this.address}`, cause);
        });
      for (const { name } of page.objects) if (name) yield name.slice(this.#prefix.length);
      token = page.isTruncated ? page.nextContinuationToken : '';
    } while (token !== '');
  }

  async remove(key: string): Promise<void> {
    await this.#client.removeObject(this.#bucket, this.#prefix + key).catch((cause: unknown) => {
      throw new StoreError(`remove ${this.address}/${key}`, cause);
    });
  }

  /** The library's upload in parts omits the condition from the request that completes it. */
  async #upload(name: string, content: Chunks): Promise<void> {
    let id: string | undefined;
    const etags: string[] = [];
    try {
      for await (const part of partsOf(content)) {
        if (id === undefined && part.length < storeLimits.partBytes) {
          await text(await this.#send('PUT', name, '', part, onlyIfAbsent));
          return;
        }
        id ??= await this.#client.initiateNewMultipartUpload(this.#bucket, name, {});
        const query = `partNumber=${etags.length + 1}&uploadId=${encodeURIComponent(id)}`;
        const response = await this.#send('PUT', name, query, part, {});
        await text(response);
        etags.push(response.headers.etag ?? '');
      }
      if (id !== undefined) await this.#complete(name, id, etags);
    } catch (error) {
      if (id) await this.#client.abortMultipartUpload(this.#bucket, name, id).catch(() => {});
      throw error;
    }
  }

  async #complete(name: string, id: string, etags: readonly string[]): Promise<void> {
    const parts = etags.map(
      (etag, i) => `<Part><PartNumber>${i + 1}</PartNumber><ETag>${etag}</ETag></Part>`,
    );
    const body = Buffer.from(
      `<CompleteMultipartUpload>${parts.join('')}</CompleteMultipartUpload>`,
    );
    const query = `uploadId=${encodeURIComponent(id)}`;
    // S3 sends the status 200 before it knows the result.
    const result = await text(await this.#send('POST', name, query, body, onlyIfAbsent));
    if (!result.includes('</CompleteMultipartUploadResult>')) throw new Error(result);
  }

  #send(
    method: string,
    objectName: string,
    query: string,
    body: Buffer,
    condition: Record<string, string>,
  ): Promise<IncomingMessage> {
    const headers = {
      ...condition,
      'Content-MD5': createHash('md5').update(body).digest('base64'),
    };
    const request = { method, bucketName: this.#bucket, objectName, query, headers };
    return this.#client.makeRequestAsync(request, body);
  }
}

const onlyIfAbsent = { 'If-None-Match': '*' };

/** Yields at least one part. Some services require that all but the last have the same size. */
async function* partsOf(content: Chunks): AsyncGenerator<Buffer> {
  const { partBytes } = storeLimits;
  let chunks: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const chunk of content) {
    chunks.push(chunk);
    for (sizeBytes += chunk.length; sizeBytes > partBytes; sizeBytes -= partBytes) {
      const all = Buffer.concat(chunks);
      yield all.subarray(0, partBytes);
      chunks = [all.subarray(partBytes)];
    }
  }
  yield Buffer.concat(chunks);
}
