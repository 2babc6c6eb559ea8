import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterMember } from '@meerkat/api';
import { startAdminEnsemble } from '../../support/admin/admin-servers.ts';
import { untilCluster, untilStopAnswer } from '../../support/admin/cluster-answers.ts';
import { request } from '../../support/admin/http.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { until } from '../../support/until.ts';

test('the ensemble lets one member stop at a time', async (t) => {
  const { ensemble, urlOf } = await startAdminEnsemble(t, {
    observers: ['meerkat'],
    config: { ...superuserKey, syncLimit: 240 },
  });
  const voters = [1, 2, 3];
  const ask = async (id: number, json = {}) => {
    const url = `${urlOf(id)}/api/v1/cluster/restart-permit`;
    return (await request(url, { method: 'POST', json })).json<ClusterMember>().stop;
  };
  let holder = 0;

  await t.test('of members that ask at once, one gets the permit', async () => {
    const granted = await until('one gets it', async () => {
      const answers = await Promise.all(voters.map((id) => ask(id)));
      const ids = voters.filter((_, index) => answers[index]?.safe);
      return ids.length > 0 && ids;
    });
    assert.equal(granted.length, 1);
    [holder = 0] = granted;
  });

  await t.test('it holds under another leader, and for a question without a permit', async () => {
    const change = { method: 'POST', headers: asSuperuser, json: {} };
    await until('the leader changes', async () => {
      return (await request(`${urlOf(1)}/api/v1/cluster/step-down`, change)).status === 200;
    });
    const other = (holder % 3) + 1;
    await untilStopAnswer(urlOf(other), new RegExp(`^409 .*server.${holder} has the permit`));
    const { code } = await runMeerkat(['member', 'take-permit', '--url', urlOf(other)]);
    assert.equal(code, 1);
  });

  await t.test(
    'it ends when its member has restarted, and does not return when that fails',
    async () => {
      await ensemble.member(holder).stop();
      await ensemble.member(holder).restart();
      await untilCluster(urlOf(4), ({ members }) => members.every(({ stop }) => !stop.hasPermit));
      await until('the member has ended it', async () => {
        const answer = await request(`${urlOf(4)}/api/v1/znodes/zookeeper/restart-permit`);
        return answer.json<{ data: string }>().data.includes('"member":null');
      });
      await ensemble.member(holder).stop();
      await untilCluster(urlOf(4), ({ members }) =>
        members.some(({ state, stop }) => state === 'unreachable' && !stop.hasPermit),
      );
      await ensemble.member(holder).restart();
      const next = (holder % 3) + 1;
      await untilStopAnswer(urlOf(next), /^200/);
      await runMeerkat(['member', 'can-stop', '--url', urlOf(holder)]);
      await until('the next one gets it', async () => (await ask(next)).hasPermit);
    },
  );

  await t.test('only force takes the permit, or stops the last observer', async () => {
    await until('it is taken', async () => (await ask(4, { force: true })).hasPermit);
    assert.equal((await ask(4)).obstacle, 'lastObserver');
  });
});
