import assert from 'node:assert/strict';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@meerkat/client';
import { startAdminEnsemble } from '../../support/admin/admin-servers.ts';
import { safeToStop, untilCluster, untilStopAnswer } from '../../support/admin/cluster-answers.ts';
import { request } from '../../support/admin/http.ts';
import type { Handicap } from '../../support/admin/slow-member.ts';
import { peerTest } from '../../support/peers.ts';
import type { ServerProcess } from '../../support/server-process.ts';
import { until } from '../../support/until.ts';

process.env.NODE_OPTIONS = `--import=${new URL('../../support/admin/slow-member.ts', import.meta.url).href}`;

peerTest('members that are slow or cut off are recognised', [], async (t) => {
  // With this syncLimit, a member that is cut off keeps its role until the end of the test.
  const { ensemble, urlOf } = await startAdminEnsemble(t, {
    voters: ['meerkat', 'meerkat', 'meerkat', 'meerkat', 'meerkat'],
    config: { syncLimit: 600 },
  });
  const leader = await ensemble.leader();
  const [healthy, first, second, third] = ensemble.members.filter((member) => member !== leader);
  assert.ok(healthy && first && second && third);
  const url = urlOf(healthy.id);
  const leaderPort = Number(/^quorumPort=(\d+)/m.exec(await leader.word('conf'))?.[1]);
  const handicap = ({ directory }: ServerProcess, content: Handicap): void => {
    const file = join(directory, 'handicap.json');
    writeFileSync(`${file}.new`, JSON.stringify({ ...content, leaderPort }));
    renameSync(`${file}.new`, file);
  };
  const zk = await connect(leader.connectString, { sessionTimeoutMs: 60_000 });
  t.after(() => zk.close());

  await t.test('a follower tells a slow disk, a high load and a slow network apart', async () => {
    handicap(first, { diskMs: 250 });
    handicap(second, { loadMs: 100 });
    handicap(third, { networkMs: 250 });
    const finished = new AbortController();
    const writes = (async () => {
      while (!finished.signal.aborted) await zk.setData('/', 'x');
    })();
    const cluster = await untilCluster(url, ({ members, health }) => {
      const causes = [healthy, first, second, third].map(({ id }) => members[id - 1]?.slow?.cause);
      return health.state === 'slow' && causes.join() === ',disk,load,network';
    }).finally(() => finished.abort());
    await writes;
    const sentence = `server.${first.id} acknowledges [\\d,]+ ms later than server.${healthy.id}. Its disk is slow, not the network.`;
    assert.match(cluster.explanation, new RegExp(sentence));
  });

  for (const member of [first, second]) handicap(member, {});
  await third.kill();

  await t.test(
    'a follower that is cut off does not count, although it claims its role',
    async () => {
      await untilStopAnswer(url, /^200/);
      handicap(first, { networkMs: 1e9 });
      assert.match(await safeToStop(url), /^409/);
      await first.untilMode('follower');
      await untilCluster(url, ({ members }) => members[first.id - 1]?.state === 'stalled');
      handicap(first, {});
    },
  );

  for (const [role, member] of [
    ['follower', first],
    ['leader', leader],
  ] as const) {
    await t.test(`a ${role} whose disk hangs does not count, and the metrics name it`, async () => {
      await untilStopAnswer(url, /^200/);
      handicap(member, { diskMs: 1e9 });
      await zk.setData('/', 'y');
      assert.match(await safeToStop(url), /^409/);
      const isStuck = new RegExp(
        `^meerkat_ack_stuck_seconds\\{member="${member.id}"\\} [1-9]`,
        'm',
      );
      await until('the member is stuck for a second', async () =>
        isStuck.test((await request(`${urlOf(leader.id)}/metrics`)).text),
      );
      handicap(member, {});
    });
  }
  await zk.close();
});
