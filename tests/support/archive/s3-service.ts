import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { temporaryDirectory } from '../../harness/paths.ts';
import { RunningProgram } from '../../harness/running-program.ts';

const s3rverPath = createRequire(import.meta.url).resolve('s3rver/bin/s3rver.js');

/**
 * s3rver with the bucket `backups`, behind a proxy that adds two properties of S3: requests are
 * atomic, and `If-None-Match` is respected. Its pages have three keys.
 */
export class S3Service {
  behaviour: 'normal' | 'overwriting' | 'refusing' | 'silent' = 'normal';
  readonly #proxy = createServer((incoming, response) => {
    this.#handle(incoming, response).catch(() => response.destroy());
  });
  readonly #s3rver = new RunningProgram(
    ['-d', '.', '-a', host, '-p', '0', '--silent', '--configure-bucket', 'backups'],
    temporaryDirectory('s3'),
    // Its continuation tokens use DES.
    [process.execPath, '--openssl-legacy-provider', s3rverPath],
  );
  #port = 0;
  #queue: Promise<unknown> = Promise.resolve();

  /** Waits until the service answers. */
  async start(): Promise<void> {
    this.#port = Number((await this.#s3rver.printed(/listening on \S+:(\d+)\n/))[1]);
    this.#proxy.keepAliveTimeout = 0;
    await once(this.#proxy.listen(0, host), 'listening');
  }

  /** The variables for a client. */
  get environment(): Record<string, string> {
    return {
      AWS_ENDPOINT_URL_S3: `http://${host}:${(this.#proxy.address() as AddressInfo).port}`,
      AWS_REGION: 'us-east-1',
      AWS_ACCESS_KEY_ID: 'S3RVER',
      AWS_SECRET_ACCESS_KEY: 'S3RVER',
    };
  }

  close(): void {
    this.#proxy.close().closeAllConnections();
    this.#s3rver.signal('SIGKILL');
  }

  async #handle(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await buffer(incoming);
    if (this.behaviour === 'silent') return;
    if (this.behaviour === 'refusing') return void response.destroy();
    const turn = this.#queue.then(() => this.#answer(incoming, body, response));
    this.#queue = turn.catch(() => {});
    await turn;
  }

  async #answer(
    { method, url = '', headers }: IncomingMessage,
    body: Buffer,
    response: ServerResponse,
  ): Promise<void> {
    if (headers['if-none-match'] === '*' && this.behaviour !== 'overwriting') {
      const existing = await this.#send({ method: 'HEAD', path: url.split('?')[0] });
      if (existing.resume().statusCode === 200) {
        return void response.writeHead(412).end('<Error><Code>PreconditionFailed</Code></Error>');
      }
    }
    const path = url.replace(/max-keys=\d+/, 'max-keys=3');
    const answer = await this.#send({ method, path, headers }, body);
    const { 'keep-alive': _, ...answerHeaders } = answer.headers;
    response.writeHead(answer.statusCode ?? 500, answerHeaders).end(await buffer(answer));
  }

  #send(options: object, body?: Buffer): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      request({ host, port: this.#port, agent: false, ...options }, resolve)
        .on('error', reject)
        .end(body);
    });
  }
}

const host = '127.0.0.1';
