import { childPath, parentOf, znodeName } from '@meerkat/protocol';
import { NoAuthError } from '../base/errors.ts';
import { walkLimits } from '../base/limits.ts';
import type { ChildCursor } from '../operations/children.ts';

/** NONODE or NOAUTH. Other failures are thrown. */
export type Unread = 'missing' | 'unreadable';

/** The least that a walk has to know of a znode. */
export interface Parent {
  readonly childCount: number;
}

/** The reads of a walk: those of a client, or of a server itself. */
export interface WalkSource<Znode extends Parent> {
  /** Returns a result for the first paths: for at least one, and for fewer if they are large. */
  read(paths: readonly string[]): Promise<readonly (Znode | Unread)[]>;
  children(path: string, after: ChildCursor | null): Promise<NamePage | Unread>;
}

/** Names in any order, and the position of the next ones; null after the last. */
export interface NamePage {
  readonly children: string[];
  readonly next: ChildCursor | null;
}

/** A znode that a walk has reached. */
export interface Visit<Znode> {
  readonly path: string;
  readonly name: string;
  /** 0 for the root of the walk. */
  readonly depth: number;
  readonly isLastChild: boolean;
  readonly znode: Znode | 'unreadable';
  /** The sorted names of its children, up to `namesBytesMax`. */
  readonly names: readonly string[];
  readonly hasMoreNames: boolean;
}

/** The bounds of a walk. By default it has none. */
export interface WalkBounds {
  /** Number of levels below the root. */
  readonly depthMax?: number | undefined;
  /** Memory for the names of one parent. More of them are sorted in runs of this size. */
  readonly namesBytesMax?: number | undefined;
  /** Subtrees below the root that are left out. */
  readonly skipped?: readonly string[];
}

/**
 * Yields a subtree in batches: depth first, parents before their children, and siblings sorted.
 * The result is no snapshot. It has each znode that exists throughout, as it was at some moment.
 *
 * Each level is read ahead, so narrow parents share their round trips. The memory has one batch for
 * each level, and the names that belong to it.
 */
export async function* walkTree<Znode extends Parent>(
  source: WalkSource<Znode>,
  root: string,
  bounds: WalkBounds = {},
): AsyncGenerator<Visit<Znode>[], void, undefined> {
  const top: Siblings = { parent: null, names: [root], at: 0, next: null };
  const levels = [new Level(source, bounds, 0)];
  levels[0]?.unread.push(top);
  const branch = [top];
  let visits: Visit<Znode>[] = [];
  for (let siblings = branch.at(-1); siblings !== undefined; siblings = branch.at(-1)) {
    const level = levels[branch.length - 1] as Level<Znode>;
    const entry = level.ready.at(-1);
    if (entry?.siblings === siblings) {
      level.ready.pop();
      visits.push(entry);
      if (entry.children !== null) branch.push(entry.children);
    } else if (entry !== undefined || isRead(siblings)) {
      branch.pop();
    } else {
      if (visits.length > 0) yield visits;
      visits = [];
      const below = levels[branch.length] ?? new Level(source, bounds, branch.length);
      levels[branch.length] = below;
      await level.readAhead(below);
    }
  }
  if (visits.length > 0) yield visits;
}

/** Returns the sorted names of pages, from `after` on until they take `bytesMax`. */
export async function readNames(
  source: Pick<WalkSource<Parent>, 'children'>,
  path: string,
  after: ChildCursor | null = null,
  bytesMax: number = Infinity,
): Promise<NamePage | Unread> {
  const pages: string[][] = [];
  let [next, bytes] = [after, 0];
  do {
    const page = await source.children(path, next);
    if (typeof page === 'string') return page;
    pages.push(page.children);
    for (const name of page.children) bytes += walkLimits.nameOverheadBytes + name.length;
    next = page.next;
  } while (next !== null && bytes < bytesMax);
  return { children: pages.flat().sort(), next };
}

/** The children of one parent, and how far they are read. */
interface Siblings {
  /** Null for the root of the walk, whose name is its path. */
  readonly parent: string | null;
  names: readonly string[];
  at: number;
  next: ChildCursor | null;
}

interface Place {
  readonly path: string;
  readonly siblings: Siblings;
  readonly at: number;
}

interface Entry<Znode> extends Visit<Znode> {
  readonly siblings: Siblings;
  readonly children: Siblings | null;
}

function isRead({ names, at, next }: Siblings): boolean {
  return at === names.length && next === null;
}

/** The znodes of one depth. */
class Level<Znode extends Parent> {
  /** The lists with names that are not read yet, in the order of the walk. */
  unread: Siblings[] = [];
  /** The znodes that are read. The next one comes last. */
  ready: Entry<Znode>[] = [];
  readonly #source: WalkSource<Znode>;
  readonly #bounds: WalkBounds;
  readonly #depth: number;

  constructor(source: WalkSource<Znode>, bounds: WalkBounds, depth: number) {
    this.#source = source;
    this.#bounds = bounds;
    this.#depth = depth;
  }

  /** Reads the next znodes, and passes the names of their children on. */
  async readAhead(below: Level<Znode>): Promise<void> {
    await this.#continueList(this.unread[0] as Siblings);
    const places = this.#nextPlaces();
    const paths = places.map(({ path }) => path);
    const znodes = this.#affordable(paths.length > 0 ? await this.#source.read(paths) : []);
    const parents = paths.filter((_, at) => this.#childCount(znodes[at] ?? 'missing') > 0);
    const lists = (await Promise.all(parents.map((path) => this.#names(path, null)))).reverse();
    for (const [index, znode] of znodes.entries()) {
      const place = places[index] as Place;
      place.siblings.at = place.at + 1;
      const list = (this.#childCount(znode) > 0 && lists.pop()) || null;
      if (znode === 'missing' || list === 'missing') continue;
      const entry = this.#entryOf(place, list === 'unreadable' ? list : znode, list);
      this.ready.push(entry);
      if (entry.children !== null) below.unread.push(entry.children);
    }
    this.ready.reverse();
    this.unread = this.unread.filter((siblings) => !isRead(siblings));
  }

  /** Lists the next run of a wide parent. @throws NoAuthError if it was closed meanwhile */
  async #continueList(siblings: Siblings): Promise<void> {
    if (siblings.at < siblings.names.length) return;
    const path = siblings.parent as string;
    const run = await this.#names(path, siblings.next);
    if (run === 'unreadable') throw new NoAuthError({ action: 'get the children of', path });
    siblings.names = run === 'missing' ? [] : run.children;
    siblings.next = run === 'missing' ? null : run.next;
    siblings.at = 0;
  }

  async #names(path: string, after: ChildCursor | null): Promise<NamePage | Unread> {
    const { namesBytesMax, skipped = [] } = this.#bounds;
    const run = await readNames(this.#source, path, after, namesBytesMax);
    const names = skipped.filter((each) => parentOf(each) === path).map(znodeName);
    if (typeof run === 'string' || names.length === 0) return run;
    return { ...run, children: run.children.filter((name) => !names.includes(name)) };
  }

  #nextPlaces(): Place[] {
    const places: Place[] = [];
    for (const siblings of this.unread) {
      const { parent, names } = siblings;
      const end = Math.min(names.length, siblings.at + walkLimits.batchZnodesMax - places.length);
      for (let at = siblings.at; at < end; at++) {
        const name = names[at] as string;
        places.push({ path: parent === null ? name : childPath(parent, name), siblings, at });
      }
      if (end < names.length || siblings.next !== null) break;
    }
    return places;
  }

  /** Returns the first znodes whose lists fit into a batch. The others are read again later. */
  #affordable(znodes: readonly (Znode | Unread)[]): readonly (Znode | Unread)[] {
    let names = 0;
    const end = znodes.findIndex((znode, at) => {
      names += this.#childCount(znode);
      return at > 0 && names > walkLimits.batchNamesMax;
    });
    return end === -1 ? znodes : znodes.slice(0, end);
  }

  #childCount(znode: Znode | Unread): number {
    const isEntered =
      typeof znode !== 'string' && this.#depth < (this.#bounds.depthMax ?? Infinity);
    return isEntered ? znode.childCount : 0;
  }

  #entryOf(
    { path, siblings, at }: Place,
    znode: Znode | 'unreadable',
    list: NamePage | 'unreadable' | null,
  ): Entry<Znode> {
    const { children: names, next } = list === null || list === 'unreadable' ? noChildren : list;
    return {
      path,
      name: siblings.parent === null ? znodeName(path) : (siblings.names[at] as string),
      depth: this.#depth,
      isLastChild: at === siblings.names.length - 1 && siblings.next === null,
      znode,
      names,
      hasMoreNames: next !== null,
      siblings,
      children: names.length > 0 || next !== null ? { parent: path, names, at: 0, next } : null,
    };
  }
}

const noChildren: NamePage = { children: [], next: null };
