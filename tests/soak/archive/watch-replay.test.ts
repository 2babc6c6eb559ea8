import assert from 'node:assert/strict';
import { connect } from '@meerkat/client';
import { Ensemble } from '../../support/ensemble.ts';
import { javaArguments } from '../../support/java-programs.ts';
import { Partner } from '../../support/partner.ts';
import { peerTest } from '../../support/peers.ts';
import type { ServerProcess } from '../../support/server-process.ts';

const sessionTimeoutMs = 600_000;

peerTest(
  "a watch misses none of 1,000 changes over a failover, and Java's client gets no replay",
  ['java', 'javac', 'zookeeper.jar'],
  async (t) => {
    const config = { maxSessionTimeout: sessionTimeoutMs, syncLimit: 60 };
    const ensemble = await Ensemble.of(t, { voters: ['meerkat', 'meerkat', 'meerkat'], config });
    const [replaying, leader] = [ensemble.member(1), ensemble.member(3)];
    const [java] = await Promise.all([javaArguments('RecursiveWatcher'), ensemble.start(3)]);
    const own = await connect(leader.connectString, { sessionTimeoutMs });
    t.after(() => own.close());
    const stream = await own.watch('/');

    await Partner.with('java', [...java, `${leader.port}`, '/'], async (watcher) => {
      await ensemble.untilEqual();
      await fail(ensemble, leader);
      const expected = await makeChanges(replaying);
      assert.equal(await watcher.ask(replaying.port), '');

      own.updateServerList(replaying.connectString);
      await own.connected();
      await own.exists('/');
      const events = await Promise.all(Array.from({ length: stream.waiting }, () => stream.next()));
      const texts = events.map(({ value }) => `${value?.type} ${value?.path}`.replace(/^n/, 'N'));
      assert.deepEqual(texts, expected);
      assert.match(await replaying.word('mntr'), /^zk_meerkat_watch_replays\t1$/m);
    });
  },
);

/** Kills a member, and waits until the others serve without it. */
async function fail(ensemble: Ensemble, member: ServerProcess): Promise<void> {
  await member.kill();
  await ensemble.leader();
  await ensemble.untilServing();
}

/** Makes 1,000 changes, and returns their events as Java names them. */
async function makeChanges(member: ServerProcess): Promise<string[]> {
  const zk = await connect(member.connectString, { sessionTimeoutMs });
  const paths = Array.from({ length: 250 }, (_, index) => `/n${index}`);
  const change = (path: string) => [
    zk.create(path),
    zk.setData(path, '1'),
    zk.setData(path, '2'),
    zk.delete(path),
  ];
  try {
    await Promise.all(paths.flatMap(change));
  } finally {
    await zk.close();
  }
  const types = ['NodeCreated', 'NodeDataChanged', 'NodeDataChanged', 'NodeDeleted'];
  return paths.flatMap((path) => types.map((type) => `${type} ${path}`));
}
