import { createReadStream } from 'node:fs';
import { appendFile, rename, stat } from 'node:fs/promises';
import type { Client } from '@meerkat/api';
import { parseFields } from '@meerkat/engine';
import { sideFormat, unknownFormatText } from '@meerkat/protocol';
import type { AdminLog } from '../base/admin-log.ts';
import { adminLimits } from '../base/limits.ts';
import { Sequence } from '../base/sequence.ts';
import type { SessionClient } from '../channel/notices.ts';

/**
 * A file with a line of JSON for each connection of a session, because the transaction log has only
 * session ids. A full file replaces `<path>.1`. Lines are not synced, and are dropped with a
 * warning if the disk fails or does not keep up.
 */
export class SessionLog {
  readonly #path: string;
  readonly #log: AdminLog;
  readonly #fileBytesMax: number;
  readonly #tasks = new Sequence();
  #unwritten = '';

  constructor(
    path: string,
    log: AdminLog,
    fileBytesMax: number = adminLimits.sessionLogBytesMax / 2,
  ) {
    this.#path = path;
    this.#log = log;
    this.#fileBytesMax = fileBytesMax;
  }

  /** Appends lines in the background. */
  append(clients: readonly SessionClient[]): void {
    if (clients.length === 0) return;
    if (this.#unwritten.length > adminLimits.sessionLogBacklogMax)
      return this.#warn('it is too slow');
    for (const { id, timeMs, ...client } of clients) {
      const fields = { id, time: new Date(timeMs), ...client, format: sideFormat };
      this.#unwritten += `${JSON.stringify(fields)}\n`;
    }
    void this.flush();
  }

  /** Resolves when all lines are written or dropped. */
  flush(): Promise<void> {
    return this.#tasks.run(() => this.#write().catch((error) => this.#warn(String(error))));
  }

  /**
   * Returns the last line of each of these sessions. Skips damaged lines, and stops with a warning
   * at one of a later release.
   */
  find(ids: ReadonlySet<string>): Promise<Map<string, Client>> {
    return this.#tasks.run(async () => {
      const found = new Map<string, Client>();
      for (const path of [`${this.#path}.1`, this.#path]) {
        await search(path, ids, found).catch((error: NodeJS.ErrnoException) => {
          if (error.code !== 'ENOENT') this.#warn(String(error));
        });
      }
      return found;
    });
  }

  async #write(): Promise<void> {
    const text = this.#unwritten;
    this.#unwritten = '';
    if (text === '') return;
    await appendFile(this.#path, text, { mode: 0o600 });
    const { size } = await stat(this.#path);
    if (size >= this.#fileBytesMax) await rename(this.#path, `${this.#path}.1`);
  }

  #warn(reason: string): void {
    const fields = { path: this.#path, reason };
    this.#log.warn('cannot use sessions.log, so some changes will have no address', fields);
  }
}

async function search(
  path: string,
  ids: ReadonlySet<string>,
  found: Map<string, Client>,
): Promise<void> {
  let rest = '';
  for await (const chunk of createReadStream(path, 'utf8') as AsyncIterable<string>) {
    const lines = (rest + chunk).split('\n');
    rest = (lines.pop() ?? '').slice(-chunk.length);
    for (const line of lines) {
      // A crash can leave a part of another line in front. Quotes in values are escaped.
      const record = line.slice(line.lastIndexOf(lineStart));
      const id = record.slice(lineStart.length, record.indexOf('"', lineStart.length));
      const client = ids.has(id) ? parseClient(record) : null;
      if (client !== null) found.set(id, client);
    }
  }
}

function parseClient(line: string): Client | null {
  const { address, port, users, format } = parseFields(line) ?? {};
  const problem = unknownFormatText(format);
  if (problem !== null) throw new Error(`a line ${problem}; delete the file, or upgrade Meerkat`);
  if (typeof address !== 'string' || typeof port !== 'number' || !Array.isArray(users)) return null;
  return { address, port, users: users.map(String) };
}

const lineStart = '{"id":"';
