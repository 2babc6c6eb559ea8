import assert from 'node:assert/strict';
import {
  connect,
  creatorAllAcl,
  MarshallingError,
  type MultiOperation,
  readAcl,
} from '@meerkat/client';
import { withClient } from '../../support/clients.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import type { ServerProcess } from '../../support/server-process.ts';
import { assertSameTrees } from '../../support/trees.ts';

/**
 * The default size limit of Java's servers, without the session id that may precede a transaction.
 */
const transactionBytesMax = 2 * 0xfffff - 8;

/**
 * Create requests whose ACLs are replaced by all ids of the client. The last one has `dataBytes` of
 * data.
 */
function creates(round: string, count: number, dataBytes = 0): MultiOperation[] {
  return Array.from({ length: count }, (_, i) => ({
    op: 'create',
    path: `/${round}-${String(i).padStart(5, '0')}`,
    data: i === count - 1 ? new Uint8Array(dataBytes) : new Uint8Array(0),
    acl: [...creatorAllAcl, ...readAcl],
  }));
}

/** Size of the newest proposal. */
async function lastProposalBytes(leader: ServerProcess): Promise<number> {
  return Number(/^zk_last_proposal_size\t(\d+)$/m.exec(await leader.word('mntr'))?.[1]);
}

peerTest(
  'Java learners accept the longest transaction of a leader and restart with it in their log',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const ensemble = await Ensemble.of(t, {
      voters: ['java', 'java', 'meerkat'],
      observers: ['java'],
    });
    await ensemble.start(3);
    const leader = ensemble.member(3);
    const zk = await connect(ensemble.member(1).connectString);
    for (let i = 0; i < 5; i++) await zk.addAuth('digest', `${'u'.repeat(100)}${i}:secret`);
    await zk.multi(creates('a', 1));
    const one = await lastProposalBytes(leader);
    await zk.multi(creates('b', 2));
    const more = (await lastProposalBytes(leader)) - one;
    const count = 1 + Math.floor((transactionBytesMax - one) / more);
    const dataBytes = transactionBytesMax - one - (count - 1) * more;
    await assert.rejects(zk.multi(creates('c', count, dataBytes + 1)), MarshallingError);
    await zk.multi(creates('d', count, dataBytes));
    assert.equal(await lastProposalBytes(leader), transactionBytesMax);
    await zk.close();
    await ensemble.untilEqual();
    assert.deepEqual(await Promise.all(ensemble.members.map((member) => member.mode())), [
      'follower',
      'follower',
      'leader',
      'observer',
    ]);
    // Java's servers read the transaction from their own logs and from ours.
    await ensemble.kill();
    for (const member of ensemble.members) member.target = 'java';
    await ensemble.start();
    await withClient(ensemble, (zk) => zk.create('/after'));
    await ensemble.untilEqual();
    // Java's members return the configuration only after they have received it.
    await assertSameTrees(ensemble, '/zookeeper/config');
  },
);

peerTest(
  'Java followers close a session with more ephemeral nodes than fit into a transaction',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const ensemble = await Ensemble.of(t, { voters: ['java', 'java', 'meerkat'] });
    await ensemble.start(3);
    const zk = await connect(ensemble.member(1).connectString);
    await zk.create('/e');
    for (let start = 0; start < 12_000; start += 1000) {
      await zk.multi(
        Array.from({ length: 1000 }, (_, i) => ({
          op: 'create',
          path: `/e/${'x'.repeat(200)}-${start + i}`,
          mode: 'ephemeral',
        })),
      );
    }
    await zk.close();
    await ensemble.untilEqual();
    for (const member of ensemble.members) {
      const reader = await connect(member.connectString);
      assert.deepEqual(await reader.getChildren('/e'), []);
      await reader.close();
    }
    assert.equal(await ensemble.member(3).mode(), 'leader');
    await assertSameTrees(ensemble);
  },
);

peerTest(
  'members with ids above 254 serve beside a Java member, whichever leads',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const ensemble = await Ensemble.of(t, {
      voters: ['meerkat', 'java', 'meerkat'],
      ids: [255, 1001, 5_000_000_000],
    });
    await ensemble.start(5_000_000_000);
    for (const round of [0, 1, 2]) {
      const leader = await ensemble.leader();
      await leader.stop();
      await leader.restart();
      await ensemble.untilServing();
      for (const member of ensemble.members) {
        const { id } = member;
        await withClient(member, async (zk) => {
          await zk.create(`/${id}`, '', { mode: 'ephemeral' });
          await zk.create(`/${id}-${round}`);
          assert.equal(BigInt.asUintN(64, BigInt(zk.sessionId ?? 0)) >> 56n, BigInt(id % 256));
        });
      }
    }
    await ensemble.untilEqual();
    await assertSameTrees(ensemble);
  },
);
