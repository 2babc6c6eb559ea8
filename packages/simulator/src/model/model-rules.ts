/** The model of the rules for users and addresses (`docs/reference/limits.md#rules`). */
import type { ConfineRule } from '@meerkat/engine';
import { CreateFlag, ErrorCode, hasSequentialFlag } from '@meerkat/protocol';
import { answerRead, labelOf, type ModelAnswer, type ModelRead } from './model-reads.ts';
import type { ModelCaller, ModelNode, ModelTree, ModelWrite } from './model-tree.ts';
import type { ModelWatches } from './model-watches.ts';
import { acl } from './operations.ts';

/** The rules that confine one client, and the subtrees that others reserve. All of them apply. */
export class ModelConfinement {
  readonly #rules: readonly ConfineRule[];
  readonly #reserved: readonly string[];
  /** The rule for its certificate. */
  readonly #own: Pick<ConfineRule, 'write' | 'read'>;

  /** @param all the rules of all clients, if the server isolates users */
  constructor(rules: readonly ConfineRule[], all: readonly ConfineRule[] = []) {
    const isOfCertificate = ({ client }: ConfineRule): boolean => client.startsWith('x509:');
    const written = all.filter(isOfCertificate).flatMap(({ write }) => write);
    this.#rules = rules;
    const roots = [...new Set(written)].filter((path) => path !== '/').sort();
    this.#reserved = roots.flatMap((root) => [root, `/zookeeper/quota${root}`]);
    this.#own = rules.find(isOfCertificate) ?? { write: [], read: [] };
  }

  /** Equal for clients whose rules name the same subtrees to read. */
  get readable(): string {
    return this.#rules
      .map((rule) => readableOf(rule).sort().join())
      .sort()
      .concat(`reserved ${this.#reserved.join()}`)
      .join(';');
  }

  /** Whether a write gets as far as the ACLs. */
  mayWrite(write: ModelWrite): boolean {
    if (write.kind === 'multi') return write.parts.every((part) => this.mayWrite(part));
    // A superuser has neither rules nor reserved subtrees.
    if ('raiseTo' in write && this.#rules.length + this.#reserved.length > 0) return false;
    if (!('path' in write)) return write.kind === 'closeSession' || this.#rules.length === 0;
    const { path } = write;
    if (write.kind.startsWith('check')) return this.#maySee(path);
    const isNumbered = 'flags' in write && hasSequentialFlag(write.flags) && path.includes('/');
    const name = isNumbered ? `${path}0000000000` : path;
    const removed =
      write.kind === 'removeRecursive' ? this.#reserved.filter((root) => isBelow(root, path)) : [];
    if (![name, ...removed].every((each) => this.#isOpen(each, this.#own.write))) return false;
    return this.#rules.every(({ write: roots }) => {
      if (roots.some((root) => isWithin(name, root))) return true;
      if (!('flags' in write)) return false;
      const isPlain = write.flags === CreateFlag.persistent || write.flags === CreateFlag.container;
      return isPlain && !write.data && roots.some((root) => isBelow(root, path));
    });
  }

  /** Whether the client gets an event of `ModelWatches.fire`. */
  mayGet(event: string): boolean {
    const path = event.slice(2);
    return /^[12]/.test(event) ? this.#maySee(path) : this.#mayRead(path);
  }

  /** See `ModelCaller`. The rules name the way to their subtrees. */
  knowsChildOf(path: string): boolean {
    return this.#rules.length > 0 && !this.#mayRead(path);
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
          return (
            answerIn(this.#listed(tree, part), { ...read, parts: [part] }).body as {
              results: unknown;
            }
          ).results;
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
        return this.#isShown(read)
          ? answerIn(this.#listed(tree, read), read)
          : { err: ErrorCode.noAuth };
    }
  }

  /** The answers to a sync and to the operations on watches do not depend on the tree. */
  #isShown(read: ModelRead): boolean {
    if (!('path' in read) || /^sync$|Watch/.test(read.kind)) return true;
    return read.kind === 'exists' ? this.#maySee(read.path) : this.#mayRead(read.path);
  }

  /** Keeper's lists check each child. */
  #listed(tree: ModelTree, { kind }: ModelRead): ModelTree {
    return kind === 'list' || kind === 'listRecursive'
      ? this.#closed(tree, [...tree.keys()])
      : tree;
  }

  #closed(tree: ModelTree, paths: readonly string[]): ModelTree {
    const closed = (path: string): ModelNode => ({
      ...((tree.get(path) ?? tree.get('/')) as ModelNode),
      acl: acl('world', 'anyone', 0),
    });
    const hidden = paths.filter((path) => !this.#mayRead(path));
    return new Map([...tree, ...hidden.map((path) => [path, closed(path)] as const)]);
  }

  /**
   * Whether, for each reserved subtree around a path, one of `roots` is inside and has the path.
   */
  #isOpen(path: string, roots: readonly string[]): boolean {
    return this.#reserved
      .filter((reserved) => isWithin(path, reserved))
      .every((reserved) => roots.some((root) => isWithin(root, reserved) && isWithin(path, root)));
  }

  #mayRead(path: string): boolean {
    if (!this.#isOpen(path, [...this.#own.write, ...this.#own.read])) return false;
    return this.#rules.every((rule) => readableOf(rule).some((root) => isWithin(path, root)));
  }

  #maySee(path: string): boolean {
    const own = [...this.#own.write, ...this.#own.read];
    if (!this.#isOpen(path, own) && !own.some((root) => isBelow(root, path))) return false;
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
