import { type ModelCaller, type ModelChange, may } from './model-tree.ts';

/** The kind of a watch: one-shot for data or children, persistent, or persistent and recursive. */
export type ModelWatchKind = 'data' | 'child' | 'persistent' | 'recursive';

/** The watches of one connection and their events. */
export class ModelWatches {
  /** Events suppressed for lack of read permission. They still consume their watches. */
  withheld = 0;
  readonly #watches = new Set<string>();

  /** Whether nothing is watched. */
  get isEmpty(): boolean {
    return this.#watches.size === 0;
  }

  get paths(): string[] {
    return [...this.#watches].map((watch) => watch.slice(watch.indexOf(' ') + 1));
  }

  /** Whether exactly this watch is set. */
  isSet(kind: ModelWatchKind, path: string): boolean {
    return this.#watches.has(`${kind} ${path}`);
  }

  add(kind: ModelWatchKind, path: string): void {
    this.#watches.add(`${kind} ${path}`);
  }

  /** Whether there is a watch that `removeWatches` means by `type`. */
  has(path: string, type: number): boolean {
    return kindsOf(type).some((kind) => this.#watches.has(`${kind} ${path}`));
  }

  remove(path: string, type: number): boolean {
    const found = kindsOf(type).filter((kind) => this.#watches.delete(`${kind} ${path}`));
    return found.length > 0;
  }

  /**
   * The events of one change, `type path`, in their order; those that the caller may not read left
   * out.
   */
  fire(change: ModelChange, caller: ModelCaller): string[] {
    const { kind, path, acl, ancestorAcls } = change;
    const parent = path.slice(0, path.lastIndexOf('/')) || '/';
    const events: string[] = [];
    const emit = (isWatched: boolean, of: typeof acl, event: string): void => {
      if (!isWatched) return;
      if (may(of, 1, caller)) events.push(event);
      else this.withheld += 1;
    };
    const data = this.#takeData(path) || this.#isFiredFromAbove(change, caller);
    if (kind === 'data') {
      emit(data, acl, `3 ${path}`);
      return events;
    }
    if (kind === 'create') {
      emit(data, acl, `1 ${path}`);
    } else {
      const child = this.#takeChild(path);
      emit(data || child, acl, `2 ${path}`);
    }
    emit(this.#takeChild(parent), ancestorAcls[0] ?? [], `4 ${parent}`);
    return events;
  }

  #takeData(path: string): boolean {
    const once = this.#watches.delete(`data ${path}`);
    return once || this.isSet('persistent', path) || this.isSet('recursive', path);
  }

  /** Whether a recursive watch is on an ancestor. Isolated users must see each name below it. */
  #isFiredFromAbove({ path, acl, ancestorAcls }: ModelChange, caller: ModelCaller): boolean {
    let [at, own] = [path, acl];
    for (const parentAcl of ancestorAcls) {
      const named = own.filter(({ id }) => id.scheme !== 'world');
      [at, own] = [at.slice(0, at.lastIndexOf('/')) || '/', parentAcl];
      const isKnown = caller.isIsolated !== true || caller.knowsChildOf?.(at) === true;
      if (!isKnown && !may(parentAcl, 1, caller) && !may(named, 1, caller)) return false;
      if (this.isSet('recursive', at)) return true;
    }
    return false;
  }

  #takeChild(path: string): boolean {
    const once = this.#watches.delete(`child ${path}`);
    return this.#watches.has(`persistent ${path}`) || once;
  }
}

/** The kinds of watches that a type of `removeWatches` includes (`Watcher.WatcherType`). */
function kindsOf(type: number): ModelWatchKind[] {
  switch (type) {
    case 1:
      return ['child'];
    case 2:
      return ['data'];
    case 4:
      return ['persistent'];
    case 5:
      return ['recursive'];
    default:
      return ['data', 'child', 'persistent', 'recursive'];
  }
}
