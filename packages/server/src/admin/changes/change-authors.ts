import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Change } from '@meerkat/api';
import { Authors, authorFilesOf, type Transaction } from '@meerkat/archive';
import { authorsFileName, historyDirectory } from '@meerkat/engine';
import { Sequence } from '../base/sequence.ts';

/**
 * Finds the clients behind transactions, which the log does not have. The notes that this member
 * has made as leader are exact. Without them, it may know the last connection of the session.
 */
export class ChangeAuthors {
  readonly #folder: string;
  readonly #clients: SessionClients;
  /** One at a time, so that only one file of notes is in memory. */
  readonly #lookups = new Sequence();
  #kept: { readonly version: string; readonly authors: Authors } | undefined;

  constructor(dataLogDir: string, clients: SessionClients) {
    this.#folder = join(dataLogDir, historyDirectory);
    this.#clients = clients;
  }

  /**
   * Returns the known authors of neighbouring transactions.
   *
   * @param clients keeps the clients of sessions between the calls for one request
   */
  async find(
    transactions: readonly Transaction[],
    clients: Map<string, Author | undefined> = new Map(),
  ): Promise<Map<Transaction, Author | undefined>> {
    const authors = await this.#lookups.run(() => this.#noted(transactions));
    const others = transactions.filter((transaction) => !authors.has(transaction));
    const ids = [...new Set(others.map(({ session }) => session))].filter((id) => !clients.has(id));
    const found = ids.length > 0 ? await this.#clients.find(ids) : undefined;
    for (const id of ids) clients.set(id, found?.get(id));
    for (const transaction of others) authors.set(transaction, clients.get(transaction.session));
    return authors;
  }

  async #noted(transactions: readonly Transaction[]) {
    const noted = new Map<Transaction, Author | undefined>();
    if (transactions.length === 0) return noted;
    const authors = await this.#current(
      transactions.reduce((max, { zxid }) => Math.max(max, zxid), 0),
    );
    for (const transaction of transactions) {
      const author = await authors.find(transaction.zxid, transaction.session);
      if (author !== null)
        noted.set(transaction, { address: author.address, users: [...author.ids] });
    }
    return noted;
  }

  /** Returns the notes, which are read again when the file of `zxid` has changed. */
  async #current(zxid: number): Promise<Authors> {
    const path = join(this.#folder, authorsFileName(zxid));
    const version = `${path} ${(await stat(path).catch(() => null))?.size}`;
    if (this.#kept?.version !== version) {
      const read = (name: string) => readFile(join(this.#folder, name)).catch(() => null);
      this.#kept = { version, authors: new Authors(authorFilesOf(read)) };
    }
    return this.#kept.authors;
  }
}

/** The client behind a change. */
export type Author = Pick<Change, 'address' | 'users'>;

/** Knows the clients of sessions. */
export interface SessionClients {
  find(ids: readonly string[]): Promise<ReadonlyMap<string, Author>>;
}
