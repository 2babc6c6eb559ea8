import { type Acl, openAcl, Perms, type ZooKeeper, ZooKeeperError } from '@meerkat/client/browser';
import { parentOf } from '@meerkat/protocol';
import type { SeededRandom } from '@meerkat/world';
import type { ServerTruth } from '../recipes/world/server-truth.ts';

/**
 * The writes of applications. They use few names, so they meet the writes of a plan. No data and no
 * ACL but the open one is written twice, so each value has one author.
 */
export class RandomWrites {
  /** The share of new ACLs that are private. */
  privatePercent = 0;
  readonly #random: SeededRandom;
  readonly #truth: ServerTruth;
  #count = 0;

  constructor(random: SeededRandom, truth: ServerTruth) {
    this.#random = random;
    this.#truth = truth;
  }

  /**
   * Sends one write to a subtree. It may be refused, or stay without an answer.
   *
   * @param createPercent the chance of a create
   */
  async send(zk: ZooKeeper, root: string, createPercent: number): Promise<void> {
    try {
      await this.#send(zk, root, createPercent);
    } catch (error) {
      if (!(error instanceof ZooKeeperError) || error.name === 'SessionExpiredError') throw error;
    }
  }

  /** Returns new data. Some of it fills most of a small part, or all of it. */
  data(): string {
    const length = this.#random.percent(40) ? this.#random.below(540) : 0;
    return `v${++this.#count}`.padEnd(length < 500 ? length : hugeValueBytes, '.');
  }

  async #send(zk: ZooKeeper, root: string, createPercent: number): Promise<unknown> {
    const random = this.#random;
    const paths = [...this.#truth.below(root).keys()];
    if (paths.length === 0) return zk.create(root, this.data());
    const path = random.percent(15) ? root : (paths[random.below(paths.length)] as string);
    if (random.percent(createPercent)) return this.#create(zk, path);
    const choice = random.below(20);
    if (choice < 6) return zk.setData(path, this.data());
    // The ACL is then no longer that of the earlier value.
    if (choice < 8)
      return Promise.all([zk.setData(path, this.data()), zk.setAcl(path, this.#acl())]);
    if (choice < 10) return zk.setAcl(path, this.#acl());
    if (choice < 15) return zk.delete(path);
    if (choice < 19) return this.#replace(zk, paths);
    // A consumer empties a queue.
    const items = paths.filter((each) => parentOf(each) === path);
    return Promise.all(items.map((item) => zk.delete(item)));
  }

  /** Deletes a leaf and creates it again, which keeps its version. */
  #replace(zk: ZooKeeper, paths: readonly string[]): Promise<unknown> {
    const parents = new Set(paths.map(parentOf));
    const leaves = paths.filter((path) => !parents.has(path) && !this.#truth.get(path)?.version);
    const path = leaves[this.#random.below(Math.max(1, leaves.length))];
    if (path === undefined) return Promise.resolve();
    return Promise.all([zk.delete(path), zk.create(path, this.data())]);
  }

  #create(zk: ZooKeeper, parent: string): Promise<string> {
    const random = this.#random;
    const mode = modes[random.below(modes.length)] ?? 'persistent';
    const acl = random.percent(25 + this.privatePercent / 2) ? this.#acl() : openAcl;
    return zk.create(`${parent}/${'abcd'[random.below(4)]}`, this.data(), { mode, acl });
  }

  /** Every process keeps all permissions. The entry without READ makes the ACL unique. */
  #acl(): Acl {
    const count = ++this.#count;
    const ip = (id: string, perms: number) => ({ perms, scheme: 'ip', id });
    const unique = ip(`10.1.${count >> 8}.${count & 255}`, Perms.write);
    if (!this.#random.percent(this.privatePercent)) return [...openAcl, unique];
    const readers = ['10.2.0.1', '10.2.0.2'].filter(() => this.#random.percent(40));
    return [ip('10.0.0.0/24', Perms.all), ...readers.map((id) => ip(id, Perms.read)), unique];
  }
}

const modes = [
  ...Array.from({ length: 12 }, () => 'persistent' as const),
  ...Array.from({ length: 6 }, () => 'persistentSequential' as const),
  'container',
  'ephemeral',
] as const;

/** A value that leaves little room in a request of 1,024 bytes: too little for some multis. */
export const hugeValueBytes = 850;
