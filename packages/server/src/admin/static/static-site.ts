import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { IncomingHttpHeaders } from 'node:http';
import { gzipSync } from 'node:zlib';

/** Answers requests for the files in one folder of an installed package. */
export class StaticSite {
  readonly #folder: string;
  readonly #headers: Headers;
  /** Only files that exist are kept. */
  readonly #files = new Map<string, StaticFile>();

  /**
   * @param folder as a module specifier
   * @param headers for every response
   */
  constructor(folder: string, headers: Headers = {}) {
    this.#folder = folder;
    this.#headers = headers;
  }

  /** The response with the file `name`; undefined if the folder does not have it. */
  async respond(name: string, request: IncomingHttpHeaders): Promise<StaticResponse | undefined> {
    const file = await this.#find(name);
    if (file === undefined) return undefined;
    const headers = {
      ...this.#headers,
      'Content-Type': file.type,
      ETag: file.tag,
      'Cache-Control': 'no-cache',
      Vary: 'Accept-Encoding',
    };
    if (request['if-none-match'] === file.tag) return { status: 304, headers };
    return /\bgzip\b/.test(String(request['accept-encoding']))
      ? { status: 200, headers: { ...headers, 'Content-Encoding': 'gzip' }, body: file.compressed }
      : { status: 200, headers, body: file.bytes };
  }

  async #find(name: string): Promise<StaticFile | undefined> {
    if (this.#files.has(name)) return this.#files.get(name);
    const type = typeByExtension.get(/^[\w-]+\.(\w+)$/.exec(name)?.[1] ?? '');
    if (type === undefined) return undefined;
    const read = async () => readFile(new URL(import.meta.resolve(`${this.#folder}/${name}`)));
    const bytes = await read().catch(() => undefined);
    if (bytes === undefined) return undefined;
    const tag = `W/"${createHash('sha256').update(bytes).digest('base64url')}"`;
    const file = { type, tag, bytes, compressed: gzipSync(bytes) };
    this.#files.set(name, file);
    return file;
  }
}

type Headers = Readonly<Record<string, string>>;

interface StaticResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly body?: Buffer;
}

interface StaticFile {
  readonly type: string;
  readonly tag: string;
  readonly bytes: Buffer;
  readonly compressed: Buffer;
}

const typeByExtension = new Map([
  ['html', 'text/html; charset=utf-8'],
  ['js', 'text/javascript; charset=utf-8'],
  ['css', 'text/css; charset=utf-8'],
  ['txt', 'text/plain; charset=utf-8'],
  ['svg', 'image/svg+xml'],
  ['woff2', 'font/woff2'],
]);
