import { createHash } from 'node:crypto';
import {
  AbortMultipartUploadCommand,
  type CompletedPart,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  PutObjectCommand,
  type S3Client,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
import { storeLimits } from '../base/limits.ts';
import type { Chunks } from '../store/ports.ts';
import type { S3Connection } from './s3-connection.ts';
import { answerOf, isNotImplemented } from './s3-errors.ts';

/** An object, as the SDK names it. */
export interface S3Object {
  readonly Bucket: string;
  readonly Key: string;
}

type Condition = { readonly IfNoneMatch?: '*' };

/**
 * Writes objects that do not exist yet, large ones in parts. Each part is kept in memory, so that
 * its request can be repeated.
 */
export class S3Uploader {
  /** Whether to write without the condition if the service refuses it. */
  mayOverwrite = false;
  readonly #connection: S3Connection;
  #condition: Condition = { IfNoneMatch: '*' };

  constructor(connection: S3Connection) {
    this.#connection = connection;
  }

  /**
   * Returns false if the object exists. After a conflict with another writer, an upload in parts
   * has to begin again, which takes content in memory. A stream has a key that no other writer
   * uses.
   */
  async upload(object: S3Object, content: Chunks): Promise<boolean> {
    for (let attempts = 1; ; attempts++) {
      try {
        return await this.#attempt(object, content);
      } catch (error) {
        if (!(error instanceof UploadConflict)) throw error;
        if (!Array.isArray(content) || attempts === storeLimits.uploadAttemptsMax)
          throw error.cause;
      }
    }
  }

  async #attempt(object: S3Object, content: Chunks): Promise<boolean> {
    let upload: Upload | undefined;
    const parts: CompletedPart[] = [];
    let isStored = false;
    try {
      for await (const Body of partsOf(content)) {
        const body = { Body, ContentMD5: createHash('md5').update(Body).digest('base64') };
        if (upload === undefined && Body.length < storeLimits.partBytes) {
          return await this.#sendIfAbsent((s3, condition) =>
            s3.send(new PutObjectCommand({ ...object, ...body, ...condition })),
          );
        }
        upload ??= await this.#begin(object);
        const part = { ...upload, ...body, PartNumber: parts.length + 1 };
        const { ETag } = await this.#connection.send((s3) => s3.send(new UploadPartCommand(part)));
        parts.push({ ETag, PartNumber: part.PartNumber });
      }
      isStored = upload !== undefined && (await this.#complete(upload, parts));
      return isStored;
    } finally {
      if (upload !== undefined && !isStored) await this.#abort(upload);
    }
  }

  async #begin(object: S3Object): Promise<Upload> {
    const { UploadId } = await this.#connection.send((s3) =>
      s3.send(new CreateMultipartUploadCommand(object)),
    );
    return { ...object, UploadId };
  }

  #complete(upload: Upload, Parts: CompletedPart[]): Promise<boolean> {
    return this.#sendIfAbsent(async (s3, condition) => {
      const input = { ...upload, MultipartUpload: { Parts }, ...condition };
      const { ETag, Key } = await s3.send(new CompleteMultipartUploadCommand(input));
      // S3 sends the status 200 before it knows the result. The SDK notices only some failures.
      if (!ETag && !Key) throw new Error('the service has not confirmed the upload');
    }).catch((cause: unknown) => {
      throw answerOf(cause).status === 409 ? new UploadConflict('conflict', { cause }) : cause;
    });
  }

  /** A lifecycle rule of the bucket has to remove what this fails to. */
  async #abort(upload: Upload): Promise<void> {
    await this.#connection
      .send((s3) => s3.send(new AbortMultipartUploadCommand(upload)))
      .catch(() => {});
  }

  async #sendIfAbsent(
    request: (s3: S3Client, condition: Condition) => Promise<unknown>,
  ): Promise<boolean> {
    const condition = this.#condition;
    try {
      await this.#connection.send((s3) => request(s3, condition));
      return true;
    } catch (error) {
      if (answerOf(error).code === 'PreconditionFailed') return false;
      if (!this.mayOverwrite || !condition.IfNoneMatch || !isNotImplemented(error)) throw error;
      this.#condition = {};
      return this.#sendIfAbsent(request);
    }
  }
}

/** The completion of an upload has met another write. The cause is the error of the SDK. */
class UploadConflict extends Error {}

type Upload = S3Object & { readonly UploadId: string | undefined };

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
