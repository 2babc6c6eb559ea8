import { childPath, isInSubtree, parentOf, znodeName } from '@meerkat/protocol';
import { limits } from '../../base/limits.ts';
import { pathsDownTo } from '../../base/paths.ts';
import { ChildList, type ChildStat, type ReadChildren } from './child-list.ts';

/** A line of the outline. */
export interface Row {
  /** Undefined until the name is loaded. */
  readonly path: string | undefined;
  /** Undefined for the root. */
  readonly parent?: string;
  /** 0 for the root. */
  readonly depth: number;
  /** The position among its siblings, from 0. */
  readonly position: number;
  readonly siblings: number;
  /** Undefined until it is loaded; null if the znode cannot be read. */
  readonly stat?: ChildStat | null | undefined;
}

/**
 * The expanded part of the tree as numbered rows. Rows are computed from the lengths of the child
 * lists, so the work depends on the number of expanded znodes, not on the number of their children.
 */
export class Outline {
  readonly #read: ReadChildren;
  /** The child lists of the expanded znodes, in the order in which they were expanded. */
  readonly #lists = new Map<string, ChildList>();
  #selected = '/';

  constructor(read: ReadChildren) {
    this.#read = read;
  }

  /** Expands `path` and its ancestors, and keeps track of its row. */
  select(path: string): void {
    this.#selected = path;
    for (const [other, list] of this.#lists) {
      if (list.total === 0 && !isInSubtree(path, other)) this.collapse(other);
    }
    for (const ancestor of pathsDownTo(path)) this.expand(ancestor);
  }

  /** Lists only the children of `path` that begin with `prefix`, and all children elsewhere. */
  filter(path: string, prefix: string): void {
    for (const [other, list] of this.#lists) list.prefix = other === path ? prefix : '';
  }

  expand(path: string): void {
    if (this.#lists.has(path)) return;
    this.#lists.set(path, new ChildList(path, this.#read));
    if (this.#lists.size <= limits.expandedZnodes) return;
    const oldest = [...this.#lists.keys()].find((other) => !isInSubtree(path, other));
    if (oldest !== undefined) this.collapse(oldest);
  }

  collapse(path: string): void {
    for (const other of this.#lists.keys()) if (isInSubtree(other, path)) this.#lists.delete(other);
  }

  isExpanded(path: string): boolean {
    return this.#lists.has(path);
  }

  /** The number of rows of `path` and everything below it. */
  rowCount(path = '/'): number {
    const own = 1 + (this.#lists.get(path)?.total ?? 0);
    return this.#tracked(path).reduce((sum, [child]) => sum + this.rowCount(child) - 1, own);
  }

  /** The row at `index`, counted from the row `top`. */
  rowAt(index: number, top: Row = { path: '/', depth: 0, position: 0, siblings: 1 }): Row {
    const parent = top.path ?? '';
    const list = this.#lists.get(parent);
    if (index === 0 || list === undefined) return top;
    const row = (position: number, name: string | undefined): Row => ({
      path: name && childPath(parent, name),
      parent,
      depth: top.depth + 1,
      position,
      siblings: list.total,
      stat: list.stats.get(name ?? ''),
    });
    let rest = index - 1;
    for (const [child, position] of this.#tracked(parent)) {
      if (rest < position) break;
      const count = this.rowCount(child);
      if (rest < position + count)
        return this.rowAt(rest - position, row(position, znodeName(child)));
      rest -= count - 1;
    }
    return row(rest, list.nameAt(rest));
  }

  /** The rows from `first` up to `end`. */
  rows(first: number, end: number): Row[] {
    const length = Math.min(end, this.rowCount()) - first;
    return Array.from({ length }, (_, offset) => this.rowAt(first + offset));
  }

  /** The row of an expanded or selected znode; undefined while its position is not known. */
  indexOf(path: string): number | undefined {
    if (path === '/') return 0;
    let index = this.indexOf(parentOf(path));
    if (index === undefined) return undefined;
    for (const [sibling, position] of this.#tracked(parentOf(path))) {
      if (sibling === path) return index + 1 + position;
      index += this.rowCount(sibling) - 1;
    }
    return undefined;
  }

  /** Makes the next {@link load} check the visible rows against the server. */
  invalidate(): void {
    for (const list of this.#lists.values()) list.areStatsCurrent = false;
  }

  /**
   * Loads the missing names of the rows from `first` up to `end`, then their stats, with one
   * request at a time. Calls `onProgress` when there is more to show.
   */
  async load(first: number, end: number, onProgress: () => void): Promise<void> {
    const positions = (rows: Row[], path: string) =>
      rows.filter(({ parent }) => parent === path).map(({ position }) => position);
    const before = this.rows(first, end);
    for (const [path, list] of this.#lists) {
      await list.loadNames(positions(before, path), this.#trackedNames(path));
    }
    onProgress();
    const rows = this.rows(first, end);
    for (const [path, list] of this.#lists) {
      if (!rows.some((row) => row.path === path || row.parent === path)) continue;
      await list.loadStats(positions(rows, path));
      await list.loadNames(positions(rows, path), this.#trackedNames(path));
    }
    onProgress();
  }

  /** The children of `parent` that are expanded or selected. */
  #trackedNames(parent: string): string[] {
    const paths = [...this.#lists.keys(), this.#selected];
    return paths.filter((path) => path !== '/' && parentOf(path) === parent).map(znodeName);
  }

  /** Their paths and positions, as far as these are known, in the order of the rows. */
  #tracked(parent: string): [path: string, position: number][] {
    return [...(this.#lists.get(parent)?.positions ?? [])]
      .filter(([, position]) => position >= 0)
      .sort((a, b) => a[1] - b[1])
      .map(([name, position]) => [childPath(parent, name), position]);
  }
}
