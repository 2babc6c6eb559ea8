import { createHash, randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { listenOnLoopback } from '../ports.ts';
import { awsEnvironment, type Environment } from './aws-environment.ts';

/** An answer, or the handling of a response by the test. */
export type Answer =
  | { status: number; body?: string | Buffer; headers?: Record<string, string> }
  | ((response: ServerResponse) => void);

/** Returns an error as S3 writes it. */
export function s3Refusal(status: number, code: string, more = ''): Answer {
  const body = `<Error><Code>${code}</Code><Message>No way.</Message>${more}</Error>`;
  return { status, body };
}

/** Resets the connection. */
export const reset: Answer = (response) => response.socket?.resetAndDestroy();

/**
 * S3 in memory, with the bucket `backups` in both styles of address. Its pages have three keys. It
 * checks no signatures, which tests/soak/archive/seaweedfs.test.ts leaves to a real server.
 */
export class S3Service {
  readonly objects = new Map<string, Buffer>();
  /** The parts of the unfinished uploads. */
  readonly uploads = new Map<string, Buffer[]>();
  readonly requests: IncomingMessage[] = [];
  /** May answer in place of the service. `serve` carries out the request. */
  intercept: (request: IncomingMessage, serve: () => Answer) => Answer | undefined = () =>
    undefined;
  url = '';
  /** The path of the endpoint. */
  base = '';

  /** Starts a service that is closed after the test. */
  static async start(t: Pick<TestContext, 'after'>): Promise<S3Service> {
    const s3 = new S3Service();
    const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
      s3.#handle(request, response).catch(() => response.destroy());
    });
    s3.url = `http://127.0.0.1:${await listenOnLoopback(server)}`;
    t.after(() => server.close().closeAllConnections());
    return s3;
  }

  /** The variables for a client. */
  get environment(): Environment {
    return awsEnvironment({
      AWS_ENDPOINT_URL: this.url + this.base,
      AWS_REGION: 'us-east-1',
      AWS_ACCESS_KEY_ID: 'KEY',
      AWS_SECRET_ACCESS_KEY: 'secret',
    });
  }

  /** The key and the region in the signature of the last request. */
  get signature(): { key: string | undefined; region: string | undefined } {
    const { authorization = '' } = this.requests.at(-1)?.headers ?? {};
    const [, key, region] = /Credential=(\w+)\/\d+\/([\w-]+)\/s3\//.exec(authorization) ?? [];
    return { key, region };
  }

  /** Gives these answers to the next requests. */
  answerNext(...answers: Answer[]): void {
    this.intercept = () => answers.shift();
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await buffer(request);
    this.requests.push(request);
    const serve = () => this.#serve(request, body);
    const answer = this.intercept(request, serve) ?? serve();
    if (typeof answer === 'function') answer(response);
    else response.writeHead(answer.status, answer.headers).end(answer.body);
  }

  #serve(request: IncomingMessage, body: Buffer): Answer {
    const { method, headers, url = '' } = request;
    const { pathname, searchParams: query } = new URL(url, this.url);
    const root = `${this.base}${headers.host?.startsWith('backups.') ? '' : '/backups'}/`;
    if (!`${pathname}/`.startsWith(root)) return s3Refusal(404, 'NoSuchBucket');
    const key = decodeURIComponent(pathname.slice(root.length));
    if (method === 'GET') return key === '' ? this.#list(query) : this.#get(key, headers.range);
    const md5 = createHash('md5').update(body).digest('base64');
    if (method === 'PUT' && headers['content-md5'] !== md5) return s3Refusal(400, 'BadDigest');
    if (headers['if-none-match'] === '*' && this.objects.has(key)) {
      return s3Refusal(412, 'PreconditionFailed');
    }
    if (query.has('uploads') || query.has('uploadId')) return this.#part(method, key, query, body);
    if (method === 'PUT') this.objects.set(key, body);
    else this.objects.delete(key);
    return { status: method === 'PUT' ? 200 : 204 };
  }

  #get(key: string, range: string | undefined): Answer {
    const body = this.objects.get(key);
    if (body === undefined) return s3Refusal(404, 'NoSuchKey');
    if (range === undefined) return { status: 200, body };
    const first = Number.parseInt(range.slice('bytes='.length), 10);
    const headers = { 'content-range': `bytes ${first}-${body.length - 1}/${body.length}` };
    return { status: 206, headers, body: body.subarray(first) };
  }

  #list(query: URLSearchParams): Answer {
    const after = query.get('continuation-token') ?? query.get('start-after') ?? '';
    const keys = [...this.objects.keys()]
      .filter((key) => key.startsWith(query.get('prefix') ?? '') && key > after)
      .sort();
    const page = keys.slice(0, 3).map((key) => `<Contents><Key>${key}</Key></Contents>`);
    page.push(`<IsTruncated>${keys.length > 3}</IsTruncated>`);
    if (keys.length > 3) page.push(`<NextContinuationToken>${keys[2]}</NextContinuationToken>`);
    return { status: 200, body: `<ListBucketResult>${page.join('')}</ListBucketResult>` };
  }

  #part(method: string | undefined, key: string, query: URLSearchParams, body: Buffer): Answer {
    const id = query.get('uploadId') ?? randomUUID();
    if (query.has('uploads')) {
      this.uploads.set(id, []);
      return { status: 200, body: `<Result><UploadId>${id}</UploadId></Result>` };
    }
    const parts = this.uploads.get(id);
    if (parts === undefined) return s3Refusal(404, 'NoSuchUpload');
    if (method === 'PUT') {
      parts[Number(query.get('partNumber')) - 1] = body;
      return { status: 200, headers: { etag: '"part"' } };
    }
    this.uploads.delete(id);
    if (method === 'DELETE') return { status: 204 };
    this.objects.set(key, Buffer.concat(parts));
    return { status: 200, body: '<Result><ETag>"whole"</ETag></Result>' };
  }
}
