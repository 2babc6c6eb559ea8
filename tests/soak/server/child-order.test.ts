import assert from 'node:assert/strict';
import type { ZooKeeper } from '@meerkat/client';
import { withClients } from '../../support/clients.ts';
import { peerTest } from '../../support/peers.ts';
import { defaultTarget, ServerProcess } from '../../support/server-process.ts';

/** Names to create, in this order; `-name` deletes one. */
const lists: Readonly<Record<string, readonly string[]>> = {
  'two names': ['c1', 'c2'],
  letters: ['a', 'b', 'c', 'd', 'e'],
  'letters, the last one first': ['e', 'd', 'c', 'b', 'a'],
  'ids of three brokers': ['1', '2', '3'],
  'ids of seven brokers': numbered('', 0, 7),
  'ids of eleven brokers': numbered('', 0, 11),
  'ids of twelve brokers': numbered('', 0, 12),
  'long ids of brokers': numbered('', 1001, 1006),
  'brokers that come in any order': ['3', '0', '4', '1', '2'],
  'a broker that comes back': [...numbered('', 0, 5), '-0', '0'],
  'sequential names': numbered('lock-', 0, 10, 10),
  'sequential names, the first ones gone': [
    ...numbered('lock-', 0, 12, 10),
    ...numbered('-lock-', 0, 5, 10),
  ],
  'sequential names beyond 99': numbered('qn-', 95, 105, 10),
  'names of hosts': ['zk1.example.com:2181', 'zk2.example.com:2181', 'zk3.example.com:2181'],
  addresses: ['10.0.0.1:9092', '10.0.0.2:9092', '10.0.0.3:9092'],
  'folders of Kafka': ['cluster', 'brokers', 'controller_epoch', 'feature', 'admin', 'consumers'],
  'names in other alphabets': ['ä', 'ö', 'ü', '猫', 'Ж'],
  'random names': ['65ad3780-e9f9', 'bb1ad573-19b8', '352cccfc-0946', 'f7bed9d4-b5f3'],
};

peerTest(
  'short lists of children have the order of a Java server, also after a restart',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const start = async (target: 'java' | 'meerkat'): Promise<ServerProcess> => {
      const server = await ServerProcess.start({ target });
      t.after(() => server.kill());
      return server;
    };
    const [java, subject] = await Promise.all([start('java'), start(defaultTarget)]);
    const expected = await withClients(java, 1, async (zk) => {
      await fill(zk);
      return orders(zk);
    });
    await withClients(subject, 1, fill);
    assert.deepEqual(await withClients(subject, 1, orders), expected);
    await subject.stop();
    await subject.restart();
    assert.deepEqual(await withClients(subject, 1, orders), expected);
  },
);

peerTest(
  'the ephemerals of a session have the order of a Java server',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const ordersOf = async (
      target: 'java' | 'meerkat',
    ): Promise<readonly (readonly string[])[]> => {
      const server = await ServerProcess.start({ target });
      t.after(() => server.kill());
      return withClients(server, 1, async (zk) => {
        const found: (readonly string[])[] = [];
        for (let i = 1; i <= 12; i++) {
          await zk.create(`/member-${i}`, '', { mode: 'ephemeral' });
          found.push(await zk.getEphemerals());
        }
        return found;
      });
    };
    const [expected, found] = await Promise.all([ordersOf('java'), ordersOf(defaultTarget)]);
    assert.deepEqual(found, expected);
  },
);

async function fill(zk: ZooKeeper): Promise<void> {
  for (const [index, names] of Object.values(lists).entries()) {
    await zk.create(`/${index}`);
    for (const name of names) {
      if (name.startsWith('-')) await zk.delete(`/${index}/${name.slice(1)}`);
      else await zk.create(`/${index}/${name}`);
    }
  }
}

async function orders(zk: ZooKeeper): Promise<Record<string, readonly string[]>> {
  const found: Record<string, readonly string[]> = {};
  for (const [index, name] of Object.keys(lists).entries()) {
    found[name] = await zk.getChildren(`/${index}`);
  }
  return found;
}

function numbered(prefix: string, from: number, to: number, digits = 1): string[] {
  const numbers = Array.from({ length: to - from }, (_, i) => String(from + i));
  return numbers.map((number) => prefix + number.padStart(digits, '0'));
}
