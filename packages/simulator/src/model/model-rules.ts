/** The model of the rules for users and addresses (`docs/reference/rules.md`). */
import type { ConfineRule } from '@meerkat/engine';
import { CreateFlag, ErrorCode, hasSequentialFlag } from '@meerkat/protocol';
import { answerRead, labelOf, type ModelAnswer, type ModelRead } from './model-reads.ts';
import type { ModelCaller, ModelNode, ModelTree, ModelWrite } from './model-tree.ts';
import type { ModelWatches } from './model-watches.ts';
import { acl } from './operations.ts';

/** The rules that confine one client. All of them apply. */
export class ModelConfinement {
  readonly #rules: readonly ConfineRule[];

  constructor(rules: readonly ConfineRule[]) {
    this.#rules = rules;
  }

  /** Equal for clients whose rules name the same subtrees to read. */
  get readable(): string {
    return this.#rules
      .map((rule) => readableOf(rule).sort().join())
      .sort()
      .join(';');
  }

  /** Whether a write gets as far as the ACLs. */
  mayWrite(write: ModelWrite): boolean {
    if (write.kind === 'multi') return write.parts.every((part) => this.mayWrite(part));
    if (!('path' in write)) return write.kind === 'closeSession' || this.#rules.length === 0;
    const { path } = write;
    if (write.kind.startsWith('check')) return this.#maySee(path);
    return this.#rules.every(({ write: roots }) => {
      if (roots.some((root) => isBelow(path, root))) return true;
      const isRoot = roots.some((root) => trimmed(root) === trimmed(path));
      if (!('flags' in write)) return isRoot;
      if (isRoot) return !hasSequentialFlag(write.flags);
      const isPlain = write.flags === CreateFlag.persistent || write.flags === CreateFlag.container;
      return isPlain && !write.data && roots.some((root) => isBelow(root, path));
    });
  }

  /** Whether the client gets an event of `ModelWatches.fire`. */
  mayGet(event: string): boolean {
    const path = event.slice(2);
    return /^[12]/.test(event) ? this.#maySee(path) : this.#mayRead(path);
  }

  /** Like `answerRead`. A hidden path looks like a znode that no client may read. */
  answer(
    tree: ModelTree,
    read: ModelRead,
    caller: ModelCaller,
    watches: ModelWatches,
    speaksKeeper: boolean,
  ): ModelAnswer {
    const answerIn = (view: ModelTree, part: ModelRead = read): ModelAnswer =>
      answerRead(view, part, caller, watches, speaksKeeper);
    switch (read.kind) {
      case 'multiRead': {
        const results = read.parts.flatMap((part): unknown => {
          const isShown = this.#isShown(part);
          if (speaksKeeper && !isShown) return { type: labelOf(part), err: ErrorCode.noAuth };
          if (!isShown) return { type: -1, err: ErrorCode.noAuth };
          return (answerIn(tree, { ...read, parts: [part] }).body as { results: unknown }).results;
        });
        return { err: 0, body: { results } };
      }
      case 'getEphemerals':
        return answerIn(new Map([...tree].filter(([path]) => this.#mayRead(path))));
      case 'setWatches': {
        const none = { ...read, data: [], exist: [], child: [] };
        const closed = this.#closed(tree, [...read.data, ...read.child]);
        const seen = new Map([...tree].filter(([path]) => this.#maySee(path)));
        const answers = [
          answerIn(closed, { ...none, data: read.data }),
          answerIn(seen, { ...none, exist: read.exist }),
          answerIn(closed, { ...none, child: read.child }),
        ];
        return { err: 0, events: answers.flatMap(({ events = [] }) => events) };
      }
      default:
        return this.#isShown(read) ? answerIn(tree) : { err: ErrorCode.noAuth };
    }
  }

  /** The answers to a sync and to the operations on watches do not depend on the tree. */
  #isShown(read: ModelRead): boolean {
    if (!('path' in read) || /^sync$|Watch/.test(read.kind)) return true;
    return read.kind === 'exists' ? this.#maySee(read.path) : this.#mayRead(read.path);
  }

  #closed(tree: ModelTree, paths: readonly string[]): ModelTree {
    const node = { ...(tree.get('/') as ModelNode), acl: acl('world', 'anyone', 0) };
    const hidden = paths.filter((path) => !this.#mayRead(path));
    return new Map([...tree, ...hidden.map((path) => [path, node] as const)]);
  }

  #mayRead(path: string): boolean {
    return this.#rules.every((rule) => readableOf(rule).some((root) => isWithin(path, root)));
  }

  #maySee(path: string): boolean {
    return this.#rules.every((rule) =>
      readableOf(rule).some((root) => isWithin(path, root) || isBelow(root, path)),
    );
  }
}

function readableOf({ write, read }: ConfineRule): string[] {
  return [...write, ...read, '/zookeeper/config'];
}

function isWithin(path: string, root: string): boolean {
  return trimmed(path) === trimmed(root) || isBelow(path, root);
}

function isBelow(path: string, ancestor: string): boolean {
  return trimmed(path).startsWith(`${trimmed(ancestor)}/`);
}

function trimmed(path: string): string {
  return path === '/' ? '' : path;
}
