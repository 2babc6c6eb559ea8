import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { Authors, authorFilesOf } from '@meerkat/archive';
import { authorsFileName, historyDirectory } from '@meerkat/engine';
import { adminLimits } from '../base/limits.ts';
import { Sequence } from '../base/sequence.ts';
import type { OtherMembers } from '../inquiries/other-members.ts';
import type { Author, AuthorEvidence, Stamp } from '../inquiries/questions.ts';

/**
 * Finds the clients behind transactions, which the log does not have. The notes that the leader of
 * the time has made are exact. Without them, a member may know the last connection of the session.
 */
export class ChangeAuthors {
  readonly #folder: string;
  readonly #clients: SessionClients;
  readonly #others: OtherMembers;
  /** One at a time, so that only one file of notes is in memory. */
  readonly #lookups = new Sequence();
  #kept: { readonly version: string; readonly authors: Authors } | undefined;

  constructor(dataLogDir: string, clients: SessionClients, others: OtherMembers) {
    this.#folder = join(dataLogDir, historyDirectory);
    this.#clients = clients;
    this.#others = others;
  }

  /**
   * Returns the known authors of neighbouring transactions.
   *
   * @param silentMembers keeps the members without an answer between the calls for one request
   */
  async find<Transaction extends Stamp>(
    transactions: readonly Transaction[],
    silentMembers: Set<number> = new Set(),
  ): Promise<Map<Transaction, Author | undefined>> {
    const authors = new Map<Transaction, Author | undefined>();
    const distinct = [...new Set(transactions)];
    while (distinct.length > 0) {
      const part = distinct.splice(0, adminLimits.askedAuthorsMax);
      const own = await this.ownEvidence(part);
      const isNoted = own.every(({ noted }) => noted !== undefined);
      const witnesses = [own, ...(isNoted ? [] : await this.#askOthers(part, silentMembers))];
      for (const [index, transaction] of part.entries()) {
        const first = (kind: keyof AuthorEvidence): Author | undefined =>
          witnesses.map((evidence) => evidence[index]?.[kind]).find(Boolean);
        authors.set(transaction, first('noted') ?? first('client'));
      }
    }
    return authors;
  }

  /** Returns what this member knows of the authors of neighbouring transactions. */
  async ownEvidence(transactions: readonly Stamp[]): Promise<AuthorEvidence[]> {
    const notes = await this.#lookups.run(() => this.#noted(transactions));
    const ids = new Set(transactions.flatMap(({ session }, i) => (notes[i] ? [] : session)));
    const clients = ids.size > 0 ? await this.#clients.find([...ids]) : undefined;
    return transactions.map(({ session }, i) => ({
      noted: notes[i],
      client: clients?.get(session),
    }));
  }

  async #askOthers(
    transactions: readonly Stamp[],
    silent: Set<number>,
  ): Promise<AuthorEvidence[][]> {
    const stamps = transactions.map(({ zxid, session }) => ({ zxid, session }));
    const answers = this.#others.places.map(async ({ id }) => {
      const result = silent.has(id) ? 'unreachable' : await this.#others.ask(id, 'authors', stamps);
      if (typeof result !== 'string') return result.answer;
      silent.add(id);
      return [];
    });
    return await Promise.all(answers);
  }

  async #noted(transactions: readonly Stamp[]): Promise<(Author | undefined)[]> {
    const authors = await this.#current(
      transactions.reduce((max, { zxid }) => Math.max(max, zxid), 0),
    );
    const notes: (Author | undefined)[] = [];
    for (const { zxid, session } of transactions) {
      const author = await authors.find(zxid, session);
      notes.push(author === null ? undefined : { address: author.address, users: [...author.ids] });
    }
    return notes;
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

/** Knows the clients of sessions. */
export interface SessionClients {
  find(ids: readonly string[]): Promise<ReadonlyMap<string, Author>>;
}
