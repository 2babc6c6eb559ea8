import { DiskError } from '@meerkat/engine';
import { ArchiveError } from '../../base/archive-error.ts';
import type { Source } from '../../source/source.ts';
import type { IndexFolder } from './index-folder.ts';

/** Indexes the closed logs of a member ahead of the first query, the newest first. */
export class BackgroundIndexer {
  readonly #source: Source;
  readonly #folder: IndexFolder;
  /** The existing logs that got no index. A damaged log or a full disk must not cost each step. */
  #failed: string[] = [];

  constructor(source: Source, folder: IndexFolder) {
    this.#source = source;
    this.#folder = folder;
  }

  /** Indexes at most one log. Failures are left to the query that needs the log. */
  async step(): Promise<void> {
    try {
      const logs = await this.#source.logs();
      this.#folder.keepOnly(logs);
      const missing = logs.slice(0, -1).filter((log) => !this.#folder.has(log));
      this.#failed = missing.map(({ name }) => name).filter((name) => this.#failed.includes(name));
      const log = missing.findLast(({ name }) => !this.#failed.includes(name));
      if (log === undefined) return;
      this.#failed.push(log.name);
      await this.#folder.build(log);
      if (this.#folder.has(log)) this.#failed.pop();
    } catch (error) {
      if (!(error instanceof ArchiveError || error instanceof DiskError)) throw error;
    }
  }
}
