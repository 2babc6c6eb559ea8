import { appendFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type AuthorSink,
  authorsFileName,
  type Clock,
  historyDirectory,
  leaderFileName,
  type SessionAuthor,
  type TimerListener,
} from '@meerkat/engine';
import { formatLong, formatZxid, type Id, sideFormat, type Zxid } from '@meerkat/protocol';
import { serverLimits } from '../base/limits.ts';
import type { Log } from '../logging/log.ts';
import { errorCodeOf } from '../ports/disk-error.ts';
import { fileModes } from '../ports/file-modes.ts';

/**
 * Appends the authors of transactions to files in `<dataLogDir>/history`, as lines of JSON. Writes
 * of clients never wait for it: the files are not synced, and lines are dropped with a warning when
 * the disk fails or does not keep up.
 */
export class AuthorLog implements AuthorSink, TimerListener {
  readonly #directory: string;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #publicNameOf: (id: Id) => string;
  /** The lines of the next batch, by file name. */
  readonly #batch = new Map<string, string>();
  #unwrittenCharacters = 0;
  #writing: Promise<void> = Promise.resolve();
  #isCollecting = false;
  /** Whether a crash or a failed write may have left half a line. */
  #mayBeTorn = true;

  /** @param publicNameOf returns the name of an identity without its secrets */
  constructor(dataLogDir: string, clock: Clock, log: Log, publicNameOf: (id: Id) => string) {
    this.#publicNameOf = publicNameOf;
    this.#directory = join(dataLogDir, historyDirectory);
    this.#clock = clock;
    this.#log = log;
  }

  /** See `AuthorSink`. The first line is written at once, those that follow it in batches. */
  onAuthor(author: SessionAuthor, zxid: Zxid): void {
    if (this.#unwrittenCharacters > serverLimits.authorCharactersMax) {
      return this.#warn('the disk does not keep up');
    }
    const name = authorsFileName(zxid);
    const line = formatLine(author, zxid, this.#publicNameOf);
    this.#batch.set(name, (this.#batch.get(name) ?? '') + line);
    this.#unwrittenCharacters += line.length;
    if (!this.#isCollecting) this.onTimer();
  }

  /** Records the leader of an epoch, so that tools can name the server that has its authors. */
  onLeader(epoch: number, serverId: number): void {
    this.#write(leaderFileName(epoch), (path) => writeFile(path, `${serverId}\n`, fileOptions));
  }

  onTimer(): void {
    this.#isCollecting = this.#batch.size > 0;
    if (this.#isCollecting) this.#clock.startTimer(serverLimits.authorBatchMs, this, 0);
    void this.flush();
  }

  /** Resolves when all lines are written or dropped. */
  flush(): Promise<void> {
    for (const [name, lines] of this.#batch) {
      this.#write(name, (path) => this.#append(path, lines));
      this.#writing = this.#writing.then(() => {
        this.#unwrittenCharacters -= lines.length;
      });
    }
    this.#batch.clear();
    return this.#writing;
  }

  async #append(path: string, lines: string): Promise<void> {
    const text = this.#mayBeTorn ? `\n${lines}` : lines;
    this.#mayBeTorn = true;
    await appendFile(path, text, fileOptions);
    this.#mayBeTorn = false;
  }

  /** Runs `write` after the earlier ones. The directory may be deleted at any time. */
  #write(name: string, write: (path: string) => Promise<void>): void {
    this.#writing = this.#writing
      .then(() => mkdir(this.#directory, fileModes.directory))
      .catch((error: Error) => {
        if (errorCodeOf(error) !== 'EEXIST') throw error;
      })
      .then(() => write(join(this.#directory, name)))
      .catch((error: Error) => this.#warn(error.message));
  }

  #warn(reason: string): void {
    this.#log.warnRateLimited(
      'authors-dropped',
      'the authors of some transactions are not recorded; check the disk, or set history.authors=off',
      { directory: this.#directory, reason },
    );
  }
}

const fileOptions = { mode: fileModes.file };

function formatLine(
  { sessionHi, sessionLo, authIds }: SessionAuthor,
  zxid: Zxid,
  publicNameOf: (id: Id) => string,
): string {
  const note = {
    zxid: formatZxid(zxid),
    session: formatLong(sessionHi, sessionLo),
    address: authIds.find(({ scheme }) => scheme === 'ip')?.id ?? null,
    ids: authIds
      .filter(({ scheme }) => scheme !== 'ip')
      .map((id) => `${id.scheme}:${publicNameOf(id)}`),
    format: sideFormat,
  };
  return `${JSON.stringify(note)}\n`;
}
