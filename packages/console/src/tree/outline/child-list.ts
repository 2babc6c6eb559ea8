import type { ChildrenPage, FormerChild, ZnodeStat } from '@meerkat/api';
import { limits } from '../../base/limits.ts';
import type { Parameters } from '../../base/route.ts';

/** Reads a page of the children of `path`, with the parameters of `GET /znodes/{path}?children`. */
export type ReadChildren = (
  path: string,
  parameters: Parameters,
) => Promise<
  Pick<ChildrenPage, 'children' | 'total' | 'offset' | 'pzxid'> & { stats?: (ChildStat | null)[] }
>;

/** The stat of a child in the present, or the part of it that is known for the past. */
export type ChildStat = Partial<ZnodeStat & FormerChild>;

/** Pages of names from one version of a list. */
interface Names {
  readonly prefix: string;
  readonly pages: Map<number, readonly string[]>;
  total: number;
  pzxid?: string;
  isOutdated?: boolean;
}

/** The parts of a znode's sorted child list that are needed on the screen. */
export class ChildList {
  /** Takes effect with the next {@link loadNames}. */
  prefix = '';
  /** The positions of the tracked names; -1 for those that are not in the list. */
  positions: ReadonlyMap<string, number> = new Map();
  /** The stats of the visible children. */
  stats: ReadonlyMap<string, ChildStat | null> = new Map();
  areStatsCurrent = false;
  readonly #path: string;
  readonly #read: ReadChildren;
  #names: Names = { prefix: '', pages: new Map(), total: 0, isOutdated: true };

  constructor(path: string, read: ReadChildren) {
    this.#path = path;
    this.#read = read;
  }

  get total(): number {
    return this.#names.total;
  }

  nameAt(position: number): string | undefined {
    return this.#names.pages.get(pageOf(position))?.[position % limits.namesPerPage];
  }

  /**
   * Loads the names at the `visible` positions, and finds the positions of the `tracked` names. An
   * outdated list stays on the screen until its successor is complete.
   */
  async loadNames(visible: readonly number[], tracked: readonly string[]): Promise<void> {
    const isCurrent = !this.#names.isOutdated && this.#names.prefix === this.prefix;
    const names: Names = isCurrent
      ? this.#names
      : { prefix: this.prefix, pages: new Map(), total: 0 };
    if (!isCurrent) await this.#page(names, pageOf(visible[0] ?? 0));
    const positions = new Map<string, number>();
    for (const name of tracked) {
      const known = isCurrent ? this.positions.get(name) : undefined;
      positions.set(name, known ?? (await this.#find(names, name)));
    }
    for (const page of new Set(visible.map(pageOf))) await this.#page(names, page);
    this.#names = names;
    this.positions = positions;
  }

  /** Loads the stats at the `visible` positions, and notices when the list has changed. */
  async loadStats(visible: readonly number[]): Promise<void> {
    const hasAll = visible.every((position) => this.stats.has(this.nameAt(position) ?? ''));
    if (hasAll && this.areStatsCurrent) return;
    this.areStatsCurrent = true;
    const range = { offset: visible[0], limit: Math.max(1, visible.length) };
    const page = await this.#read(this.#path, { ...range, prefix: this.prefix, stat: true });
    this.stats = new Map(page.children.map((name, index) => [name, page.stats?.[index] ?? null]));
    if (page.pzxid !== this.#names.pzxid) this.#names.isOutdated = true;
  }

  async #find(names: Names, name: string): Promise<number> {
    let [page] = [...names.pages].find(([, loaded]) => loaded.includes(name)) ?? [];
    if (page === undefined) {
      const next = await this.#read(this.#path, { prefix: names.prefix, after: name, limit: 1 });
      page = pageOf(Math.max(0, next.offset - 1));
    }
    const index = (await this.#page(names, page)).indexOf(name);
    return index < 0 ? -1 : page * limits.namesPerPage + index;
  }

  async #page(names: Names, page: number): Promise<readonly string[]> {
    const { pages, prefix } = names;
    let children = pages.get(page);
    if (children === undefined) {
      const limit = limits.namesPerPage;
      const answer = await this.#read(this.#path, { prefix, offset: page * limit, limit });
      children = answer.children;
      names.total = answer.total;
      names.pzxid ??= answer.pzxid;
    }
    // The map is ordered by last use.
    pages.delete(page);
    pages.set(page, children);
    for (const old of [...pages.keys()].slice(0, -limits.pagesPerZnode)) pages.delete(old);
    return children;
  }
}

function pageOf(position: number): number {
  return Math.floor(position / limits.namesPerPage);
}
