import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startAdminEnsemble } from '../../support/admin/admin-servers.ts';
import { untilCluster } from '../../support/admin/cluster-answers.ts';

test('a follower tells a member that hangs from one that has ended', async (t) => {
  const { ensemble, urlOf } = await startAdminEnsemble(t, { config: { syncLimit: 240 } });
  const { members } = await untilCluster(urlOf(1), ({ health }) => health.state === 'healthy');
  const [asked = 0, absent = 0] = members.flatMap(({ id, state }) =>
    state === 'follower' ? Number(id) : [],
  );
  const untilText = (text: string) =>
    untilCluster(urlOf(asked), ({ explanation }) => explanation.includes(text));

  await ensemble.member(absent).pause();
  await untilText(`server.${absent} does not answer, not even with a refusal`);
  await ensemble.member(absent).kill();
  const { events } = await untilText('it refuses connections. The leader lost it');
  assert.ok(events.some(({ kind, member }) => kind === 'memberLost' && member === `${absent}`));
});
