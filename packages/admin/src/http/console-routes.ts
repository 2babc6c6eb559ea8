import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import { ApiError } from '../base/api-error.ts';
import type { Api } from './api.ts';

/** Adds `/ui/`, the files of the console, and the redirects to it. */
export function consoleRoutes(root: Api): void {
  /** Only files that exist are kept. */
  const files = new Map<string, ConsoleFile>();
  for (const path of ['/', '/ui']) {
    // Relative, because a proxy may add a prefix.
    root.get(path, (_request, reply) => reply.type('text/plain').redirect('ui/'));
  }
  root.get<{ Params: { '*': string } }>('/ui/*', async ({ params, headers }, reply) => {
    const name = params['*'] || 'index.html';
    const file = files.get(name) ?? (await readConsoleFile(name));
    files.set(name, file);
    reply.type(file.type);
    reply.headers({ ETag: file.tag, 'Cache-Control': 'no-cache', Vary: 'Accept-Encoding' });
    if (headers['if-none-match'] === file.tag) return reply.code(304).send();
    if (!/\bgzip\b/.test(String(headers['accept-encoding']))) return file.bytes;
    return reply.header('Content-Encoding', 'gzip').send(file.compressed);
  });
}

interface ConsoleFile {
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

async function readConsoleFile(name: string): Promise<ConsoleFile> {
  const type = typeByExtension.get(/^[\w-]+\.(\w+)$/.exec(name)?.[1] ?? '');
  const read = async () =>
    readFile(new URL(import.meta.resolve(`@meerkat/console/static/${name}`)));
  const bytes = type === undefined ? null : await read().catch(() => null);
  if (type === undefined || bytes === null) {
    throw new ApiError(
      'NOTFOUND',
      `The console has no file ${name}.`,
      'Open /ui/. In a clone of the repository, npm run build creates the files.',
    );
  }
  const tag = `W/"${createHash('sha256').update(bytes).digest('base64url')}"`;
  return { type, tag, bytes, compressed: gzipSync(bytes) };
}
