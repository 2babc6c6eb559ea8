import type { ServerResponse } from 'node:http';
import type { ZnodeStat } from '@meerkat/api';
import type { NamePage, Unread } from '@meerkat/client/walk';
import { JuteReader } from '@meerkat/protocol';
import { type ReadableTree, subtreeLimits } from '@meerkat/subtree';
import { objectBytes, ProcessMemory } from '../../runtime/process-memory.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { Slots } from '../base/slots.ts';
import type { Visitor } from '../base/visitor.ts';
import type { MainThread } from '../channel/main-thread.ts';
import { ChildLists } from './child-lists.ts';
import { firstNames } from './first-names.ts';
import { statOf } from './stats.ts';
import type { PageRequest } from './walk-answers.ts';

/** Reads many znodes for visitors, with their rights. */
export class TreeReader {
  readonly lists: ChildLists;
  readonly #main: MainThread;
  readonly #memory: ProcessMemory;
  readonly #walks = new Slots(adminLimits.walksMax, 'exports, imports or recursive deletes');

  constructor(main: MainThread, memoryLimitBytes: number | null) {
    this.#main = main;
    this.#memory = new ProcessMemory(memoryLimitBytes);
    this.lists = new ChildLists(main);
  }

  /** Returns a result for each path. Messages are short, since each is copied in one step. */
  async stats(visitor: Visitor, paths: readonly string[]): Promise<(ZnodeStat | Unread)[]> {
    const stats: (ZnodeStat | Unread)[] = [];
    while (stats.length < paths.length) {
      for (const stat of await this.#main.ask(
        'stats',
        visitor,
        firstNames(paths.slice(stats.length)),
      ))
        stats.push(typeof stat === 'string' ? stat : statOf(stat));
    }
    return stats;
  }

  /**
   * Runs work on a whole subtree. Its reads fail once the connection is lost.
   *
   * @throws ApiError THROTTLEDOP if too many walks are running
   */
  walk<Result>(
    visitor: Visitor,
    response: ServerResponse,
    work: (tree: ReadableTree) => Promise<Result>,
  ): Promise<Result> {
    const memory = this.#memory;
    memory.readLimits();
    memory.measure();
    const keptSeriesBytesMax = Math.min(
      subtreeLimits.keptSeriesBytesMax,
      adminLimits.keptSeriesShare * memory.free().sharedBytes,
    );
    const beforeRead = (): Visitor => {
      // A deletion frees a full member, so its garbage must not get that member killed.
      memory.collectIfDue(memory.free().sharedBytes, undefined, objectBytes);
      if (!response.req.socket.destroyed) return visitor;
      throw new ApiError('CANCELLED', 'The visitor has closed the connection.', '');
    };
    let batch: { requests: PageRequest[]; pages: Promise<(NamePage | Unread)[]> } | null = null;
    const tree: ReadableTree = {
      chroot: '',
      namesBytesMax: Math.min(
        adminLimits.walkedNamesBytesMax,
        adminLimits.walkedNamesShare * memory.limits.memoryBytes,
      ),
      limits: { ...subtreeLimits, keptSeriesBytesMax },
      sync: () => this.#main.ask('lastZxid', visitor),
      readerZones: (root) => this.#main.ask('readerZones', visitor, root),
      read: async (paths, withData) =>
        this.#main.ask('walkedZnodes', beforeRead(), firstNames(paths), withData),
      // A walk asks for many lists at once, and they share their messages.
      children: async (path, after) => {
        if (batch === null) {
          const requests: PageRequest[] = [];
          const pages = Promise.resolve().then(() => {
            batch = null;
            return this.#pages(beforeRead(), requests);
          });
          batch = { requests, pages };
        }
        const at = batch.requests.push([path, after]) - 1;
        return (await batch.pages)[at] as NamePage | Unread;
      },
    };
    return this.#walks.run(() => work(tree));
  }

  async #pages(visitor: Visitor, requests: readonly PageRequest[]): Promise<(NamePage | Unread)[]> {
    const pages: (NamePage | Unread)[] = [];
    while (pages.length < requests.length) {
      const { names, ends } = await this.#main.ask(
        'childPages',
        visitor,
        requests.slice(pages.length),
      );
      const reader = new JuteReader(names);
      for (const rest of ends) {
        if (typeof rest === 'string') {
          pages.push(rest);
          continue;
        }
        const children = Array.from({ length: reader.readInt() }, () => reader.readString());
        pages.push({
          children,
          next: rest && { ...rest, name: children.at(-1) as string },
        });
      }
    }
    return pages;
  }
}
