/** The other clients: the tree that they have built, and their writes beside the operator's. */
import { type MultiOperation, NodeExistsError, type ZooKeeper } from '@meerkat/client';
import type { Draws } from '../support/draws.ts';
import { childrenOf, isWithin, type Tree, type Znode } from './ledger.ts';
import { Fault } from './rules.ts';
import { acls, requestBytesMax } from './site/site.ts';

/** Writes with one session. It has all permissions, so none of its writes may fail. */
export class Applications {
  readonly zk: ZooKeeper;
  #count = 0;

  constructor(zk: ZooKeeper) {
    this.zk = zk;
  }

  /** Returns a value that no znode has had. */
  newValue(role = 'value', bytes = 0): string {
    return `${role} ${++this.#count} `.padEnd(bytes, '.');
  }

  /** Creates a subtree with random parts. */
  async plant(draws: Draws, root: string): Promise<void> {
    const parents = [root];
    const padding = draws.pick([0, 0, 300, 1200]);
    // The server runs the writes of a session in their order, so none waits for a reply.
    const writes: Promise<unknown>[] = [this.zk.create(root, this.newValue())];
    for (let left = 2 + draws.below(9); left > 0; left--) {
      const path = `${draws.pick(parents)}/${draws.oneIn(12) ? "it's a $x " : 'n'}${left}`;
      const part = draws.weighted(parts);
      const acl = draws.oneIn(4) ? draws.pick(Object.values(acls)) : acls.open;
      const value = (role?: string) => this.newValue(role, draws.below(padding + 1));
      writes.push(...part({ zk: this.zk, draws, path, acl, value }));
      if (part === plainPart || part === containerPart) parents.push(path);
    }
    await Promise.all(writes);
  }

  /**
   * Makes one write, by default a random one, in one of some subtrees. Their roots stay.
   *
   * @returns its description; null if the subtrees have no znode that it applies to
   */
  async write(
    draws: Draws,
    tree: Tree,
    roots: readonly string[],
    { applies, run } = draws.weighted(writes),
  ): Promise<string | null> {
    const isLeaf = (path: string) => childrenOf(tree, path).length === 0 && !roots.includes(path);
    const paths = [...tree]
      .filter(([path]) => roots.some((root) => isWithin(path, root)) && !isOfTool(path))
      .filter(([path, znode]) => znode.kind !== 'ephemeral' && applies(znode, isLeaf(path)))
      .map(([path]) => path);
    if (paths.length === 0) return null;
    return run({ applications: this, draws, tree, path: draws.pick(paths), paths });
  }

  /** Returns the zxid of a new transaction that changes nothing, as commands take it. */
  async markTime(): Promise<string> {
    await this.zk.multi([{ op: 'check', path: '/', version: -1 }]);
    return `0x${this.zk.lastZxid.toString(16)}`;
  }

  /** Adds an item to a queue, and checks its number. Returns its path. */
  async enqueue(tree: Tree, queue: string): Promise<string> {
    const path = await this.zk
      .create(`${queue}/item-`, this.newValue(), { mode: 'persistentSequential' })
      .catch((error: unknown) => {
        if (!(error instanceof NodeExistsError)) throw error;
        throw new Fault('numbers', 'a queue accepts no item', queue);
      });
    const last = itemsOf(tree, queue).at(-1);
    if (last !== undefined && last > path)
      throw new Fault('numbers', 'a new item does not sort last', `${path} before ${last}`);
    return path;
  }
}

/** Whether a znode is a queue, or a copy of one. */
export function isQueue({ value }: Znode): boolean {
  return value.startsWith('queue');
}

/** Whether a value leaves its request no room for a longer path or ACL. */
export function isFull({ value }: Znode): boolean {
  return value.length > requestBytesMax - 300;
}

/** Whether a znode is one that a tool keeps while it works. */
export function isOfTool(path: string): boolean {
  return path.includes('/.meerkat-');
}

function itemsOf(tree: Tree, queue: string): string[] {
  const names = childrenOf(tree, queue).filter((name) => name.startsWith('item-'));
  return names.map((name) => `${queue}/${name}`);
}

interface Place {
  readonly zk: ZooKeeper;
  readonly draws: Draws;
  readonly path: string;
  readonly acl: (typeof acls)[keyof typeof acls];
  readonly value: (role?: string) => string;
}

/** Sends the writes for one part of a tree. */
type Part = (place: Place) => Promise<unknown>[];

const plainPart: Part = ({ zk, draws, path, acl, value }) => [
  zk.create(path, draws.oneIn(8) ? null : value(), { acl }),
  ...Array.from({ length: draws.below(3) }, () => zk.setData(path, value())),
];

const containerPart: Part = ({ zk, path, acl, value }) => [
  zk.create(path, value(), { acl, mode: 'container' }),
  zk.create(`${path}/member`, value(), { acl }),
];

const ttlPart: Part = ({ zk, draws, path, acl, value }) => [
  zk.create(path, value(), { acl, mode: 'persistentWithTtl', ttlMs: 3_600_000 + draws.below(999) }),
];

const lockPart: Part = ({ zk, path, acl, value }) => [
  zk.create(path, value(), { acl }),
  zk.create(`${path}/lock-`, value(), { acl, mode: 'ephemeralSequential' }),
];

/** Consumers have taken some of its items, or all. */
const queuePart: Part = ({ zk, draws, path, acl, value }) => {
  const count = 2 + draws.below(8);
  return [
    zk.create(path, value('queue'), { acl }),
    ...Array.from({ length: count }, () =>
      zk.create(`${path}/item-`, value(), { acl, mode: 'persistentSequential' }),
    ),
    ...Array.from({ length: 1 + draws.below(count) }, (_, number) =>
      zk.delete(`${path}/item-${String(number).padStart(10, '0')}`),
    ),
  ];
};

const deletedPart: Part = ({ zk, path, acl, value }) => [
  zk.create(path, value(), { acl }),
  zk.delete(path),
];

/** A value that fills a create or a setData, which have this many bytes besides path and value. */
const fullPart: Part = ({ zk, draws, path, value }) => {
  const full = (overheadBytes: number) =>
    value().padEnd(requestBytesMax - overheadBytes - path.length - draws.pick([0, 0, 1, 40]), '.');
  if (draws.oneIn(2)) return [zk.create(path, full(47))];
  return [zk.create(path, value()), zk.setData(path, full(20))];
};

const parts: readonly (readonly [weight: number, part: Part])[] = [
  [12, plainPart],
  [3, containerPart],
  [2, ttlPart],
  [2, lockPart],
  [5, queuePart],
  [2, deletedPart],
  [1, fullPart],
];

interface Target {
  readonly applications: Applications;
  readonly draws: Draws;
  readonly tree: Tree;
  readonly path: string;
  /** All znodes that the write applies to. */
  readonly paths: readonly string[];
}

/** One kind of write of an application. */
export interface Write {
  readonly applies: (znode: Znode, isLeaf: boolean) => boolean;
  readonly run: (target: Target) => Promise<string>;
}

const isSetting = (znode: Znode): boolean => !isQueue(znode);

const setValue: Write = {
  applies: isSetting,
  async run({ applications, path }) {
    await applications.zk.setData(path, applications.newValue());
    return `set ${path}`;
  },
};

/** A copy with only one of the two new values never existed. */
export const setTwoValues: Write = {
  applies: isSetting,
  async run({ applications, paths }) {
    const both = [paths[0], paths.at(-1)] as string[];
    await applications.zk.multi(
      both.map((path): MultiOperation => ({ op: 'setData', path, data: applications.newValue() })),
    );
    return `set ${both.join(' and ')} in one multi`;
  },
};

const addChild: Write = {
  applies: (znode) => isSetting(znode) && !znode.kind.startsWith('ttl'),
  async run({ applications, draws, path }) {
    const [value, mode] = [
      applications.newValue(),
      draws.pick(['persistent', 'ephemeral'] as const),
    ];
    const child = await applications.zk.create(`${path}/c${value.split(' ')[1]}`, value, { mode });
    return `create the ${mode} ${child}`;
  },
};

const deleteLeaf: Write = {
  applies: (_, isLeaf) => isLeaf,
  async run({ applications, path }) {
    await applications.zk.delete(path);
    return `delete ${path}`;
  },
};

const replaceLeaf: Write = {
  applies: (_, isLeaf) => isLeaf,
  async run({ applications, path }) {
    const data = applications.newValue();
    await applications.zk.multi([
      { op: 'delete', path },
      { op: 'create', path, data, acl: acls.alice },
    ]);
    return `replace ${path} by a private znode`;
  },
};

const changeAcl: Write = {
  applies: () => true,
  async run({ applications, draws, path }) {
    const [name, acl] = draws.pick(Object.entries(acls));
    await applications.zk.setAcl(path, acl);
    return `give ${path} the ACL "${name}"`;
  },
};

const storeSecret: Write = {
  applies: isSetting,
  async run({ applications, path }) {
    await applications.zk.setAcl(path, acls.alice);
    await applications.zk.setData(path, applications.newValue('secret'));
    return `make ${path} private, and store a secret there`;
  },
};

const addItem: Write = {
  applies: isQueue,
  run: async ({ applications, tree, path }) => `create ${await applications.enqueue(tree, path)}`,
};

/** More transactions than a tool may expect between two of its own. */
const writeBurst: Write = {
  applies: isSetting,
  async run({ applications, path }) {
    const set = () => applications.zk.setData(path, applications.newValue());
    await Promise.all(Array.from({ length: 1100 }, set));
    return `set ${path} 1,100 times`;
  },
};

const writes: readonly (readonly [weight: number, write: Write])[] = [
  [8, setValue],
  [8, setTwoValues],
  [4, addChild],
  [4, deleteLeaf],
  [2, replaceLeaf],
  [2, changeAcl],
  [2, storeSecret],
  [6, addItem],
  [1, writeBurst],
];
