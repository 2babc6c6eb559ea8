import { type NodeId, noNode, rootNode, type Tree } from '@meerkat/engine';

/**
 * An application that has state outside of the tree.
 * docs/guides/recovery.md#applications-with-state-of-their-own has a row for each.
 */
export interface Product {
  readonly name: string;
  /** The znode by which it was recognised. */
  readonly path: string;
}

/** Finds the first installation of each known product, at the root or up to two levels below. */
export function findProducts({ znodes }: Tree): Product[] {
  const found = new Map<string, Product>();
  const search = (parent: NodeId, levels: number): void => {
    for (let node = znodes.firstChild(parent); node !== noNode; node = znodes.nextSibling(node)) {
      if (levels > 0 && znodes.childCount(node) > 0) search(node, levels - 1);
    }
    const prefix = parent === rootNode ? '' : znodes.pathOf(parent);
    for (const [name, mark] of marks) {
      const path = prefix + mark;
      if (!found.has(name) && znodes.findString(path) !== noNode) found.set(name, { name, path });
    }
  };
  search(rootNode, 2);
  return [...found.values()];
}

const marks = [
  ['Kafka', '/brokers/topics'],
  ['ClickHouse', '/clickhouse'],
  ['HBase', '/hbaseid'],
  ['Solr', '/overseer_elect'],
  ['Pulsar and BookKeeper', '/ledgers/LAYOUT'],
  ['Hadoop', '/hadoop-ha'],
  ['Hadoop', '/rmstore'],
] as const;
