// Builds a tree whose thirds are shaped like those of Kafka, ClickHouse and Dubbo.

/** @import { ZooKeeper } from '@meerkat/client' */
/** @typedef {readonly [path: string, data: string]} Znode */

/** The parent with the most children, a sixth of the tree. */
export const widestPath = '/clickhouse/tables/01/events/blocks';

/**
 * Creates at most `count` znodes at `root`, each in a transaction of its own.
 * @param {ZooKeeper} zk
 * @param {string} root
 * @param {number} count
 */
export async function createTree(zk, root, count) {
  await zk.create(root, 'the root');
  for (const shape of [kafka, clickHouse, dubbo]) {
    /** @type {Promise<string>[]} */
    const created = [];
    let left = Math.floor(count / 3) - 1;
    for (const [path, data] of shape(left)) {
      if (left-- === 0) break;
      if (created.push(zk.create(root + path, data)) === 2000) await Promise.all(created.splice(0));
    }
    await Promise.all(created);
  }
}

/**
 * Narrow and deep: a topic has 50 partitions, and each of them a state.
 * @returns {Generator<Znode>}
 */
function* kafka() {
  yield* parents('/kafka/brokers/topics');
  for (let topic = 0; ; topic++) {
    const path = `/kafka/brokers/topics/orders-${topic}`;
    yield [path, JSON.stringify({ version: 3, topic_id: `id-${topic}`, partitions: {} })];
    yield [`${path}/partitions`, ''];
    for (let partition = 0; partition < 50; partition++) {
      const state = {
        controller_epoch: 7,
        leader: partition % 3,
        leader_epoch: topic,
        isr: [0, 1],
      };
      yield [`${path}/partitions/${partition}`, ''];
      yield [`${path}/partitions/${partition}/state`, JSON.stringify(state)];
    }
  }
}

/**
 * Wide: the hashes of blocks, and a log with sequence numbers.
 * @param {number} count
 * @returns {Generator<Znode>}
 */
function* clickHouse(count) {
  yield* parents(widestPath);
  yield ['/clickhouse/tables/01/events/log', ''];
  for (let at = 0; at < count; at++) {
    const part = `202701_${at}_${at}_0`;
    const hash = (BigInt(at) * 0x9e3779b97f4a7c15n) % 2n ** 64n;
    yield [`${widestPath}/202701_${hash}_${hash ^ 0xffffffffn}`, part];
    const entry = `format version: 4\nsource replica: r1\nblock_id: ${hash}\nget\n${part}\n`;
    yield [`/clickhouse/tables/01/events/log/log-${String(at).padStart(10, '0')}`, entry];
  }
}

/**
 * Long names: a service has 200 providers, and the name of each is its URL.
 * @returns {Generator<Znode>}
 */
function* dubbo() {
  yield ['/dubbo', ''];
  for (let service = 0; ; service++) {
    const name = `com.example.shop.Service${service}`;
    yield [`/dubbo/${name}`, ''];
    yield [`/dubbo/${name}/providers`, ''];
    for (let at = 0; at < 200; at++) {
      const url = `dubbo://10.1.${at}.7:20880/${name}?anyhost=true&application=shop&dubbo=2.0.2&interface=${name}&methods=get,list,put&side=provider&timestamp=${1.8e12 + at}`;
      yield [`/dubbo/${name}/providers/${encodeURIComponent(url)}`, `10.1.${at}.7`];
    }
  }
}

/**
 * @param {string} path
 * @returns {Znode[]} the path and its ancestors
 */
function parents(path) {
  const names = path.split('/');
  return names.slice(1).map((_, at) => [names.slice(0, at + 2).join('/'), '']);
}
