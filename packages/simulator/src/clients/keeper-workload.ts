import { OpCode } from '@meerkat/protocol';
import { pick, type SeededRandom } from '@meerkat/world';
import type { KeeperReadPart, ModelRead } from '../model/model-reads.ts';
import { type ModelTree, type ModelWrite, statOf } from '../model/model-tree.ts';
import * as operations from '../model/operations.ts';

/** Draws the requests of ClickHouse Keeper's extensions, on the znodes that all clients use. */
export class KeeperWorkload {
  readonly #random: SeededRandom;
  readonly #hasEphemerals: boolean;

  constructor(random: SeededRandom, hasEphemerals: boolean) {
    this.#random = random;
    this.#hasEphemerals = hasEphemerals;
  }

  /**
   * Returns the requests of a client in one turn, or none. They follow a read of the flags, but do
   * not wait for it, so that the writes also meet leaders that cannot prepare them.
   */
  drawBurst(tree: ModelTree): readonly (ModelRead | ModelWrite)[] {
    const random = this.#random;
    if (!random.percent(50)) return [];
    const known = [...tree.keys()].filter((path) => !path.startsWith('/zookeeper'));
    // Later requests meet the pending znodes of earlier ones.
    let last = pick(random, known);
    const drawPath = (): string => {
      const choice = random.below(100);
      if (choice < 30) last = `${last === '/' ? '' : last}/k${random.below(2)}`;
      else if (choice < 50) last = last.slice(0, last.lastIndexOf('/')) || '/';
      else if (choice < 75) last = pick(random, known);
      return choice < 98 ? last : pick(random, ['k', '/a/', '/a//x']);
    };
    const some = <Part>(draw: () => Part): Part[] =>
      Array.from({ length: 1 + random.below(5) }, draw);
    const drawOne = (): ModelRead | ModelWrite => {
      const choice = random.below(100);
      if (choice < 15) return this.#drawList(drawPath());
      if (choice < 30) return { kind: 'multiRead', parts: some(() => this.#drawRead(drawPath())) };
      if (choice < 70) return this.#drawWrite(drawPath(), tree);
      return { kind: 'multi', parts: some(() => this.#drawWrite(drawPath(), tree)) };
    };
    return [{ kind: 'keeperFlags' }, ...some(drawOne)];
  }

  #drawList(path: string): KeeperReadPart {
    const random = this.#random;
    if (random.percent(30)) return { kind: 'listRecursive', path, limit: this.#drawLimit() };
    const details = { withStats: random.percent(40), withData: random.percent(40) };
    return { kind: 'list', path, watch: random.percent(40), filter: random.below(3), ...details };
  }

  #drawRead(path: string): KeeperReadPart {
    const random = this.#random;
    if (random.percent(30)) return this.#drawList(path);
    const kind = pick(random, ['exists', 'getData', 'getChildren', 'getChildren2'] as const);
    return { kind, path, watch: random.percent(40) };
  }

  #drawWrite(path: string, tree: ModelTree): ModelWrite {
    const random = this.#random;
    const choice = random.below(100);
    const version = random.percent(70) ? -1 : random.below(3);
    if (choice < 45) {
      const acl = operations.acl(
        'world',
        'anyone',
        random.percent(95) ? 31 : pick(random, [23, 30]),
      );
      const flags = this.#hasEphemerals && random.percent(15) ? 1 + random.below(2) : 0;
      const create = { path, data: random.percent(20) ? null : `k${choice}`, acl, flags };
      if (choice < 35) return { kind: 'createIfNotExists', ...create };
      return { kind: 'create', type: OpCode.create2, ...create };
    }
    if (choice < 50) return { kind: 'setData', path, data: `k${choice}`, version };
    if (choice < 62) return { kind: 'tryRemove', path, version };
    if (choice < 80) return { kind: 'removeRecursive', path, limit: this.#drawLimit() };
    if (choice < 88) return { kind: 'checkNotExists', path, version };
    const { owner: _, ...seen } = statOf(tree, tree.has(path) ? path : '/');
    const stat = Object.fromEntries(Object.entries(seen).filter(() => random.percent(40)));
    return { kind: 'checkStat', path, version, stat };
  }

  #drawLimit(): number {
    return this.#random.percent(60) ? 1000 : this.#random.below(6);
  }
}
